package dev.reknit.runtime.durable.exhaustion;

import static dev.reknit.runtime.durable.exhaustion.Child.require;
import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.launcher.SlowExcept;
import dev.reknit.runtime.durable.World;
import dev.reknit.runtime.durable.exhaustion.Visits.Kind;
import dev.reknit.testkit.crash.SimulatedDisk;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A call at any distance from the end of the stack either has its effect or has none, and releases its lock. */
class ExhaustedStackTest {
    private static final Runnable NOTHING = () -> {};

    @ParameterizedTest
    @EnumSource
    void callAtEachDepth_endsCompletely(Kind kind) throws Exception {
        SimulatedDisk disk = new SimulatedDisk();
        long count;
        try (World world = new World(disk)) {
            count = new Sweep(kind).run(/* warmCalls= */ 1);
        }
        try (World next = new World(disk)) {
            assertThat(new Visits(kind.name()).count()).isEqualTo(count);
        }
    }

    @Tag("integration")
    @ParameterizedTest
    @ValueSource(strings = {"-Xint", "-Xbatch -XX:TieredStopAtLevel=1", "-Xbatch -XX:-TieredCompilation"})
    @SlowExcept({1, 2})
    void callAtEachDepth_endsCompletelyWithEachCompiler(String options, @TempDir Path folder) throws Exception {
        Child.assertPasses(folder, options, Sweep.class, options.equals("-Xint") ? 1 : 12_000);
    }

    @Test
    void threadWithTheSmallestStack_canStillCall() throws Exception {
        try (World world = new World(new SimulatedDisk())) {
            Visits visits = new Visits("small");
            for (Kind each : Kind.values()) {
                Visits.visit(visits, each, NOTHING);
                long unused = onThread(1, () -> {
                    Visits.visit(visits, each, NOTHING);
                    return 0L;
                });
            }
            assertThat(visits.count()).isEqualTo(2L * Kind.values().length);
        }
    }

    private static long onThread(long stackBytes, Callable<Long> work) throws Exception {
        FutureTask<Long> task = new FutureTask<>(work);
        new Thread(null, task, "caller", stackBytes).start();
        return task.get();
    }

    /** Makes one call at each depth, from the end of the stack upwards, until calls keep returning. */
    static final class Sweep {
        private static final int RETURNS_IN_A_ROW = 60;

        private final Kind kind;
        private final Visits visits;
        private int framesToUnwind;
        private boolean hasReturned;

        Sweep(Kind kind) {
            this.kind = kind;
            this.visits = new Visits(kind.name());
        }

        public static void main(String[] arguments) {
            Child.run(() -> {
                // The kinds without an fsync come first, and compile the code that the others share.
                for (Kind each : new Kind[] {Kind.ASYNC, Kind.NOT_JOURNALED}) {
                    long unused = new Sweep(each).run(Integer.parseInt(arguments[0]));
                }
                for (Kind each : new Kind[] {Kind.SYNC, Kind.ATOMIC}) {
                    long unused = new Sweep(each).run(1);
                }
            });
        }

        /** Returns the final count. */
        long run(int warmCalls) throws Exception {
            return onThread(300_000, () -> {
                for (int i = 0; i < warmCalls; i++) {
                    Visits.visit(visits, kind, NOTHING);
                }
                for (int distance = 0, returns = 0; returns < RETURNS_IN_A_ROW; distance++) {
                    long before = visits.count();
                    framesToUnwind = distance;
                    hasReturned = false;
                    descend();
                    String where = kind + ", " + distance + " frames from the end: ";
                    require(!Visits.isLeftOpen(visits), where + "left open");
                    require(visits.count() == before + (hasReturned ? 1 : 0), where + "wrong count");
                    require(visits.count() == visits.sumOfPages(), where + "half applied");
                    returns = hasReturned ? returns + 1 : 0;
                }
                return visits.count();
            });
        }

        @SuppressWarnings("InfiniteRecursion")
        private void descend() {
            try {
                descend();
            } catch (StackOverflowError end) {
                // This is the deepest frame.
            }
            if (framesToUnwind-- == 0) {
                try {
                    Visits.visit(visits, kind, NOTHING);
                    hasReturned = true;
                } catch (StackOverflowError | InternalError failed) {
                    // The JDK wraps an overflow while it links a lambda. The sweep checks what is left of the call.
                }
            }
        }
    }
}
