package dev.reknit.scenarios.console;

import static org.assertj.core.api.Assertions.assertThat;

import com.acme.Imports;
import com.acme.Shop;
import dev.reknit.cli.Reknit;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** An operator finds out why a parent waits. */
@Tag("integration")
@Timeout(300)
class AwaitedChildTest {
    @Test
    void commands_nameTheChildAndTheAtomicStep_andMaskSecrets(@TempDir Path folder) throws IOException {
        Files.writeString(folder.resolve("reknit.properties"), "reknit.store.default.folder = runs");
        Path store = folder.resolve("runs");
        try (Jvm imports = Jvm.start(folder, Imports.class.getName())) {
            imports.readLine();
            Awaitility.await()
                    .atMost(Duration.ofMinutes(2))
                    .untilAsserted(() -> assertThat(reknit("runs", store, "show Imports.batch b"))
                            .contains("Awaited child: Imports.load \"prices.csv\", version 1, blocked")
                            .contains("Published: Status[clientSecret=***")
                            .doesNotContain("Awaited child: Imports.load \"ignored.csv\""));
            Awaitility.await()
                    .atMost(Duration.ofMinutes(2))
                    .untilAsserted(
                            () -> assertThat(reknit("runs", store, "list")).contains("TokenException: expired"));
        }
        assertThat(Stream.of("list", "show Imports.batch b", "show Imports.load prices.csv"))
                .allSatisfy(each -> assertThat(reknit("runs", store, each))
                        .contains("password=***")
                        .doesNotContain(Shop.SECRET))
                .allSatisfy(each ->
                        assertThat(reknit("runs", store, each + " --json")).doesNotContain("***"));
        assertThat(reknit("log", store, "--json")).contains("Imports.book");
    }

    private static String reknit(String command, Path store, String arguments) {
        StringWriter text = new StringWriter();
        PrintWriter out = new PrintWriter(text);
        Reknit.run(
                out,
                out,
                Stream.concat(Stream.of(command, store.toString()), Stream.of(arguments.split(" ")))
                        .toArray(String[]::new));
        return text.toString();
    }
}
