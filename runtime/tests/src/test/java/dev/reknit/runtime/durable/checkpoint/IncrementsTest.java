package dev.reknit.runtime.durable.checkpoint;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.reknit.runtime.Environment;
import dev.reknit.runtime.durable.Box;
import dev.reknit.runtime.durable.Checkpoints;
import dev.reknit.runtime.durable.Shelf;
import dev.reknit.runtime.durable.World;
import dev.reknit.runtime.event.CheckpointEvent;
import dev.reknit.runtime.store.FolderStore;
import dev.reknit.runtime.store.FolderStoreSettings;
import dev.reknit.testkit.crash.SimulatedDisk;
import java.math.BigDecimal;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;

/** Rare courses of events that were wrong once; each test says what was. */
@Timeout(value = 5, unit = TimeUnit.MINUTES)
class IncrementsTest {
    private static final long NOTHING_UNSAFE_KEPT = 0;

    private final SimulatedDisk disk = new SimulatedDisk();

    /** So much that an increment is small beside it, and not merged with it at once. */
    private static void fill(Shelf shelf) {
        for (int i = 0; i < 100; i++) {
            shelf.put("filler " + i, "something that is quite long, so that the full checkpoint is long, too");
        }
    }

    /**
     * Merging leaves out an object that nothing leads to any more, but the table of live objects still has its number: when the object comes back, increments
     * refer to what is not there, and the object can never be recovered again.
     */
    @Test
    void objectThatLeftBeforeAMergeAndCameBack_isRecovered() {
        World before = new World(disk);
        Shelf shelf = new Shelf("s");
        Box box = new Box(1);
        shelf.putBox("a", box);
        Checkpoints.checkpoint(shelf);
        shelf.remove("a");
        for (int i = 0; i < 5; i++) {
            shelf.put("b", "c" + i);
            Checkpoints.checkpoint(shelf);
        }
        shelf.putBox("a", box);
        Checkpoints.checkpoint(shelf);
        String then = shelf.toString();
        before.crash(disk, NOTHING_UNSAFE_KEPT);
        try (World after = new World(disk)) {
            assertThat(new Shelf("s")).hasToString(then);
        }
    }

    /**
     * The argument of an acknowledged call is lost by the checkpoint after it if the object is known there: the increment has a reference to what the object was.
     */
    @Test
    void argumentThatAnEarlierCheckpointKnows_isSavedAsItWasGiven() {
        World before = new World(disk);
        Shelf shelf = new Shelf("s");
        fill(shelf);
        shelf.putBox("a", new Box(1));
        Checkpoints.checkpoint(shelf);
        Box mine = (Box) Objects.requireNonNull(shelf.remove("a"));
        mine.count(2);
        shelf.putBox("b", mine);
        Checkpoints.checkpoint(shelf);
        before.crash(disk, NOTHING_UNSAFE_KEPT);
        try (World after = new World(disk)) {
            assertThat(new Shelf("s").things().get("b")).hasToString("box 2");
        }
    }

    /**
     * What a call on another object takes back after a checkpoint of this one is in no increment: a call that did not happen is there.
     */
    @Test
    void callThatAnOuterCallOnAnotherObjectTakesBack_isNotThereAfterTheNextCheckpoint() {
        World before = new World(disk);
        Shelf shelf = new Shelf("s");
        Shelf other = new Shelf("other");
        fill(shelf);
        Checkpoints.checkpoint(shelf);
        assertThatThrownBy(() -> other.within(() -> {
                    shelf.put("never", "there");
                    Checkpoints.request(shelf).join();
                    throw new IllegalStateException("rolled back");
                }))
                .hasMessage("rolled back");
        shelf.put("a", "b");
        assertThat(shelf.things()).doesNotContainKey("never");
        Checkpoints.checkpoint(shelf);
        before.crash(disk, NOTHING_UNSAFE_KEPT);
        try (World after = new World(disk)) {
            assertThat(new Shelf("s").things().get("never")).isNull();
        }
    }

    /**
     * Merging goes by the bytes of keys, and those of keys that are equal to their map can differ (BigDecimal by its order, records with an {@code equals} of
     * their own): what was removed is there again.
     */
    @Test
    void keyThatWasRemovedByAnEqualOneWithOtherBytes_staysRemovedWhenMerged() {
        World before = new World(disk);
        Shelf shelf = new Shelf("s", new TreeMap<>());
        shelf.put(new BigDecimal("1.0"), "level");
        shelf.put(new BigDecimal("7"), "other");
        Checkpoints.checkpoint(shelf);
        shelf.remove(new BigDecimal("1.00"));
        shelf.put(new BigDecimal("1.00"), "another");
        Checkpoints.checkpoint(shelf);
        shelf.remove(new BigDecimal("1"));
        Checkpoints.checkpoint(shelf);
        String then = shelf.toString();
        before.crash(disk, NOTHING_UNSAFE_KEPT);
        try (World after = new World(disk)) {
            assertThat(new Shelf("s", new TreeMap<>())).hasToString(then);
        }
    }

    /** A clone has the lock of the original, and by it its journal: what is called on the clone is done to the original when it is recovered. */
    @Test
    void callOnAClone_isNotJournaledForTheOriginal() {
        try (World world = new World(disk)) {
            Shelf shelf = new Shelf("s");
            shelf.put("a", "b");
            long position = Checkpoints.status(shelf).position();
            shelf.copy().put("c", "d");
            assertThat(Checkpoints.status(shelf).position()).isEqualTo(position);
            assertThat(world.environment()).isNotNull();
        }
    }

    private static void apart(World world, Runnable task) {
        CompletableFuture.runAsync(
                        () -> {
                            try (Environment.Binding there = world.environment().bind()) {
                                task.run();
                            }
                        },
                        each -> new Thread(each).start())
                .join();
    }

    /**
     * A call that an outer call on another object takes back after somebody else called the object: the hash of the other call's entry has that of the one
     * that did not happen, and the object can never be recovered again.
     */
    @Test
    void callBesideOneThatIsTakenBackLater_canBeRunAgain() {
        World before = new World(disk);
        Shelf shelf = new Shelf("s");
        Shelf other = new Shelf("other");
        assertThatThrownBy(() -> other.within(() -> {
                    shelf.put("never", "there");
                    apart(before, () -> shelf.put("a", "b"));
                    throw new IllegalStateException("rolled back");
                }))
                .hasMessage("rolled back");
        other.put("all before", "is safe");
        String then = shelf.toString();
        before.crash(disk, NOTHING_UNSAFE_KEPT);
        try (World after = new World(disk)) {
            assertThat(new Shelf("s")).hasToString(then);
        }
    }

    /**
     * Checkpoints that are written within a call on another object which then fails are no good, but the ones before are deleted for them, and the log is
     * pruned: the object can never be recovered again.
     */
    @Test
    void checkpointWithinACallOnAnotherObjectThatFails_leavesWhatRecoveryNeeds() {
        World before = new World(disk);
        Shelf shelf = new Shelf("s");
        Shelf other = new Shelf("other");
        fill(shelf);
        Checkpoints.checkpoint(shelf);
        Checkpoints.checkpoint(other);
        assertThatThrownBy(() -> other.within(() -> {
                    for (int i = 0; i < 300; i++) {
                        shelf.put("never " + i, "there");
                    }
                    Checkpoints.request(shelf).join();
                    throw new IllegalStateException("rolled back");
                }))
                .hasMessage("rolled back");
        shelf.put("a", "b");
        assertThat(shelf.things()).hasSize(101);
        before.crash(disk, NOTHING_UNSAFE_KEPT);
        try (World after = new World(disk)) {
            assertThat(new Shelf("s").things()).hasSize(101);
        }
    }

    /** When a checkpointed call has thrown, the marks of the journaled calls that were taken back with it are not safe yet: after a crash they have happened. */
    @Test
    void callsThatAnOuterCallTookBack_areNotThereAfterACrash() {
        World before = new World(disk);
        Shelf shelf = new Shelf("s");
        assertThatThrownBy(() -> shelf.within(() -> {
                    shelf.put("never", "there");
                    throw new IllegalStateException("rolled back");
                }))
                .hasMessage("rolled back");
        before.crash(disk, NOTHING_UNSAFE_KEPT);
        try (World after = new World(disk)) {
            assertThat(new Shelf("s").things()).isEmpty();
        }
    }

    /** The changed keys of one map are one record, however long: beyond 64 MiB no checkpoint can be written any more. */
    @Test
    @EnabledIfSystemProperty(named = "reknit.slow", matches = "true")
    void manyChangedKeysWithLongValues_canBeSaved(@TempDir Path folder) {
        try (World ignored = new World(FolderStore.open(folder, FolderStoreSettings.DEFAULTS))) {
            Shelf shelf = new Shelf("s");
            shelf.within(() -> fillLong(shelf, "a"));
            Checkpoints.checkpoint(shelf);
            shelf.within(() -> fillLong(shelf, "b"));
            Checkpoints.checkpoint(shelf);
        }
    }

    private static void fillLong(Shelf shelf, String with) {
        for (int i = 0; i < 70; i++) {
            shelf.things().put(i, with.repeat(1 << 20));
        }
    }

    /** A map is handed out and filled by another thread, and a checkpoint reads it in the same moment: it fails, or misses what was put meanwhile. */
    @Test
    void whatAnotherThreadPutsWhileCheckpointsAreTaken_isThereAtTheEnd() {
        Map<Object, Object> then;
        try (World world = new World(disk)) {
            Shelf shelf = new Shelf("s");
            fill(shelf);
            Thread other = new Thread(() -> {
                for (int i = 0; i < 50_000; i++) {
                    shelf.things().put("other " + i, i);
                }
            });
            other.start();
            while (other.isAlive()) {
                Checkpoints.request(shelf).handle((done, busy) -> null).join();
            }
            then = new HashMap<>(shelf.things());
            assertThat(world.environment()).isNotNull();
        }
        try (World after = new World(disk)) {
            Map<Object, Object> now = new Shelf("s").things();
            then.keySet().removeIf(key -> then.get(key).equals(now.get(key)));
            assertThat(then).as("lost").isEmpty();
            assertThat(now).hasSize(50_100);
        }
    }

    /** Changes outside of calls, single entries and objects, are in the log before the next journaled call, whatever checkpoints were written between. */
    @Test
    void whatWasChangedOutsideOfCalls_isThereAfterACrash_ifAJournaledCallCameAfterIt() {
        World before = new World(disk);
        Shelf shelf = new Shelf("s");
        fill(shelf);
        for (int i = 0; i < 40; i++) {
            Box box = new Box(i);
            shelf.putBox("box " + i, box);
            box.count(100 + i);
            shelf.things().put("outside " + i % 7, i);
            if (i % 10 == 5) {
                Checkpoints.checkpoint(shelf);
            }
            boolean unused = shelf.things().remove("filler " + i) != null;
        }
        shelf.put("last", "call");
        String then = shelf.toString();
        before.crash(disk, NOTHING_UNSAFE_KEPT);
        try (World after = new World(disk)) {
            assertThat(new Shelf("s")).hasToString(then);
        }
    }

    @Test
    void checkpointOfOneChange_afterARestart_hasThatChangeAlone() {
        try (World before = new World(disk)) {
            Shelf shelf = new Shelf("s");
            fill(shelf);
            Checkpoints.checkpoint(shelf);
        }
        try (World after = new World(disk)) {
            Shelf shelf = new Shelf("s");
            shelf.within(() -> shelf.things().put("one", "more"));
            Checkpoints.checkpoint(shelf);
            assertThat(after.events(CheckpointEvent.Written.class))
                    .extracting(CheckpointEvent.Written::full)
                    .containsExactly(false);
        }
    }
}
