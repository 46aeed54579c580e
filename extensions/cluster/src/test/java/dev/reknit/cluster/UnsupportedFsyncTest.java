package dev.reknit.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import dev.reknit.cluster.internal.raft.MemberFolder;
import java.io.RandomAccessFile;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** A member refuses a file system on which it could forget its vote. */
@Tag("integration")
@EnabledOnOs(OS.LINUX)
class UnsupportedFsyncTest {
    /** A named pipe answers an fsync as the folders of such a file system do. */
    @Test
    void folderThatCannotBeFsynced_isAFailure(@TempDir Path folder) throws Exception {
        Path pipe = folder.resolve("pipe");
        assertThat(new ProcessBuilder("mkfifo", pipe.toString()).start().waitFor())
                .isZero();
        RandomAccessFile writer = new RandomAccessFile(pipe.toFile(), "rw");
        try (writer) {
            assertThatIOException().isThrownBy(() -> MemberFolder.fsyncFolderOf(pipe.resolve("term")));
        }
    }
}
