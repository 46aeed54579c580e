package dev.reknit.cli.command;

import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.cli.Reknit;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class HoldersTest {
    @Test
    void folderOfLocks_showsThoseThatAreHeld(@TempDir Path folder) throws IOException {
        String holder = "process " + ProcessHandle.current().pid();
        Files.writeString(folder.resolve("lock+report.lock"), "7\n" + holder + "\n");
        Files.writeString(folder.resolve("lock+free.lock"), "8\n");
        StringWriter printed = new StringWriter();
        PrintWriter out = new PrintWriter(printed, true);

        assertThat(Reknit.run(out, out, "holders", folder.toString())).isZero();

        assertThat(printed.toString())
                .containsPattern("lock report +7 +released +" + holder)
                .doesNotContain("free");
    }
}
