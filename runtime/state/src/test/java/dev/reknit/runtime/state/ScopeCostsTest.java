package dev.reknit.runtime.state;

import static dev.reknit.runtime.state.NestedScopes.inScope;
import static dev.reknit.runtime.state.NestedScopes.write;
import static org.assertj.core.api.Assertions.assertThat;

import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** The cost of many, deep or large calls. Their CPU time reveals quadratic growth and lasting overhead. */
class ScopeCostsTest {
    private final Plain object = new Plain();

    /** Each level writes the same data as its caller, and some of its own. */
    @Test
    void deepRecursion_takesLinearTime() throws Exception {
        long[] few = new long[1];
        long[] many = new long[1];
        Thread deep = new Thread(
                null,
                () -> {
                    few[0] = quickest(() -> recurse(500));
                    many[0] = quickest(() -> recurse(4_000));
                },
                "deep",
                1L << 28);
        deep.start();
        deep.join();

        assertThat(many[0]).isPositive().isLessThan(30 * few[0] + TimeUnit.MILLISECONDS.toNanos(20));
    }

    private void recurse(int depth) {
        inScope(object, false, () -> {
            object.number(depth);
            new Plain().number(depth);
            if (depth > 0) {
                recurse(depth - 1);
            }
        });
    }

    private static long quickest(Runnable task) {
        return LongStream.range(0, 12).map(each -> elapsed(task)).min().orElseThrow();
    }

    @Test
    void callThatWroteManyArrays_doesNotSlowLaterCalls() {
        int[] array = new int[3];
        Runnable few = () -> {
            for (int i = 0; i < 2_000; i++) {
                inScope(object, false, () -> write(array, 0, 1));
            }
        };
        few.run();
        long before = elapsed(few);

        inScope(object, false, () -> {
            for (int i = 0; i < 500_000; i++) {
                write(new int[1], 0, 1);
            }
        });

        assertThat(elapsed(few)).isLessThan(50 * before + TimeUnit.SECONDS.toNanos(1));
    }

    /** Returns the CPU time of this thread, which other processes do not affect. */
    private static long elapsed(Runnable task) {
        ThreadMXBean threads = ManagementFactory.getThreadMXBean();
        long start = threads.getCurrentThreadCpuTime();
        task.run();
        return threads.getCurrentThreadCpuTime() - start;
    }
}
