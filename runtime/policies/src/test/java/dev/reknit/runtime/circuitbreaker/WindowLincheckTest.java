package dev.reknit.runtime.circuitbreaker;

import org.jetbrains.lincheck.datastructures.BooleanGen;
import org.jetbrains.lincheck.datastructures.ModelCheckingOptions;
import org.jetbrains.lincheck.datastructures.Operation;
import org.jetbrains.lincheck.datastructures.Param;
import org.jetbrains.lincheck.datastructures.StressOptions;
import org.junit.jupiter.api.Test;

/** Each tally of concurrently recorded outcomes must match some sequential order. */
class WindowLincheckTest {
    /** Small enough that outcomes are displaced immediately. */
    public static final class Bits {
        private final Window window = new BitWindow(3);

        @Operation
        public long record(@Param(gen = BooleanGen.class) boolean marked) {
            return window.record(marked, 0);
        }

        @Operation
        public long tallyOfMore() {
            return window.tally(1, 0);
        }

        @Operation
        public boolean isClean() {
            return window.isClean();
        }
    }

    /** Small enough that the ring wraps continually. */
    public static final class Ring {
        private final Window window = new RingWindow(2);

        @Operation
        public long record(@Param(gen = BooleanGen.class) boolean marked) {
            return window.record(marked, 0);
        }

        @Operation
        public long tally() {
            return window.tally(0, 0);
        }

        @Operation
        public boolean isClean() {
            return window.isClean();
        }
    }

    @Test
    void bits_areLinearizable() {
        check(Bits.class);
    }

    @Test
    void ring_isLinearizable() {
        check(Ring.class);
    }

    static void check(Class<?> subject) {
        int times = Boolean.getBoolean("reknit.slow") ? 40 : 1;
        new ModelCheckingOptions()
                .iterations(times)
                .invocationsPerIteration(times > 1 ? 200 : 40)
                .threads(3)
                .actorsPerThread(2)
                .check(subject);
        new StressOptions()
                .iterations(times)
                .invocationsPerIteration(times > 1 ? 500 : 100)
                .threads(2)
                .actorsPerThread(4)
                .check(subject);
    }
}
