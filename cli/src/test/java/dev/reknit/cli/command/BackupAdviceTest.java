package dev.reknit.cli.command;

import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.cli.Shelf;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** The advice for paths that a user has written from the root instead of from the source. */
@Tag("integration")
class BackupAdviceTest {
    @TempDir
    Path above;

    private Path data;
    private Path backups;

    @BeforeEach
    void fill() throws IOException {
        data = Files.createDirectories(above.resolve("data")).toRealPath();
        backups = above.resolve("backups");
        Files.writeString(data.resolve("keys"), "secret");
        Files.writeString(data.resolve("report"), "text");
    }

    @Test
    void restoreOfAnAbsolutePath_namesTheSource() {
        Shelf.run("backup", data, "--to", backups);
        Path file = data.resolve("report");
        assertThat(Shelf.run("restore", backups, file, "--to", file, "--replace")
                        .err())
                .contains("PATH is relative to ", "data; reknit files lists the paths");
        assertThat(file).hasContent("text");
    }

    @Test
    @DisabledOnOs(value = OS.WINDOWS, disabledReason = "creates a symbolic link")
    void exclusionThroughALink_warnsAndNamesTheRelativePattern() throws IOException {
        Path link = Files.createSymbolicLink(above.resolve("link"), data);
        Shelf.Said backup = Shelf.run("backup", link, "--to", backups, "--exclude", link.resolve("keys"));
        assertThat(backup.code()).isZero();
        assertThat(backup.err()).contains("write ./keys");

        assertThat(Shelf.run("backup", link, "--to", backups, "--exclude", "./keys")
                        .err())
                .isEmpty();
        assertThat(Shelf.run("files", backups).out()).contains("report").doesNotContain("keys");
    }

    @Test
    void exclusionByTheRealPath_appliesWithoutWarning() {
        assertThat(Shelf.run("backup", data, "--to", backups, "--exclude", data.resolve("keys"))
                        .err())
                .isEmpty();
        assertThat(Shelf.run("files", backups).out()).contains("report").doesNotContain("keys");
    }
}
