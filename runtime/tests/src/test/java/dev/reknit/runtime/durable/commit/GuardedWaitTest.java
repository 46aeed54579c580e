package dev.reknit.runtime.durable.commit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.reknit.Checkpointed;
import dev.reknit.runtime.durable.Checkpoints;
import dev.reknit.runtime.durable.World;
import dev.reknit.testkit.crash.SimulatedDisk;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.FutureTask;
import java.util.function.Predicate;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A call may pass its state to other code that only reads it, and then wait for a notification. */
@Timeout(60)
class GuardedWaitTest {
    static class Job {
        private int progress;
    }

    @Checkpointed
    static class Board {
        private final List<Job> jobs = new ArrayList<>(List.of(new Job()));

        @Checkpointed
        synchronized Void awaitAndFail(Predicate<List<Job>> ready) throws InterruptedException {
            while (!ready.test(jobs)) {
                wait();
            }
            jobs.get(0).progress = 100;
            throw new IllegalStateException("failed after the wait");
        }

        @Checkpointed
        synchronized void advance() {
            jobs.get(0).progress++;
            notifyAll();
        }
    }

    @Test
    void waitingCall_isNotified_andItsRollbackKeepsTheNotifiersChange() {
        SimulatedDisk disk = new SimulatedDisk();
        try (World ignored = new World(disk)) {
            Board board = new Board();
            Checkpoints.checkpoint(board);
            // The negation is code of the JDK, which is not woven, so the call copies the jobs.
            Predicate<List<Job>> ready = Predicate.not(jobs -> jobs.get(0).progress == 0);
            FutureTask<Void> call = new FutureTask<>(() -> board.awaitAndFail(ready));
            Thread waiter = new Thread(call);
            waiter.start();
            try {
                while (waiter.isAlive() && waiter.getState() != Thread.State.WAITING) {
                    Thread.yield();
                }
                board.advance();
                assertThatThrownBy(call::get).hasRootCauseMessage("failed after the wait");
            } finally {
                waiter.interrupt();
            }
            assertThat(board.jobs.get(0).progress).isEqualTo(1);
        }
        try (World ignored = new World(disk)) {
            assertThat(new Board().jobs.get(0).progress).isEqualTo(1);
        }
    }
}
