package dev.reknit.runtime.bulkhead;

import java.util.ArrayDeque;
import java.util.Deque;
import org.jetbrains.lincheck.datastructures.IntGen;
import org.jetbrains.lincheck.datastructures.ModelCheckingOptions;
import org.jetbrains.lincheck.datastructures.Operation;
import org.jetbrains.lincheck.datastructures.Param;
import org.jetbrains.lincheck.datastructures.Validate;
import org.junit.jupiter.api.Test;

/** Explores the interleavings of {@link Permits}; each must match some sequential order. */
class PermitsLincheckTest {
    private static final int ITERATIONS = Boolean.getBoolean("reknit.slow") ? 20 : 1;

    @Test
    void slots_areLinearizable() {
        new ModelCheckingOptions()
                .iterations(ITERATIONS)
                .invocationsPerIteration(200)
                .threads(3)
                .actorsPerThread(3)
                .actorsBefore(1)
                .actorsAfter(1)
                .check(TwoCells.class);
    }

    @Test
    void queue_losesNoWaiter() {
        new ModelCheckingOptions()
                .iterations(ITERATIONS)
                .invocationsPerIteration(200)
                .threads(2)
                .actorsPerThread(4)
                .actorsBefore(1)
                .actorsAfter(0)
                .check(Queue.class);
    }

    /** Two cells, whose permits all threads acquire and release. */
    public static class TwoCells {
        private final StripedPermits slots = new StripedPermits(2);

        @Operation
        public boolean take() {
            return slots.take() != StripedPermits.NONE;
        }

        @Operation
        public void give(@Param(gen = IntGen.class, conf = "0:1") int cell) {
            slots.give(cell);
        }
    }

    /** One permit; a caller that finds none waits. */
    public static class Queue {
        private final Permits permits = new Permits(1, 1);
        private final Deque<Integer> held = new ArrayDeque<>();

        private void hold(int cell) {
            synchronized (held) {
                held.add(cell);
            }
        }

        @Operation
        public void call() {
            int cell = permits.take();
            if (cell == StripedPermits.NONE) {
                permits.enqueue(this::hold, 10);
            } else {
                hold(cell);
            }
        }

        @Operation
        public void end() {
            Integer cell;
            synchronized (held) {
                cell = held.poll();
            }
            if (cell != null) {
                permits.give(cell);
            }
        }

        /** Checked when all threads have finished. */
        @Validate
        public void nobodyWaitsForAFreePermit() {
            if (permits.running() == 0 && permits.waiting() > 0) {
                throw new IllegalStateException("a waiter was lost: " + permits);
            }
            if (permits.running() != held.size() || held.size() > 1) {
                throw new IllegalStateException(held.size() + " hold a permit of " + permits);
            }
        }
    }
}
