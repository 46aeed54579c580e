package dev.reknit.runtime.store;

import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.runtime.internal.FileOperations;
import java.io.IOException;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests of applications keep stores in in-memory file systems, whose atomic moves behave like those of a ZIP file. */
class OtherFileSystemTest {
    @Test
    void rename_replacesTheTarget(@TempDir Path folder) throws IOException {
        try (FileSystem files = FileSystems.newFileSystem(folder.resolve("files.zip"), Map.of("create", "true"))) {
            Path target = Files.writeString(files.getPath("bounds"), "old");

            FileOperations.rename(Files.writeString(files.getPath("bounds.tmp"), "new"), target);

            assertThat(Files.readString(target)).isEqualTo("new");
        }
    }
}
