package dev.reknit.runtime.durable.commit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.reknit.CheckpointDeadlockException;
import dev.reknit.LockTimeoutException;
import dev.reknit.runtime.durable.Checkpoints;
import dev.reknit.runtime.durable.Depot;
import dev.reknit.runtime.durable.Stock;
import dev.reknit.runtime.durable.World;
import dev.reknit.runtime.event.RecoveryEvent;
import dev.reknit.testkit.crash.SimulatedDisk;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The effects of atomic methods, in memory and after a crash. */
@Timeout(value = 2, unit = TimeUnit.MINUTES)
class AtomicUnitTest {
    /** The seed of a crash that loses all data that was not fsynced. */
    private static final long NOTHING_UNSAFE_KEPT = 0;

    private final SimulatedDisk disk = new SimulatedDisk();

    private static CompletableFuture<Void> onAnotherThread(Runnable task) {
        return CompletableFuture.runAsync(task, each -> new Thread(each).start());
    }

    static void await(CountDownLatch latch) {
        try {
            assertThat(latch.await(1, TimeUnit.MINUTES)).isTrue();
        } catch (InterruptedException e) {
            throw new AssertionError(e);
        }
    }

    @Test
    void transaction_survivesACrashWithEarlierAndLaterCalls() {
        World before = new World(disk);
        Stock one = new Stock("one");
        Stock other = new Stock("other");
        one.add("nut", 5);
        Depot.move(one, other, "nut", 2);
        one.add("bolt", 1);
        Depot.move(one, other, "nut", 1);
        other.count(100);
        Depot.move(other, one, "nut", 1);
        String oneThen = one.toString();
        String otherThen = other.toString();
        assertThat(one.goods()).containsEntry("nut", 3L);
        before.crash(disk, NOTHING_UNSAFE_KEPT);
        World between = new World(disk);
        assertThat(new Stock("one")).hasToString(oneThen);
        Stock again = new Stock("other");
        assertThat(again).hasToString(otherThen);
        again.add("nut", 1);
        otherThen = again.toString();
        between.crash(disk, NOTHING_UNSAFE_KEPT);
        try (World after = new World(disk)) {
            assertThat(new Stock("one")).hasToString(oneThen);
            assertThat(new Stock("other")).hasToString(otherThen);
            assertThat(after.events(RecoveryEvent.Diverged.class)).isEmpty();
        }
    }

    @Test
    void failedTransaction_changesNothing() {
        World before = new World(disk);
        Stock one = new Stock("one");
        Stock other = new Stock("other");
        one.add("nut", 5);
        other.add("nut", 1);
        String oneThen = one.toString();
        String otherThen = other.toString();
        assertThatThrownBy(() -> Depot.move(one, other, "nut", 6)).hasMessage("there are not so many");
        assertThat(one).hasToString(oneThen);
        assertThat(other).hasToString(otherThen);
        other.add("bolt", 1);
        otherThen = other.toString();
        before.crash(disk, NOTHING_UNSAFE_KEPT);
        try (World after = new World(disk)) {
            assertThat(new Stock("one")).hasToString(oneThen);
            assertThat(new Stock("other")).hasToString(otherThen);
            assertThat(after.events(RecoveryEvent.Diverged.class)).isEmpty();
        }
    }

    @Test
    void nestedTransaction_joinsTheOuterOne() {
        World before = new World(disk);
        Stock one = new Stock("one");
        Stock other = new Stock("other");
        one.add("nut", 5);
        String oneThen = one.toString();
        assertThatThrownBy(() -> Depot.run(() -> {
                    Depot.move(one, other, "nut", 2);
                    throw new IllegalStateException("later");
                }))
                .hasMessage("later");
        assertThat(one).hasToString(oneThen);
        assertThat(other.goods()).isEmpty();
        Depot.run(() -> {
            other.count(10);
            assertThatThrownBy(() -> Depot.move(one, other, "nut", 6)).hasMessage("there are not so many");
        });
        assertThat(one).hasToString(oneThen);
        before.crash(disk, NOTHING_UNSAFE_KEPT);
        try (World after = new World(disk)) {
            assertThat(new Stock("one")).hasToString(oneThen);
            assertThat(new Stock("other")).hasToString("other {} 10 null 0");
        }
    }

    @Test
    void checkpointFile_containsOnlyCompleteTransactions() {
        World before = new World(disk);
        Stock one = new Stock("one");
        Stock other = new Stock("other");
        one.add("nut", 5);
        Checkpoints.checkpoint(one);
        CompletableFuture<?>[] requested = new CompletableFuture<?>[1];
        Depot.run(() -> {
            one.take("nut", 1);
            requested[0] = Checkpoints.request(one);
            other.add("nut", 1);
        });
        requested[0].join();
        Depot.move(one, other, "nut", 1);
        Checkpoints.checkpoint(other);
        Depot.move(one, other, "nut", 1);
        String oneThen = one.toString();
        String otherThen = other.toString();
        before.crash(disk, NOTHING_UNSAFE_KEPT);
        try (World after = new World(disk)) {
            assertThat(new Stock("one")).hasToString(oneThen);
            assertThat(new Stock("other")).hasToString(otherThen);
        }
    }

    @Test
    void objectsOfATransaction_stayLockedUntilItEnds() {
        try (World world = new World(disk)) {
            Stock one = new Stock("one");
            Stock other = new Stock("other");
            CountDownLatch begun = new CountDownLatch(1);
            CountDownLatch goOn = new CountDownLatch(1);
            CompletableFuture<Void> unit = onAnotherThread(() -> {
                try (var here = world.environment().bind()) {
                    Depot.runLong(() -> {
                        one.add("nut", 1);
                        begun.countDown();
                        await(goOn);
                        other.add("nut", 1);
                    });
                }
            });
            await(begun);
            CompletableFuture<Void> behind = onAnotherThread(() -> {
                try (var here = world.environment().bind()) {
                    one.add("bolt", 1);
                    assertThat(other.goods()).containsEntry("nut", 1L);
                }
            });
            assertThatThrownBy(() -> Depot.run(() -> one.add("bolt", 1)))
                    .isInstanceOf(LockTimeoutException.class)
                    .hasMessageContaining("Stock.add(String,long) has waited 3")
                    .hasMessageContaining("lockTimeout");
            goOn.countDown();
            unit.join();
            behind.join();
            assertThat(one.goods()).containsEntry("bolt", 1L);
        }
    }

    private enum Need {
        CALL,
        CHECKPOINT,
        RELEASE;

        /** Another thread's operation on the object. */
        CompletableFuture<?> of(Stock stock, World world) {
            return this == CHECKPOINT
                    ? Checkpoints.request(stock)
                    : onAnotherThread(() -> {
                        try (var here = world.environment().bind()) {
                            if (this == CALL) {
                                stock.add("bolt", 1);
                            } else {
                                Checkpoints.release(stock);
                            }
                        }
                    });
        }
    }

    /** Like an atomic method that delegates its work to other threads. */
    @ParameterizedTest
    @EnumSource
    void transactionWaitsForAThreadThatNeedsItsObject_bothFail(Need need) {
        try (World world = new World(disk)) {
            Stock one = new Stock("one");
            assertThatThrownBy(() -> Depot.run(() -> {
                        one.add("nut", 1);
                        Object unused = need.of(one, world).join();
                    }))
                    .hasCauseInstanceOf(LockTimeoutException.class)
                    .hasMessageContaining("raise its ");
            assertThat(one.goods()).isEmpty();
            one.add("bolt", 1);
            Checkpoints.checkpoint(one);
        }
    }

    @Test
    void deadlockedTransactions_oneFailsWithoutChanges() {
        try (World world = new World(disk)) {
            Stock one = new Stock("one");
            Stock other = new Stock("other");
            CountDownLatch both = new CountDownLatch(2);
            CompletableFuture<Void> opposite = onAnotherThread(() -> {
                try (var here = world.environment().bind()) {
                    inTurn(other, one, both);
                }
            });
            int failed = 0;
            try {
                inTurn(one, other, both);
            } catch (CheckpointDeadlockException expected) {
                failed++;
            }
            try {
                opposite.join();
            } catch (CompletionException expected) {
                assertThat(expected).hasCauseInstanceOf(CheckpointDeadlockException.class);
                failed++;
            }
            assertThat(failed).isEqualTo(1);
            assertThat(one.total()).isEqualTo(1);
            assertThat(other.total()).isEqualTo(1);
        }
    }

    private static void inTurn(Stock first, Stock second, CountDownLatch both) {
        Depot.run(() -> {
            first.add("nut", 1);
            both.countDown();
            await(both);
            second.add("nut", 1);
        });
    }

    @Test
    void transactionInsideACheckpointedCall_isRejected() {
        try (World world = new World(disk)) {
            Stock one = new Stock("one");
            Stock other = new Stock("other");
            Stock.ADDED.set(() -> Depot.move(one, other, "nut", 1));
            try {
                assertThatThrownBy(() -> one.add("nut", 5))
                        .isInstanceOf(IllegalStateException.class)
                        .hasMessageStartingWith("Depot.move(Stock,Stock,String,long) is @Atomic and called by"
                                + " Stock.add(String,long), which is not");
            } finally {
                Stock.ADDED.remove();
            }
            assertThat(one.goods()).isEmpty();
        }
    }

    @Test
    void objectConstructedByAFailedTransaction_isConstructedByTheNextAttempt() {
        World before = new World(disk);
        assertThatThrownBy(() -> Depot.run(() -> {
                    new Stock("new").add("nut", 1);
                    throw new IllegalStateException("first attempt");
                }))
                .hasMessage("first attempt");
        Depot.run(() -> new Stock("new").add("nut", 2));
        before.crash(disk, NOTHING_UNSAFE_KEPT);
        try (World after = new World(disk)) {
            assertThat(new Stock("new").goods()).containsEntry("nut", 2L);
        }
    }

    @Test
    void releasedObject_doesNotParticipate() {
        try (World world = new World(disk)) {
            Stock one = new Stock("one");
            Stock other = new Stock("other");
            one.add("nut", 5);
            Checkpoints.release(other);
            assertThatThrownBy(() -> Depot.move(one, other, "nut", 1)).hasMessageContaining("was released");
            assertThat(one.goods()).containsEntry("nut", 5L);
        }
    }
}
