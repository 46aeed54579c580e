package dev.reknit.cluster.internal.raft;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LogFilesTest {
    @Test
    void retention_countsTheBytesOfTheSegmentsBeforeASnapshot(@TempDir Path folder) throws IOException {
        for (String each : List.of("log_0-9", "log_10-19", "log_20-29", "log_30-39", "log_inprogress_40")) {
            Files.write(folder.resolve(each), new byte[100]);
        }
        LogFiles files = LogFiles.in(folder);
        assertThat(files.excessBefore(35, 300)).isEqualTo(-1);
        assertThat(files.excessBefore(35, 299)).isEqualTo(9);
        assertThat(files.excessBefore(35, 0)).isEqualTo(29);
        assertThat(files.excessBefore(45, 100)).isEqualTo(29);
    }
}
