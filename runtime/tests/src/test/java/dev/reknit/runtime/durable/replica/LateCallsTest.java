package dev.reknit.runtime.durable.replica;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.reknit.Atomic;
import dev.reknit.Checkpointed;
import dev.reknit.Journaled;
import dev.reknit.Retry;
import dev.reknit.Timeout;
import dev.reknit.TimeoutException;
import dev.reknit.runtime.durable.World;
import dev.reknit.testkit.crash.SimulatedDisk;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Test;

/** Calls that ignore interrupts and end after their {@link Timeout}. The caller's outcome matches what has happened. */
class LateCallsTest {
    private final SimulatedDisk disk = new SimulatedDisk();

    @Test
    void lateJournaledCall_takesEffectOnce() {
        try (World world = new World(disk)) {
            Till till = new Till();
            assertThat(till.take(10)).isEqualTo(10);
            assertThat(till.cents).isEqualTo(10);
            assertThat(Thread.currentThread().isInterrupted()).isFalse();
        }
    }

    @Test
    void lateAtomicCall_takesEffectOnce() {
        try (World world = new World(disk)) {
            Till till = new Till();
            Till.takeAll(till, 10, 20);
            assertThat(till.cents).isEqualTo(30);
        }
    }

    @Test
    void lateAtomicCallThatThrows_isRolledBack() {
        try (World world = new World(disk)) {
            Till till = new Till();
            assertThatThrownBy(() -> Till.takeAll(till, 10, -20)).isInstanceOf(TimeoutException.class);
            assertThat(till.cents).isZero();
        }
    }

    @Checkpointed
    static final class Till {
        private long cents;

        @Journaled
        @Timeout(1)
        @Retry(maxRetries = 2, delay = 0)
        long take(long more) {
            cents += more;
            awaitInterrupt();
            return cents;
        }

        @Atomic
        @Timeout(1)
        @Retry(maxRetries = 2, delay = 0)
        static void takeAll(Till till, long one, long other) {
            till.cents += one;
            awaitInterrupt();
            if (other < 0) {
                throw new IllegalArgumentException("other = " + other);
            }
            till.cents += other;
        }

        private static void awaitInterrupt() {
            try {
                new CountDownLatch(1).await();
            } catch (InterruptedException timeIsUp) {
                return; // Like code that swallows the interrupt.
            }
        }
    }
}
