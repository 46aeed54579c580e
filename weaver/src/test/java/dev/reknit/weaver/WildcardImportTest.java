package dev.reknit.weaver;

import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.Retry;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.spi.ToolProvider;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** An application that has composed its own {@code @Resilient}, and imports by wildcards. */
@Tag("integration")
class WildcardImportTest {
    @Test
    void ownResilient_isNotAmbiguous(@TempDir Path folder) throws Exception {
        Path own = Files.writeString(
                folder.resolve("Resilient.java"), "package com.acme; @dev.reknit.Retry public @interface Resilient {}");
        Path client = Files.writeString(
                folder.resolve("Client.java"),
                "import com.acme.*; import dev.reknit.*; class Client { @Resilient @Timeout void call() {} }");
        Path annotations = Path.of(
                Retry.class.getProtectionDomain().getCodeSource().getLocation().toURI());

        int status = ToolProvider.findFirst("javac")
                .orElseThrow()
                .run(System.out, System.err, "-cp", annotations.toString(), own.toString(), client.toString());

        assertThat(status).isZero();
    }
}
