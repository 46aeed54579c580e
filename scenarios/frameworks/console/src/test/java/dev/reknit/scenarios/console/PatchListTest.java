package dev.reknit.scenarios.console;

import static org.assertj.core.api.Assertions.assertThat;

import com.acme.Insurance;
import dev.reknit.cli.Reknit;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** An operator finds the runs that may need the old branch of a patch. */
@Tag("integration")
@Timeout(300)
class PatchListTest {
    @Test
    void withoutPatch_listsTheUnfinishedRunsThatHaveNotTakenIt(@TempDir Path folder) throws IOException {
        Files.writeString(folder.resolve("reknit.properties"), "reknit.store.default.folder = runs");
        Path store = folder.resolve("runs");
        try (Jvm insurance = Jvm.start(folder, Insurance.class.getName())) {
            for (String key : List.of("patched", "earlier", "ended")) {
                assertThat(insurance.ask(key)).isEqualTo(key);
            }
            Awaitility.await()
                    .atMost(Duration.ofMinutes(2))
                    .untilAsserted(() -> assertThat(runs(0, store + " --without-patch screening"))
                            .contains("earlier")
                            .doesNotContain("patched", "ended"));
            assertThat(runs(0, store + " --without-patch other")).contains("earlier", "patched");
            assertThat(runs(0, store + " --without-patch screening --key-contains patched"))
                    .contains("No runs found");
        }
        assertThat(runs(2, store + " pause --without-patch screening")).contains("only to list");
    }

    private static String runs(int exitCode, String arguments) {
        StringWriter text = new StringWriter();
        PrintWriter out = new PrintWriter(text);
        assertThat(Reknit.run(out, out, ("runs " + arguments).split(" ")))
                .as("%s", text)
                .isEqualTo(exitCode);
        return text.toString();
    }
}
