package dev.reknit.benchmarks;

import dev.reknit.benchmarks.store.Lag;
import java.io.IOException;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.Measurement;
import org.openjdk.jmh.annotations.Param;

/**
 * Measures the time until the newest record is durable, while one thread appends as fast as possible without waiting.
 */
@Measurement(iterations = 5, time = 1)
public class StoreLagBenchmark extends StoreBenchmark {
    @Param("ReknitAsync")
    public String by = "";

    /** Set by {@link #open}. */
    @SuppressWarnings("NullAway.Init")
    private Lag lag;

    @Override
    protected void open() {
        lag = new Lag(folder, record);
    }

    @Benchmark
    public long untilSafe() {
        return lag.awaitNewest();
    }

    @Override
    protected void close() throws IOException {
        lag.close();
    }
}
