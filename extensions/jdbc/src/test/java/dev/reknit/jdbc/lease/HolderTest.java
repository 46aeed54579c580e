package dev.reknit.jdbc.lease;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** A holder counts as ended only on proof. */
@EnabledOnOs(OS.LINUX)
class HolderTest {
    @TempDir
    Path proc;

    @BeforeEach
    void mount() throws IOException {
        Path self =
                Files.createDirectory(proc.resolve("" + ProcessHandle.current().pid()));
        Files.createSymbolicLink(proc.resolve("self"), self.getFileName());
        Files.writeString(self.resolve("mounts"), "proc /proc proc rw 0 0\n");
    }

    @Test
    void processWithoutAReadableCommand_isAliveUnlessItIsAZombie() throws IOException {
        Path status = Files.createDirectory(proc.resolve("0")).resolve("status");
        assertThat(Holder.hasEnded(proc, "0")).isFalse();
        Files.writeString(status, "Name:\tjava\nState:\tS (sleeping)\nThreads:\t1\n");
        assertThat(Holder.hasEnded(proc, "0")).isFalse();
        Files.writeString(status, "Name:\tjava\nState:\tZ (zombie)\nThreads:\t1\n");
        assertThat(Holder.hasEnded(proc, "0")).isTrue();
    }

    @Test
    void missingProcess_hasEndedUnlessOtherUsersAreHidden() throws IOException {
        assertThat(Holder.hasEnded(proc, "0")).isTrue();
        Files.writeString(proc.resolve("self/mounts"), "proc /proc proc rw,hidepid=invisible 0 0\n");
        assertThat(Holder.hasEnded(proc, "0")).isFalse();
    }
}
