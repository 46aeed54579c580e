package dev.reknit.benchmarks.workflow;

import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.launcher.ChildJvm;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;

@Tag("integration")
class WorkflowsRunTest {
    @Test
    @Timeout(300)
    @EnabledIfSystemProperty(named = "reknit.slow", matches = "true")
    void shortestTurns_verifyEachContender(@TempDir Path folder) throws Exception {
        Path output = folder.resolve("output");
        Process run = ChildJvm.java()
                .shortLived(false)
                .main(WorkflowsRun.class, "0", "dbos,postgres,folder", "1,16")
                .redirectErrorStream(true)
                .redirectOutput(output.toFile())
                .start();
        try {
            assertThat(run.waitFor()).as(Files.readString(output)).isZero();
            assertThat(Files.readAllLines(output))
                    .filteredOn(each -> each.endsWith("verified 253 runs"))
                    .hasSize(3);
        } finally {
            run.destroy();
        }
    }
}
