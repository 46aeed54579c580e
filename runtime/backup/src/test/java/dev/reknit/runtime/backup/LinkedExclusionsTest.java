package dev.reknit.runtime.backup;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** A pattern that begins with the path of a link to the source is a path within the source. */
@DisabledOnOs(value = OS.WINDOWS, disabledReason = "Creating a symbolic link needs a privilege")
class LinkedExclusionsTest {
    @Test
    void pattern_excludesNothingThroughTheLink(@TempDir Path folder) throws IOException {
        Path source = Files.createDirectory(folder.resolve("release")).toRealPath();
        Path link = Files.createSymbolicLink(folder.resolve("app"), source);

        assertThat(Exclusions.matching(Exclusions.from(source, List.of(link + "/*"))))
                .rejects("orders")
                .accepts(link.toString().substring(1) + "/cache");
    }
}
