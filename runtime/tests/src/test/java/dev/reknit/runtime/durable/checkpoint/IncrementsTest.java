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

/** Regression tests for incremental checkpoints. A comment on a test describes the defect that it guards against. */
@Timeout(value = 5, unit = TimeUnit.MINUTES)
class IncrementsTest {
    /** The seed of a crash that loses all data that was not fsynced. */
    private static final long NOTHING_UNSAFE_KEPT = 0;

    private final SimulatedDisk disk = new SimulatedDisk();

    /** Large enough that an increment is comparatively small, and is not merged immediately. */
    private static void fill(Shelf shelf) {
        for (int i = 0; i < 100; i++) {
            shelf.put("filler " + i, "something that is quite long, so that the full checkpoint is long, too");
        }
    }

    /**
     * Defect: a merge drops an unreachable object, but the table of live objects keeps its number. When the object is
     * added again, increments refer to missing data, and recovery fails permanently.
     */
    @Test
    void objectRemovedBeforeAMergeAndAddedAgain_isRecovered() {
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
     * Defect: if an earlier checkpoint contains the argument of an acknowledged call, the next increment refers to the
     * argument's old state and loses the new one.
     */
    @Test
    void argumentInAnEarlierCheckpoint_isSavedAsItWasPassed() {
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
     * Defect: no increment records a rollback that a call on another object makes after a checkpoint of this one, so
     * the rolled-back call is recovered.
     */
    @Test
    void callRolledBackByAnOuterCallOnAnotherObject_isAbsentAfterTheNextCheckpoint() {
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
     * Defect: a merge compares keys by their bytes, which can differ for keys that the map considers equal (BigDecimal
     * in a sorted map, records with a custom {@code equals}). The removed entry then reappears.
     */
    @Test
    void keyRemovedByAnEqualKeyWithOtherBytes_staysRemovedAfterAMerge() {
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

    /**
     * Defect: a clone shares the lock, and thus the journal, of the original, so recovery applies its calls to the
     * original.
     */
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
     * Defect: an outer call on another object rolls a call back after a second caller has used the object. The hash of
     * the second entry includes the rolled-back call, and recovery fails permanently.
     */
    @Test
    void callAfterOneThatIsRolledBackLater_canBeReplayed() {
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
     * Defect: checkpoints written inside a failing call on another object are invalid, but they cause older ones to be
     * deleted and the journal to be pruned. Recovery then fails permanently.
     */
    @Test
    void checkpointInsideAFailingCallOnAnotherObject_keepsWhatRecoveryNeeds() {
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

    /**
     * Defect: when a checkpointed call throws, the rollback records of its journaled calls are not yet durable, so
     * those calls reappear after a crash.
     */
    @Test
    void callsRolledBackByAnOuterCall_areAbsentAfterACrash() {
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

    /**
     * Defect: all changed keys of a map go into one record, so no checkpoint can be written once they exceed 64 MiB.
     */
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

    /** Defect: a checkpoint that reads a map while another thread fills it fails, or misses the concurrent entries. */
    @Test
    void entriesAddedConcurrentlyWithCheckpoints_areAllSaved() {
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

    /**
     * Changes to entries and objects outside of calls reach the journal before the next journaled call, regardless of
     * intervening checkpoints.
     */
    @Test
    void changesOutsideOfCalls_surviveACrashAfterTheNextJournaledCall() {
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
    void checkpointOfOneChangeAfterARestart_containsOnlyThatChange() {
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
