package dev.reknit.benchmarks.startup;

import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.benchmarks.report.Report;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;

@Tag("integration")
class ColdStartBenchmarkTest {
    @Test
    @EnabledIfSystemProperty(named = "reknit.slow", matches = "true")
    void coldStart_ofEachContender_reachesThePage(@TempDir Path directory) throws Exception {
        Path results = directory.resolve("results");
        Path file = Files.createDirectories(results.resolve("17")).resolve("cold-start.json");
        Path page = Files.writeString(directory.resolve("page.md"), """
        <!-- figures of the cold start: written by benchmarks/run.sh -->
        <!-- end of figures of the cold start -->
        """);

        ColdStartBenchmark.main(new String[] {file.toString(), directory.toString(), "1"});
        Report.main(new String[] {results.toString(), page.toString()});

        assertThat(Files.readString(page)).contains("| ms | Reknit | Resilience4j | Failsafe | H2 | SQLite |");
    }
}
