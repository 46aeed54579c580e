package dev.reknit.benchmarks.report;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayInputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import javax.xml.parsers.DocumentBuilderFactory;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.w3c.dom.Document;

/**
 * {@link Report} turns the JSON results of benchmarks into tables and charts, and replaces only the marked section of a
 * page.
 */
class ReportTest {
    private static final String PAGE = """
            before
            <!-- figures of state: written by benchmarks/run.sh -->
            old
            <!-- end of figures of state -->
            after
            """;

    private static final String STORE_PAGE = PAGE.replace("figures of state", "figures of the store");

    @TempDir
    private Path directory;

    @Test
    void stateOnly_replacesItsTableAlone() throws Exception {
        Path page = report(
                result("StateRollbackBenchmark.puts", "Reknit", 100_000, 1_000, 60_000),
                result("StateRollbackBenchmark.puts", "Kryo", 100_000, 1_000, 59_000_000),
                result("StateRollbackBenchmark.puts", "Fory", 100_000, 1_000, 12_500_000));

        assertThat(Files.readString(page))
                .startsWith("before\n")
                .endsWith("<!-- end of figures of state -->\nafter\n")
                .doesNotContain("old")
                .contains("JDK 17, `-XX:+UseG1GC`.")
                .contains("| time | Reknit | Kryo copy | Fory copy |")
                .contains("| 1,000 puts into 100,000 entries, rolled back | 60.0 µs | 59.0 ms | 12.5 ms |");
        assertThat(directory.resolve("state-sizes.svg")).doesNotExist();
    }

    @Test
    void sizes_areDrawn() throws Exception {
        Path page = report(
                result("StateSizeBenchmark.puts", "Reknit", 1_000, 10, 350),
                result("StateSizeBenchmark.puts", "Reknit", 10_000_000, 10, 400),
                result("StateSizeCopiedBenchmark.puts", "Kryo", 1_000, 10, 900_000));

        assertThat(Files.readString(page)).contains("(state-sizes.svg)");
        Document picture = parse(Files.readString(directory.resolve("state-sizes.svg")));
        assertThat(picture.getElementsByTagName("circle").getLength())
                .as("points, and one in the legend for each line")
                .isEqualTo(3 + 2);
        assertThat(picture.getDocumentElement().getTextContent())
                .contains("1 k", "10 M", "100 ns", "1 ms", "Reknit", "Kryo copy");
    }

    @Test
    void appends_areRates() throws Exception {
        Path page = reportOn(
                STORE_PAGE,
                result("StoreAppendBenchmark.append", "RocksDB", 0, 0, 5_500),
                result("StoreAppendBenchmark.append", "Reknit", 0, 0, 8_100),
                result("StoreAppendBenchmark.append", "ByHand", 0, 0, 9_000));

        assertThat(Files.readString(page))
                .startsWith("before\n")
                .endsWith("<!-- end of figures of the store -->\nafter\n")
                .contains("| what | by hand | Reknit | RocksDB |")
                .contains("| durable appends in a second, 1 thread | 9,000 | 8,100 | 5,500 |");
    }

    @Test
    void roundsOfOneCase_giveTheirMedian() throws Exception {
        Path page = reportOn(
                STORE_PAGE,
                result("StoreSnapshotBenchmark.write", "Reknit", 1_000_000, 0, 110_000_000),
                result("StoreSnapshotBenchmark.write", "Reknit", 1_000_000, 0, 112_000_000),
                result("StoreSnapshotBenchmark.write", "Reknit", 1_000_000, 0, 120_000_000));

        assertThat(Files.readString(page)).contains("written and synced | 112 ms |");
    }

    @Test
    void resultsOfAnotherJava_addAColumnForReknit() throws Exception {
        Path newer = Files.createDirectories(directory.resolve("results/25"));
        Files.writeString(
                newer.resolve("store.json"),
                "[" + result("StoreAppendBenchmark.append", "Reknit", 0, 0, 8_200) + ","
                        + result("StoreAppendBenchmark.append", "RocksDB", 0, 0, 5_600) + "]");

        Path page = reportOn(
                STORE_PAGE,
                result("StoreAppendBenchmark.append", "Reknit", 0, 0, 8_100),
                result("StoreAppendBenchmark.append", "RocksDB", 0, 0, 5_500));

        assertThat(Files.readString(page))
                .contains(", JDK 17 and 25.")
                .contains("| what | Reknit | Reknit, JDK 25 | RocksDB |")
                .contains("| durable appends in a second, 1 thread | 8,100 | 8,200 | 5,500 |");
    }

    @Test
    void sizesOfReplay_areDrawn_andTheMillionIsInTheTable() throws Exception {
        Path page = reportOn(
                STORE_PAGE,
                result("StoreReplayBenchmark.read", "Reknit", 10_000, 0, 500_000),
                result("StoreReplayBenchmark.read", "Reknit", 1_000_000, 0, 40_000_000),
                result("StoreReplayBenchmark.read", "SQLite", 1_000_000, 0, 500_000_000));

        assertThat(Files.readString(page))
                .contains("(replay-sizes.svg)", "| replay of 1,000,000 records, warm | 40.0 ms | 500 ms |")
                .doesNotContain("10,000 records");
        assertThat(parse(Files.readString(directory.resolve("replay-sizes.svg")))
                        .getElementsByTagName("circle")
                        .getLength())
                .isEqualTo(3 + 2);
        assertThat(directory.resolve("snapshot-sizes.svg")).doesNotExist();
    }

    private Path report(String... results) throws Exception {
        return reportOn(PAGE, results);
    }

    private Path reportOn(String content, String... results) throws Exception {
        Path json = Files.createDirectories(directory.resolve("results/17")).resolve("state.json");
        Files.writeString(json, "[" + String.join(",", results) + "]");
        Path page = directory.resolve("page.md");
        Files.writeString(page, content);
        Report.main(new String[] {directory.resolve("results").toString(), page.toString()});
        return page;
    }

    /** Returns the JSON of one result for the contender {@code by}. The score is a time, or a rate for appends. */
    private static String result(String benchmark, String by, int entries, int changes, int nanos) {
        return """
                {"benchmark": "dev.reknit.benchmarks.%s", "threads": 1, "jvmArgs": ["-XX:+UseG1GC"],
                 "params": {"by": "%s", "entries": "%d", "changes": "%d"},
                 "primaryMetric": {"rawData": [[%5$d, %5$d]]},
                 "secondaryMetrics": {"gc.alloc.rate.norm": {"score": 24.1}}}
                """.formatted(benchmark, by, entries, changes, nanos);
    }

    private static Document parse(String xml) throws Exception {
        return DocumentBuilderFactory.newInstance()
                .newDocumentBuilder()
                .parse(new ByteArrayInputStream(xml.getBytes(StandardCharsets.UTF_8)));
    }
}
