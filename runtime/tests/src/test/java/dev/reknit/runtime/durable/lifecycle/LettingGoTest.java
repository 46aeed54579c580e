package dev.reknit.runtime.durable.lifecycle;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.reknit.Checkpointed;
import dev.reknit.Durability;
import dev.reknit.runtime.durable.Checkpoints;
import dev.reknit.runtime.durable.Stock;
import dev.reknit.runtime.durable.World;
import dev.reknit.runtime.durable.checkpoint.TriggersTest;
import dev.reknit.runtime.event.CheckpointEvent;
import dev.reknit.runtime.journal.ObjectLog;
import dev.reknit.runtime.scenario.Garbage;
import dev.reknit.runtime.store.FolderStore;
import dev.reknit.testkit.VirtualTime;
import dev.reknit.testkit.crash.SimulatedDisk;
import java.lang.ref.WeakReference;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The state of an object that is no longer used is saved, and a new instance can take its place. */
@Timeout(value = 5, unit = TimeUnit.MINUTES)
@Tag("integration")
class LettingGoTest {
    private static final int REQUESTS = Boolean.getBoolean("reknit.slow") ? 300 : 60;
    /** The seed of a crash that loses everything that was not fsynced. */
    private static final long NOTHING_UNSAFE_KEPT = 0;

    private final SimulatedDisk disk = new SimulatedDisk();

    /** The garbage of other tests could fill the heap so that no collection is requested. */
    @BeforeEach
    void emptyTheHeap() {
        System.gc();
    }

    /** Adds 1 by a journaled call and 1 by an unjournaled one, on an object that is unreferenced afterwards. */
    private static void serve(int request, boolean released) {
        Stock stock = new Stock("ann");
        assertThat(stock.total()).isEqualTo(2L * request);
        stock.add("nut", 1);
        stock.count(1);
        if (released) {
            Checkpoints.release(stock);
        }
    }

    @Test
    void releasedPerRequestObject_continuesFromItsPredecessor() {
        World world = new World(disk);
        for (int i = 0; i < REQUESTS; i++) {
            serve(i, true);
        }
        world.crash(disk, NOTHING_UNSAFE_KEPT);
        try (World after = new World(disk)) {
            assertThat(new Stock("ann").total()).isEqualTo(2L * REQUESTS);
        }
    }

    @Test
    void droppedPerRequestObject_continuesFromItsPredecessor() {
        try (World world = new World(disk)) {
            for (int i = 0; i < REQUESTS / 10; i++) {
                serve(i, false);
            }
        }
        try (World after = new World(disk)) {
            assertThat(new Stock("ann").total()).isEqualTo(REQUESTS / 5);
        }
    }

    @Test
    void releasedObject_rollsChangesBackAndRejectsJournaledCalls() {
        try (World world = new World(disk)) {
            Stock old = new Stock("ann");
            old.add("nut", 1);
            Checkpoints.release(old);
            Checkpoints.release(old);
            Stock now = new Stock("ann");
            assertThatThrownBy(() -> old.count(5))
                    .isInstanceOf(IllegalStateException.class)
                    .hasMessageContaining("stock \"ann\" was released; construct another object");
            assertThatThrownBy(() -> old.add("nut", 1)).hasMessageContaining("stock \"ann\" was released");
            assertThatThrownBy(() -> Checkpoints.checkpoint(old)).hasMessageContaining("was released");
            assertThat(old.total()).isEqualTo(1);
            now.count(2);
            assertThat(now.total()).isEqualTo(3);
        }
    }

    @Test
    void releaseInsideACall_isRejected() {
        try (World world = new World(disk)) {
            Stock stock = new Stock("ann");
            Stock.OUTSIDE.set(() -> {
                assertThatThrownBy(() -> Checkpoints.release(stock)).isInstanceOf(IllegalStateException.class);
                return false;
            });
            stock.take("nut", 1);
            assertThat(stock.add("nut", 3)).isEqualTo(2);
        } finally {
            Stock.OUTSIDE.remove();
        }
    }

    private static WeakReference<Stock> change() {
        Stock stock = new Stock("main");
        stock.count(42);
        return new WeakReference<>(stock);
    }

    /** The timeout ends before the store's periodic fsync, so the save itself must request one. */
    @Test
    @Timeout(50)
    void unreferencedChangedObject_isRetainedUntilSavedWithinSeconds() {
        VirtualTime time = VirtualTime.manual();
        FolderStore store = World.open(disk.open());
        World world = new World(store, time);
        WeakReference<Stock> stock = change();
        ObjectLog journal =
                DurableObject.of(Objects.requireNonNull(stock.get())).log();
        System.gc();
        assertThat(stock.refersTo(null)).as("held").isFalse();
        time.advance(Duration.ofSeconds(3));
        Garbage.awaitCollected(stock);
        // The object is released once the journal has its state; the fsync follows on another thread.
        store.awaitDurable(journal.last(), Durability.ASYNC);
        world.crash(disk, NOTHING_UNSAFE_KEPT);
        try (World after = new World(disk)) {
            assertThat(new Stock("main").total()).isEqualTo(42);
        }
    }

    private static WeakReference<Stock> journal(String key, boolean checkpointed) {
        Stock stock = new Stock(key);
        stock.add("nut", 1);
        if (checkpointed) {
            Checkpoints.checkpoint(stock);
        }
        stock.add("nut", 1);
        return new WeakReference<>(stock);
    }

    /** The record of its changes must not keep it reachable. */
    @Test
    void unreferencedJournaledObject_isCollected() {
        for (int process = 0; process < 2; process++) {
            try (World world = new World(disk)) {
                List<WeakReference<Stock>> stocks = List.of(journal("one", false), journal("two", true));
                stocks.forEach(Garbage::awaitCollected);
            }
        }
    }

    @Test
    void objectInUse_isNotSavedAsIdle() {
        VirtualTime time = VirtualTime.manual();
        try (World world = new World(World.open(disk.open()), time)) {
            Stock stock = new Stock("main");
            for (int i = 0; i < 60; i++) {
                stock.count(1);
                time.advance(Duration.ofSeconds(1));
            }
            assertThat(world.events(CheckpointEvent.Written.class)).isEmpty();
            Stock journaled = new Stock("journaled");
            journaled.add("nut", 1);
            time.advance(Duration.ofHours(1));
            assertThat(journaled.total()).isEqualTo(1);
        }
    }

    @Test
    void keys_listAllSavedObjects() {
        World world = new World(disk);
        new Stock("journaled").add("nut", 1);
        Stock counted = new Stock("counted");
        counted.count(1);
        Checkpoints.checkpoint(counted);
        Stock unused = new Stock("empty");
        assertThat(Checkpoints.keys(Stock.class)).containsExactly("counted", "journaled");
        world.crash(disk, NOTHING_UNSAFE_KEPT);
        try (World after = new World(disk)) {
            assertThat(Checkpoints.keys(Stock.class)).containsExactly("counted", "journaled");
            assertThat(Checkpoints.keys(Moved.First.class)).isEmpty();
            assertThatThrownBy(() -> Checkpoints.keys(String.class))
                    .isInstanceOf(IllegalArgumentException.class)
                    .hasMessageContaining("java.lang.String is not durable");
            assertThatThrownBy(() -> Checkpoints.keys(Rack.class)).hasMessageContaining("has no @Key");
        }
    }

    @Checkpointed(name = "app.Rack")
    static final class Rack extends TriggersTest.Counter {}
}
