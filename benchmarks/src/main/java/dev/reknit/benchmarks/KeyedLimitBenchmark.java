package dev.reknit.benchmarks;

import dev.reknit.benchmarks.site.KeyedLimitSites;
import dev.reknit.benchmarks.site.Work;
import java.util.stream.IntStream;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Setup;

/** A call through a rate limit for each of 1,024 keys, which take turns. */
public class KeyedLimitBenchmark extends SiteBenchmark {
    @Param({"Plain", "Reknit", "Resilience4j"})
    public String by = "";

    private final String[] keys =
            IntStream.range(0, 1024).mapToObj(each -> "user" + each).toArray(String[]::new);
    private int next;

    @Setup
    public void lay() {
        lay(KeyedLimitSites.class, by, Work.steady());
    }

    @Benchmark
    public String succeeds() {
        return site.get(keys[next++ & 1023]);
    }
}
