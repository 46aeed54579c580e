package dev.reknit.benchmarks;

import dev.reknit.benchmarks.site.HedgeSites;
import dev.reknit.benchmarks.site.StackSites;
import dev.reknit.benchmarks.site.Work;
import dev.reknit.runtime.Environment;
import dev.reknit.runtime.Reknit;
import dev.reknit.runtime.event.Event;
import dev.reknit.runtime.event.Listener;
import dev.reknit.runtime.metrics.Metrics;
import java.util.concurrent.TimeUnit;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.TearDown;
import org.openjdk.jmh.annotations.Warmup;

/** A successful call with a feature that has a cost for every call. */
// On one core, the JIT compiler needs several seconds for these long paths.
@Warmup(iterations = 20, time = 500, timeUnit = TimeUnit.MILLISECONDS)
public class OptionBenchmark extends SiteBenchmark {
    private static final Listener FOLLOWER = new Listener() {
        @Override
        public void on(Event event) {}

        @Override
        public boolean followsAttempts() {
            return true;
        }
    };

    @Param("Reknit")
    public String by = "";

    @Param({"every call timed", "attempts followed", "hedge"})
    public String option = "";

    private Reknit.Registration following = () -> {};

    @Setup
    public void lay() {
        switch (option) {
            case "every call timed" -> timeEveryCall(true);
            case "attempts followed" -> following = Reknit.addListener(FOLLOWER);
            default -> {}
        }
        lay(option.equals("hedge") ? HedgeSites.class : StackSites.class, by, Work.steady());
    }

    @TearDown
    public void reset() {
        timeEveryCall(false);
        following.close();
    }

    private static void timeEveryCall(boolean on) {
        Metrics metrics = Environment.system().metrics();
        metrics.countSuccesses(on);
        metrics.timeEveryCall(on);
    }

    @Benchmark
    public String call() {
        return site.get(key);
    }
}
