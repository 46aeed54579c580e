package dev.reknit.benchmarks.report;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Given the manual's folder of figures, the report writes each table into the page of its topic. */
class ReportPagesTest {
    private static final Path MANUAL = Path.of("..", "docs", "performance");

    @Test
    void folderOfPages_eachTableReachesItsPage(@TempDir Path results, @TempDir Path pages) throws IOException {
        for (String page : List.of("calls.md", "state.md", "stores.md")) {
            Files.copy(MANUAL.resolve(page), pages.resolve(page));
        }
        Path java = Files.createDirectory(results.resolve("17"));
        Files.writeString(java.resolve("cold-start.json"), """
                [{"use": "a trial", "by": "Reknit", "libraries": "", "arguments": [], "nanos": [123000000]}]
                """);
        Files.writeString(java.resolve("StoreTransfer.json"), """
                [{"benchmark": "dev.reknit.benchmarks.StoreTransferBenchmark.one", "threads": 1,
                  "params": {"entries": "0", "by": "Reknit"}, "primaryMetric": {"rawData": [[987654]]}}]
                """);

        Report.main(new String[] {results.toString(), pages.toString()});

        assertThat(Files.readString(pages.resolve("calls.md"))).contains("| a trial | 123 |");
        assertThat(Files.readString(pages.resolve("stores.md")))
                .contains("| one account changed, and synced | 988 µs |");
        assertThat(pages.resolve("state.md")).hasSameBinaryContentAs(MANUAL.resolve("state.md"));
    }
}
