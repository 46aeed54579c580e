package dev.reknit.runtime.durable.lifecycle;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.reknit.Checkpointed;
import dev.reknit.Durability;
import dev.reknit.FormerNames;
import dev.reknit.Journaled;
import dev.reknit.StateRecoveryException;
import dev.reknit.runtime.Environment;
import dev.reknit.runtime.durable.Checkpoints;
import dev.reknit.runtime.durable.PassedOn;
import dev.reknit.runtime.durable.Shelf;
import dev.reknit.runtime.durable.Stock;
import dev.reknit.runtime.durable.World;
import dev.reknit.runtime.journal.records.RecordType;
import dev.reknit.runtime.store.FolderStore;
import dev.reknit.runtime.store.RecordWriter;
import dev.reknit.runtime.store.Store;
import dev.reknit.runtime.store.Stores;
import dev.reknit.runtime.time.SystemTime;
import dev.reknit.testkit.crash.SimulatedDisk;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Regression tests for stores, threads and shutdown. Each comment on a test describes the defect that it guards
 * against.
 */
@Timeout(value = 5, unit = TimeUnit.MINUTES)
@Tag("integration")
class StoresAndEndsTest {
    /** The seed of a crash that loses everything that was not fsynced. */
    private static final long NOTHING_UNSAFE_KEPT = 0;

    private final SimulatedDisk disk = new SimulatedDisk();

    /** A store that runs a task after a record is appended, and before the append returns. */
    private static final class Slow extends PassedOn {
        /** Selects the record type. The task runs only for the first such record. */
        private final Predicate<Integer> which;

        private final Runnable meanwhile;
        private boolean done;

        Slow(Store store, Predicate<Integer> which, Runnable meanwhile) {
            super(store);
            this.which = which;
            this.meanwhile = meanwhile;
        }

        @Override
        public long append(int type, RecordWriter data, Durability durability) {
            long position = store.append(type, data, durability);
            if (!done && which.test(type)) {
                done = true;
                CompletableFuture.runAsync(meanwhile, task -> new Thread(task).start())
                        .join();
            }
            return position;
        }
    }

    /**
     * Defect: a checkpoint of another object prunes a record that is appended but not yet indexed. The object's
     * declaration and all its acknowledged calls are silently lost.
     */
    @Test
    void declarationThatIsNotIndexedYet_isNotPruned() {
        Environment environment = new Environment(SystemTime.INSTANCE, SystemTime.INSTANCE, null);
        FolderStore store = World.open(disk.open());
        CompletableFuture<Shelf> busy = new CompletableFuture<>();
        boolean[] armed = {false};
        Runnable rollOver = () -> {
            try (Environment.Binding there = environment.bind()) {
                Shelf shelf = busy.join();
                for (int i = 0; i < 200; i++) {
                    shelf.put("a", "b" + i);
                }
                Checkpoints.checkpoint(shelf);
            }
        };
        try (Environment.Binding here = environment.bind()) {
            Stores.of(environment)
                    .bind("default", new Slow(store, type -> armed[0] && type == RecordType.DECLARATION, rollOver));
            Shelf one = new Shelf("one");
            one.put("a", "b");
            Checkpoints.checkpoint(one);
            busy.complete(one);
            Shelf two = new Shelf("two");
            armed[0] = true;
            two.put("c", "d");
        }
        disk.crash(NOTHING_UNSAFE_KEPT);
        try (World after = new World(disk)) {
            assertThat(new Shelf("two").things()).hasToString("{\"c\"=\"d\"}".replace("\"", ""));
        }
    }

    /**
     * Defect: an object whose only checkpoint has a damaged header is recovered empty, and the damage goes undetected.
     */
    @Test
    void objectWhoseCheckpointHasADamagedHeader_isRejected() {
        World before = new World(disk);
        Shelf shelf = new Shelf("s");
        shelf.within(() -> shelf.things().put("a", "b"));
        Checkpoints.checkpoint(shelf);
        before.crash(disk, NOTHING_UNSAFE_KEPT);
        for (Map.Entry<String, byte[]> each : disk.files().entrySet()) {
            if (each.getKey().endsWith(".snapshot")) {
                byte[] bytes = each.getValue().clone();
                bytes[20] ^= 1;
                disk.put(each.getKey(), bytes);
            }
        }
        try (World after = new World(disk)) {
            assertThatThrownBy(() -> new Shelf("s")).isInstanceOf(StateRecoveryException.class);
        }
    }

    /**
     * Defect: a run whose first record was pruned is unknown, so its crash is missing from the failure rate that AUTO
     * uses.
     */
    @Test
    void crashOfARunWhoseBeginningWasPruned_isCounted() {
        World before = new World(disk);
        Shelf shelf = new Shelf("s");
        for (int i = 0; i < 200; i++) {
            shelf.put("a", "b" + i);
        }
        Checkpoints.checkpoint(shelf);
        before.crash(disk, NOTHING_UNSAFE_KEPT);
        try (World after = new World(disk)) {
            DurableObject durable = java.util.Objects.requireNonNull(DurableObject.of(new Shelf("s")));
            assertThat(durable.store().context().failureHistory().failures()).isEqualTo(1);
        }
    }

    /** The old version. */
    enum Then {
        RED,
        GREEN
    }

    /** The new version. */
    @FormerNames("dev.reknit.runtime.durable.lifecycle.StoresAndEndsTest$Then")
    enum Now {
        GREEN,
        RED
    }

    @Checkpointed(name = "shelf", keep = 1)
    static final class OldShelf extends Shelf {
        OldShelf(String name) {
            super(name);
        }

        @Journaled
        void paint(Then color, String value) {
            things().put(color, value);
        }
    }

    @Checkpointed(name = "shelf", keep = 1)
    @FormerNames("dev.reknit.runtime.durable.lifecycle.StoresAndEndsTest$OldShelf")
    static final class NewShelf extends Shelf {
        NewShelf(String name) {
            super(name);
        }

        @Journaled
        void paint(Now color, String value) {
            things().put(color, value);
        }
    }

    /**
     * Defect: increments extend a checkpoint with different class descriptors. Equal keys then have different bytes,
     * and a removed entry reappears in a merge.
     */
    @Test
    void keyOfAChangedEnum_staysRemovedAfterAMerge() {
        World before = new World(disk);
        OldShelf old = new OldShelf("s");
        old.paint(Then.RED, "red");
        old.paint(Then.GREEN, "green");
        Checkpoints.checkpoint(old);
        before.crash(disk, NOTHING_UNSAFE_KEPT);
        World later = new World(disk);
        NewShelf now = new NewShelf("s");
        assertThat(now.things()).hasSize(2);
        now.remove(Now.RED);
        Checkpoints.checkpoint(now);
        for (int i = 0; i < 5; i++) {
            now.paint(Now.GREEN, "g" + i);
            Checkpoints.checkpoint(now);
        }
        assertThat(now.things()).hasSize(1);
        later.crash(disk, NOTHING_UNSAFE_KEPT);
        try (World after = new World(disk)) {
            assertThat(new NewShelf("s").things()).doesNotContainKey(Now.RED).hasSize(1);
        }
    }

    /**
     * Defect: a call that is running at shutdown, such as one that has called {@code System.exit}, blocks the shutdown
     * forever.
     */
    @Test
    void close_doesNotWaitForeverForACallThatWaitsForIt() throws Exception {
        World world = new World(disk);
        Shelf shelf = new Shelf("s");
        shelf.put("a", "b");
        CountDownLatch closed = new CountDownLatch(1);
        boolean[] inTime = {true};
        shelf.within(() -> {
            Thread exit = new Thread(() -> {
                Stores.of(world.environment()).close();
                closed.countDown();
            });
            exit.setDaemon(true);
            exit.start();
            try {
                inTime[0] = closed.await(20, TimeUnit.SECONDS);
            } catch (InterruptedException e) {
                throw new AssertionError(e);
            }
        });
        closed.await();
        world.vanish();
        assertThat(inTime[0]).isTrue();
    }

    /**
     * Defect: calls are rejected during shutdown. The JVM runs all hooks concurrently, and a server's hook lets
     * requests finish.
     */
    @Test
    void callsDuringShutdown_areStillDurable() {
        World world = new World(disk);
        Stock stock = new Stock("main");
        stock.hurry("nut", 1);
        stock.count(10);
        Stores.of(world.environment()).end();
        stock.add("nut", 100);
        world.crash(disk, NOTHING_UNSAFE_KEPT);
        try (World after = new World(disk)) {
            assertThat(new Stock("main").total()).isEqualTo(111);
        }
    }

    /** Defect: changes after the last checkpoint of a shutdown are lost. */
    @Test
    void changesDuringShutdown_areSavedImmediately() {
        World world = new World(disk);
        Stock stock = new Stock("main");
        Stock other = new Stock("other");
        Stores.of(world.environment()).end();
        stock.count(10);
        Checkpoints.checkpoint(other); // The same thread writes it, later.
        world.crash(disk, NOTHING_UNSAFE_KEPT);
        try (World after = new World(disk)) {
            assertThat(new Stock("main").total()).isEqualTo(10);
        }
    }

    /** Defect: a checkpoint request after the stores are closed fails with the executor's exception. */
    @Test
    void checkpointAfterClose_failsBecauseTheStoreIsClosed() {
        World world = new World(disk);
        Shelf shelf = new Shelf("s");
        Stores.of(world.environment()).close();
        assertThatThrownBy(() -> Checkpoints.checkpoint(shelf))
                .isInstanceOf(IllegalStateException.class)
                .hasMessageContaining("its store was closed");
        world.vanish();
    }
}
