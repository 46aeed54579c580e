package dev.reknit.benchmarks;

import java.io.IOException;
import org.openjdk.jmh.annotations.Fork;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Warmup;

/**
 * Writes and loads maps of all sizes but the largest. It runs longer than the other benchmarks, and in two forks,
 * because processes vary and their heaps grow for several seconds.
 */
@Fork(value = 2, jvmArgsAppend = "-Xmx5g")
@Warmup(iterations = 3, time = 1)
public class StoreSnapshotBenchmark extends StoreMapBenchmark {
    @Param({"ByHand", "Reknit", "Fory", "Kryo"})
    public String by = "";

    @Param({"1000", "30000", "1000000"})
    public int entries;

    @Override
    protected void open() throws IOException {
        fill(by, entries);
    }
}
