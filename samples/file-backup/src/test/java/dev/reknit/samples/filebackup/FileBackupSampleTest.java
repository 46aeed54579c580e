package dev.reknit.samples.filebackup;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

class FileBackupSampleTest {
    @Test
    @Timeout(300)
    void folder_isRestoredByteForByte(@TempDir Path folder) throws IOException {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        boolean isAll = FileBackupSample.run(folder, new PrintStream(out, true, StandardCharsets.UTF_8));
        String told = out.toString(StandardCharsets.UTF_8);
        assertThat(isAll).as(told).isTrue();
        assertThat(told)
                .contains("FULL, while it changes", "DIFFERENTIAL, while it stands still")
                .containsPattern("(?s)(restored to backup \\d: each byte is as it was\\R){3}");
    }
}
