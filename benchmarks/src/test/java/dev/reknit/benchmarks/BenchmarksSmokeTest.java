package dev.reknit.benchmarks;

import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.benchmarks.startup.StartupBenchmark;
import dev.reknit.benchmarks.store.TransferBenchmark;
import dev.reknit.benchmarks.store.WarehouseBenchmark;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;
import org.openjdk.jmh.profile.GCProfiler;
import org.openjdk.jmh.results.RunResult;
import org.openjdk.jmh.runner.Runner;
import org.openjdk.jmh.runner.RunnerException;
import org.openjdk.jmh.runner.options.OptionsBuilder;
import org.openjdk.jmh.runner.options.TimeValue;
import org.openjdk.jmh.runner.options.VerboseMode;

/** Runs benchmarks for a moment, in this process, and ignores their times. Only the slow tier runs all of them. */
@Tag("integration")
class BenchmarksSmokeTest {
    /** Matches the benchmarks whose results the tests examine. */
    private static final String ASSERTED = "[.](succeeds|failsOnce)$|StateScopeBenchmark[.]nothing$";

    private static Collection<RunResult> results = List.of();

    @BeforeAll
    static void run() throws RunnerException {
        results = new Runner(new OptionsBuilder()
                        .include(Boolean.getBoolean("reknit.slow") ? "." : ASSERTED)
                        .forks(0)
                        .warmupIterations(1)
                        .warmupTime(TimeValue.milliseconds(20))
                        .measurementIterations(1)
                        .measurementTime(TimeValue.milliseconds(50))
                        // The size of the maps, which other contenders copy in each call.
                        .param("entries", "1000")
                        .param("changes", "10")
                        .addProfiler(GCProfiler.class)
                        .shouldFailOnError(true)
                        .verbosity(VerboseMode.SILENT)
                        .build())
                .run();
    }

    @Test
    void callsThatSucceed_allocateNothingWhenWoven() {
        List<RunResult> woven =
                results.stream().filter(each -> isSuccessBy(each, "Reknit")).toList();

        assertThat(woven).hasSize(15);
        assertThat(woven)
                .allSatisfy(each -> assertThat(leastBytes(each) - bytesUnguarded(each))
                        .as(each.getParams().getBenchmark())
                        .isLessThan(ofWork(each) + ofFailures(each) + 1));
    }

    /**
     * On a busy machine, so short a run has few calls over which to spread the allocations of the first. Any nonzero
     * result is therefore measured again for longer; per-call allocations remain.
     */
    private static double leastBytes(RunResult result) {
        double bytes = bytes(result);
        return bytes < 1 ? bytes : Math.min(bytes, bytes(again(result)));
    }

    private static RunResult again(RunResult result) {
        try {
            return new Runner(new OptionsBuilder()
                            .include(Pattern.quote(result.getParams().getBenchmark()))
                            .param("by", result.getParams().getParam("by"))
                            .forks(0)
                            .warmupIterations(1)
                            .warmupTime(TimeValue.milliseconds(200))
                            .measurementIterations(1)
                            .measurementTime(TimeValue.seconds(1))
                            .addProfiler(GCProfiler.class)
                            .shouldFailOnError(true)
                            .verbosity(VerboseMode.SILENT)
                            .build())
                    .runSingle();
        } catch (RunnerException failure) {
            throw new AssertionError(failure);
        }
    }

    /**
     * Returns the bytes per call that two benchmarks may allocate. In one, one call in 8,192 fails; in the other, one
     * call in many is timed. Both allocate, but one object per call would add 16 bytes.
     */
    private static int ofFailures(RunResult result) {
        return result.getParams().getBenchmark().matches(".*(BreakerRecording|Counted).*") ? 15 : 0;
    }

    /** The work creates a stage of 24 bytes, which the JIT compiler sometimes eliminates in unguarded code. */
    private static int ofWork(RunResult result) {
        return result.getParams().getBenchmark().contains("StageStack") ? 24 : 0;
    }

    @Test
    void callsThatSucceed_allocateBehindAProxy() {
        // Otherwise the measurement would prove nothing about the others.
        assertThat(results)
                .filteredOn(each -> isSuccessBy(each, "Spring"))
                .hasSize(3)
                .allSatisfy(each -> assertThat(bytes(each)).isGreaterThan(50));
    }

    @Test
    void scopeAroundNothing_allocatesNothingWhenWoven() {
        assertThat(results)
                .filteredOn(each -> each.getParams().getBenchmark().endsWith("StateScopeBenchmark.nothing"))
                .filteredOn(each -> "Reknit".equals(each.getParams().getParam("by")))
                .singleElement()
                .satisfies(each -> assertThat(leastBytes(each)).isLessThan(1));
    }

    @Test
    void everyContender_survivesAFailure() {
        assertThat(results)
                .filteredOn(each -> each.getParams().getBenchmark().endsWith(".failsOnce"))
                .hasSize(16);
    }

    @Test
    @EnabledIfSystemProperty(named = "reknit.slow", matches = "true")
    void programs_startWithEachAgent(@TempDir Path directory) throws Exception {
        Path file = directory.resolve("startup.json");

        StartupBenchmark.main(new String[] {file.toString(), System.getProperty("reknit.agent"), "20", "1"});

        assertThat(Files.readString(file)).contains("AspectJ weaver");
    }

    @Test
    @EnabledIfSystemProperty(named = "reknit.slow", matches = "true")
    void durableObject_isCheckpointedAndRecovered(@TempDir Path directory) throws Exception {
        Path file = directory.resolve("store-object.json");

        WarehouseBenchmark.main(new String[] {file.toString(), "2000"});

        assertThat(Files.readString(file)).contains("call", "incrementPause", "merged", "recover", "replay");
    }

    @Test
    @EnabledIfSystemProperty(named = "reknit.slow", matches = "true")
    void transfers_areMadeByEachContender(@TempDir Path directory) throws Exception {
        Path file = directory.resolve("transfer.json");

        TransferBenchmark.main(new String[] {file.toString(), "1"});

        assertThat(Files.readString(file)).contains("Reknit", "Narayana", "SQLite", "H2", "StoreTransferBenchmark.two");
    }

    private static boolean isSuccessBy(RunResult result, String contender) {
        return result.getParams().getBenchmark().endsWith(".succeeds")
                && contender.equals(result.getParams().getParam("by"));
    }

    /** Work that returns a stage allocates that stage. */
    private static double bytesUnguarded(RunResult like) {
        return results.stream()
                .filter(each ->
                        each.getParams().getBenchmark().equals(like.getParams().getBenchmark()))
                .filter(each -> isSuccessBy(each, "Plain") || isSuccessBy(each, "Unguarded"))
                .mapToDouble(BenchmarksSmokeTest::bytes)
                .findFirst()
                .orElseThrow();
    }

    private static double bytes(RunResult result) {
        return result.getSecondaryResults().get("gc.alloc.rate.norm").getScore();
    }
}
