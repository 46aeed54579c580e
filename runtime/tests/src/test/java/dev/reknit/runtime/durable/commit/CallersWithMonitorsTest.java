package dev.reknit.runtime.durable.commit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.reknit.CheckpointDeadlockException;
import dev.reknit.Checkpointed;
import dev.reknit.Journaled;
import dev.reknit.runtime.durable.Checkpoints;
import dev.reknit.runtime.durable.Stock;
import dev.reknit.runtime.durable.World;
import dev.reknit.testkit.crash.SimulatedDisk;
import java.util.concurrent.FutureTask;
import java.util.concurrent.Semaphore;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * A thread that waits for the store while it holds a monitor that an unfinished call needs gets an exception, and
 * nothing is lost.
 */
@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class CallersWithMonitorsTest {
    private final SimulatedDisk disk = new SimulatedDisk();

    @Checkpointed
    static final class Seats {
        private final transient Semaphore entered = new Semaphore(0);
        private int taken;

        @Journaled
        void take() {
            entered.release();
            synchronized (this) {
                taken++;
            }
        }
    }

    /** The operations that wait for the store. */
    enum Wish {
        CHECKPOINT(Checkpoints::checkpoint),
        CHECKPOINT_ALL(seats -> Checkpoints.checkpointAll()),
        BEHIND_ANOTHER(seats -> {
            var unused = Checkpoints.request(seats);
            Checkpoints.checkpoint(new Stock("other"));
        }),
        RELEASE(Checkpoints::release),
        DELETE(seats -> Checkpoints.delete(Seats.class));

        final Consumer<Seats> ask;

        Wish(Consumer<Seats> ask) {
            this.ask = ask;
        }
    }

    @ParameterizedTest
    @EnumSource(names = "BEHIND_ANOTHER", mode = EnumSource.Mode.EXCLUDE)
    @Tag("integration")
    void monitorNeededByACall_isADeadlock_andTheObjectStaysUsable(Wish wish) throws Exception {
        try (World world = new World(disk)) {
            Seats seats = new Seats();
            seats.take();
            FutureTask<Void> call = new FutureTask<>(seats::take, null);
            Thread caller = new Thread(call, "buyer");
            synchronized (seats) {
                caller.start();
                seats.entered.acquire(2);
                assertThatThrownBy(() -> wish.ask.accept(seats))
                        .isInstanceOf(CheckpointDeadlockException.class)
                        .hasMessageContaining("thread buyer, which waits for " + Seats.class.getName())
                        .hasMessageContaining("after you have released that lock");
            }
            call.get();
            seats.take();
            assertThatThrownBy(Seats::new).isInstanceOf(IllegalStateException.class);
        }
        try (World world = new World(disk)) {
            assertThat(new Seats().taken).isEqualTo(3);
        }
    }

    @Test
    void monitorNeededByACall_delaysNoCheckpointOfAnotherObject() throws Exception {
        try (World world = new World(disk)) {
            Seats seats = new Seats();
            FutureTask<Void> call = new FutureTask<>(seats::take, null);
            synchronized (seats) {
                new Thread(call, "buyer").start();
                seats.entered.acquire();
                Wish.BEHIND_ANOTHER.ask.accept(seats);
                assertThat(call).isNotDone();
            }
            call.get();
            assertThat(seats.taken).isEqualTo(1);
        }
    }

    @ParameterizedTest
    @EnumSource
    void monitorThatNobodyNeeds_isHarmless(Wish wish) {
        try (World world = new World(disk)) {
            Seats seats = new Seats();
            seats.take();
            synchronized (seats) {
                wish.ask.accept(seats);
            }
        }
        try (World world = new World(disk)) {
            assertThat(new Seats().taken).isEqualTo(wish == Wish.DELETE ? 0 : 1);
        }
    }
}
