package dev.reknit.benchmarks;

import java.io.IOException;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.Fork;
import org.openjdk.jmh.annotations.Measurement;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Warmup;


/** Maps of all sizes but the largest. */
public class StoreSnapshotBenchmark extends StoreMapBenchmark {
    @Param({"ByHand", "Reknit", "Fory", "Kryo"})
    public String by = "";

    @Param({"1000", "30000", "1000000"})
    public int entries;

    @Override
    protected void open() throws IOException {
        fill(by, entries);
    }

    /** Longer than elsewhere, and in several processes: one differs from the next by a third, and the heap grows for some seconds. */
    @Override
    @Benchmark
    @Fork(value = 3, jvmArgsAppend = "-Xmx5g")
    @Warmup(iterations = 4, time = 1)
    @Measurement(iterations = 3, time = 1)
    public void write() throws IOException {
        super.write();
    }
}
