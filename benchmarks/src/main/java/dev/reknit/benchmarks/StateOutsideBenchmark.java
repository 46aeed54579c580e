package dev.reknit.benchmarks;

import dev.reknit.benchmarks.state.Cells;
import dev.reknit.benchmarks.state.OpenScope;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.Measurement;
import org.openjdk.jmh.annotations.OperationsPerInvocation;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.TearDown;
import org.openjdk.jmh.annotations.Warmup;

/**
 * Measures writes outside of checkpointed calls (scopes), by a woven and an unwoven class. The differences are tenths
 * of a nanosecond, and the machine's speed drifts by more than that within seconds. The benchmark processes are
 * therefore short, and {@code run.sh} alternates them many times.
 */
@Warmup(iterations = 3, time = 200, timeUnit = TimeUnit.MILLISECONDS)
@Measurement(iterations = 2, time = 200, timeUnit = TimeUnit.MILLISECONDS)
public class StateOutsideBenchmark extends StateBenchmark {
    @Param({"Plain", "Reknit"})
    public String by = "";

    /** Where scopes exist: never in this process, earlier on this thread, or now on another thread. */
    @Param({"never", "before", "elsewhere"})
    public String scopes = "";

    @SuppressWarnings("NullAway.Init")
    private Cells cells;

    private @Nullable OpenScope elsewhere;

    @Setup
    public void create() throws InterruptedException {
        cells = Cells.of(by);
        if (scopes.equals("before")) {
            OpenScope.openAndClose();
        } else if (scopes.equals("elsewhere")) {
            elsewhere = OpenScope.open();
        }
    }

    @TearDown
    public void close() throws InterruptedException {
        if (elsewhere != null) {
            elsewhere.close();
        }
    }

    @Benchmark
    public void setter() {
        cells.set(value);
    }

    @Benchmark
    @OperationsPerInvocation(Cells.COUNT)
    public void loop() {
        cells.setEach(value);
    }

    @Benchmark
    @OperationsPerInvocation(Cells.COUNT)
    public void array() {
        cells.fill(value);
    }
}
