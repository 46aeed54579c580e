package dev.reknit.runtime.durable.checkpoint;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.reknit.StateRecoveryException;
import dev.reknit.runtime.durable.Checkpoints;
import dev.reknit.runtime.durable.Stock;
import dev.reknit.runtime.durable.World;
import dev.reknit.runtime.durable.backup.LostObjects;
import dev.reknit.runtime.durable.pack.Identity;
import dev.reknit.runtime.event.CheckpointEvent;
import dev.reknit.runtime.store.Flaw;
import dev.reknit.runtime.store.Folder;
import dev.reknit.runtime.store.FolderStore;
import dev.reknit.runtime.store.Repair;
import dev.reknit.runtime.store.Snapshot;
import dev.reknit.testkit.crash.SimulatedDisk;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * An object with a damaged or missing checkpoint never appears new and never gets a state that it did not have. Other
 * objects are unaffected.
 */
@Timeout(value = 5, unit = TimeUnit.MINUTES)
@Tag("integration")
public class LostCheckpointsTest {
    /** An offset within the first record of a checkpoint file, which has the object's identity. */
    private static final int IN_FIRST_RECORD = 160;

    private static final int[] BITS =
            Boolean.getBoolean("reknit.slow") ? new int[] {1, 2, 4, 8, 16, 32, 64, 128, 255} : new int[] {1};

    private final SimulatedDisk disk = new SimulatedDisk();

    /** The kind of damage to a file. */
    public enum Loss {
        HEADER_DAMAGED {
            @Override
            public void befall(SimulatedDisk disk, String file) {
                flip(disk, file, 30, 1);
            }
        },
        IDENTITY_DAMAGED {
            @Override
            public void befall(SimulatedDisk disk, String file) {
                flip(disk, file, IN_FIRST_RECORD, 1);
            }
        },
        STATE_DAMAGED {
            @Override
            public void befall(SimulatedDisk disk, String file) {
                flip(disk, file, disk.files().get(file).length - 40, 1);
            }
        },
        FILE_MISSING {
            @Override
            public void befall(SimulatedDisk disk, String file) {
                try (Folder folder = disk.open()) {
                    folder.delete(file);
                    folder.sync();
                } catch (IOException e) {
                    throw new UncheckedIOException(e);
                }
            }
        };

        public abstract void befall(SimulatedDisk disk, String file);
    }

    private static void flip(SimulatedDisk disk, String file, int at, int bits) {
        byte[] bytes = disk.files().get(file);
        bytes[at] ^= (byte) bits;
        disk.put(file, bytes);
    }

    private List<String> checkpoints() {
        return disk.files().keySet().stream()
                .filter(each -> each.endsWith(".snapshot"))
                .sorted()
                .toList();
    }

    /** Extends the journal until all its earlier records are pruned. */
    private void workElsewhere() {
        Stock busy = new Stock("busy");
        for (int i = 0; i < 100; i++) {
            busy.hurry("item " + i, 1);
            if (i % 10 == 9) {
                Checkpoints.checkpoint(busy);
            }
        }
        assertThat(disk.files().keySet()).as("pruned").doesNotContain("00000000000000000001.log");
    }

    private void checkRefused(String name) {
        for (int i = 0; i < 2; i++) {
            try (World world = new World(disk)) {
                assertThatThrownBy(() -> new Stock(name))
                        .isInstanceOf(StateRecoveryException.class)
                        .hasMessageContaining("stock \"" + name + "\" in store default cannot be recovered")
                        .hasMessageContaining("reknit repair");
                assertThat(new Stock("new " + i).total())
                        .as("no harm to others")
                        .isZero();
            }
        }
    }

    @ParameterizedTest
    @EnumSource
    void lostOnlyCheckpointWithoutAJournal_isNotMistakenForANewObject(Loss loss) {
        try (World world = new World(disk)) {
            Stock stock = new Stock("main");
            stock.count(42);
            Checkpoints.checkpoint(stock);
        }
        loss.befall(disk, checkpoints().get(0));
        checkRefused("main");
    }

    @ParameterizedTest
    @EnumSource
    void lostOnlyCheckpointWithAPrunedJournal_isNotMistakenForANewObject(Loss loss) {
        try (World world = new World(disk)) {
            Stock stock = new Stock("main");
            stock.add("nut", 3);
            Checkpoints.checkpoint(stock);
            workElsewhere();
        }
        loss.befall(disk, checkpoints().get(0));
        checkRefused("main");
    }

    @ParameterizedTest
    @EnumSource
    void journalAfterALostCheckpoint_isNotReplayedWithoutIt(Loss loss) {
        World before = new World(disk);
        Stock stock = new Stock("main");
        stock.count(42);
        Checkpoints.checkpoint(stock);
        Stock other = new Stock("other");
        other.add("bolt", 1);
        Checkpoints.checkpoint(other);
        workElsewhere();
        stock.add("nut", 3);
        other.add("bolt", 1);
        before.crash(disk, 0);
        List<String> files = checkpoints();
        loss.befall(disk, files.get(0));
        loss.befall(disk, files.get(1));
        checkRefused("main");
        checkRefused("other");
    }

    @ParameterizedTest
    @EnumSource
    void abandonedLostObject_startsEmpty_andOthersAreUnaffected(Loss loss) throws IOException {
        String then;
        try (World world = new World(disk)) {
            Stock whole = new Stock("whole");
            whole.add("nut", 2);
            Checkpoints.checkpoint(whole);
            then = whole.toString();
            Stock lost = new Stock("lost");
            lost.count(42);
            Checkpoints.checkpoint(lost);
            lost.add("nut", 3);
            Checkpoints.checkpoint(lost);
        }
        List<String> files = checkpoints();
        files.subList(1, files.size()).forEach(each -> loss.befall(disk, each));
        checkRefused("lost");
        try (Folder folder = disk.open()) {
            Repair.Report unused = Repair.of(folder);
        }
        Identity identity = new Identity("stock", "lost");
        try (FolderStore store = World.open(disk.open())) {
            assertThat(LostObjects.in(store)).containsExactly(identity);
            LostObjects.giveUp(store, List.of(identity));
            assertThat(LostObjects.in(store)).isEmpty();
        }
        try (World world = new World(disk)) {
            Stock anew = new Stock("lost");
            assertThat(anew.total()).isZero();
            anew.add("bolt", 1);
            Checkpoints.checkpoint(anew);
            assertThat(new Stock("whole")).hasToString(then);
        }
        try (World world = new World(disk)) {
            assertThat(new Stock("lost").total()).isEqualTo(1);
            workElsewhere();
        }
        try (World world = new World(disk)) {
            assertThat(new Stock("lost").total()).isEqualTo(1);
        }
    }

    @ParameterizedTest
    @EnumSource
    void lostOnlyCheckpointWithACompleteJournal_isNotNeeded(Loss loss) {
        World before = new World(disk);
        Stock stock = new Stock("main");
        stock.add("nut", 3);
        Checkpoints.checkpoint(stock);
        stock.add("nut", 4);
        String then = stock.toString();
        before.crash(disk, 0);
        loss.befall(disk, checkpoints().get(0));
        try (World world = new World(disk)) {
            assertThat(new Stock("main")).hasToString(then);
        }
    }

    @ParameterizedTest
    @EnumSource
    void lostOlderIncrement_isSkippedWithAllItsSuccessors(Loss loss) {
        String then = fillAChain();
        loss.befall(disk, checkpoints().get(2));
        try (World world = new World(disk)) {
            assertThat(new Stock("main")).hasToString(then);
        }
    }

    /** Writes a full checkpoint, four increments and a call; returns the state. */
    private String fillAChain() {
        World before = new World(disk);
        Stock stock = new Stock("main");
        for (int i = 0; i < 200; i++) {
            stock.hurry("item number " + i, i + 1);
        }
        Checkpoints.checkpoint(stock);
        for (int i = 0; i < 4; i++) {
            stock.add("item number " + i, 1_000);
            Checkpoints.checkpoint(stock);
        }
        stock.add("last", 1);
        String then = stock.toString();
        before.crash(disk, 0);
        assertThat(checkpoints()).as("a full checkpoint and increments").hasSize(5);
        return then;
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3, 4})
    void abandonedCheckpointInAChain_isNoLongerReportedMissing(int lost) {
        String then = fillAChain();
        Loss.FILE_MISSING.befall(disk, checkpoints().get(lost));
        try (FolderStore store = World.open(disk.open())) {
            LostObjects.giveUp(store, LostObjects.in(store));
        }
        assertThat(missing(disk)).isEmpty();
        assertThat(checkpoints()).as("none builds on it").hasSize(lost);
        for (int i = 0; i < 2; i++) {
            try (World world = new World(disk)) {
                Stock stock = new Stock("main");
                assertThat(stock).hasToString(then);
                assertThat(world.events(CheckpointEvent.Damaged.class)).isEmpty();
                stock.add("more", 1);
                Checkpoints.checkpoint(stock);
                then = stock.toString();
            }
            assertThat(missing(disk)).isEmpty();
        }
    }

    private static List<String> missing(SimulatedDisk disk) {
        try (FolderStore store = World.open(disk.open())) {
            return LostObjects.findings(store).missing().stream()
                    .map(Flaw::file)
                    .toList();
        }
    }

    private static SimulatedDisk disk(Map<String, byte[]> files, String without) {
        SimulatedDisk disk = new SimulatedDisk();
        files.forEach((name, bytes) -> {
            if (!name.equals(without)) {
                disk.put(name, bytes);
            }
        });
        return disk;
    }

    /** The missing file may be a full checkpoint, an increment, the newest one, or an older retained one. */
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void anyMissingCheckpointFile_isDetected(boolean killed) {
        World before = new World(disk);
        Stock stock = new Stock("main");
        for (int i = 0; i < 200; i++) {
            stock.hurry("item number " + i, i + 1);
        }
        Checkpoints.checkpoint(stock);
        for (int i = 0; i < 3; i++) {
            stock.count(1);
            Checkpoints.checkpoint(stock);
        }
        Stock small = new Stock("small");
        for (int i = 0; i < 4; i++) {
            small.count(1);
            Checkpoints.checkpoint(small);
        }
        Map<String, byte[]> files = new TreeMap<>(disk.files());
        before.close();
        files = killed ? files : new TreeMap<>(disk.files());
        assertThat(missing(disk(files, "none"))).isEmpty();
        List<String> checkpoints = files.keySet().stream()
                .filter(each -> each.endsWith(".snapshot"))
                .toList();
        assertThat(checkpoints).hasSizeGreaterThan(5);
        for (String each : checkpoints) {
            SimulatedDisk without = disk(files, each);
            assertThat(missing(without)).containsExactly(each);
            try (World world = new World(without)) {
                Stock unused = new Stock("other");
                assertThat(world.events(CheckpointEvent.Damaged.class))
                        .singleElement()
                        .satisfies(told -> assertThat(told.failure())
                                .hasMessageContaining(each)
                                .hasMessageContaining("missing"));
            }
        }
    }

    /** A crash may keep an obsolete increment although its base has been deleted. */
    @Test
    void crashWhileCheckpointsArePruned_isNotReportedAsDamage() {
        boolean struck = true;
        for (int at = 1; struck; at++) {
            for (int loss = 0; loss < 6; loss++) {
                SimulatedDisk crashing = new SimulatedDisk();
                struck = takeCheckpoints(crashing, at, loss);
                for (int start = 0; start < 2; start++) {
                    try (World world = new World(crashing)) {
                        Stock unused = new Stock("main");
                        assertThat(world.events(CheckpointEvent.Damaged.class))
                                .as("operation %d, loss %d", at, loss)
                                .isEmpty();
                    }
                    assertThat(missing(crashing))
                            .as("operation %d, loss %d", at, loss)
                            .isEmpty();
                }
            }
        }
    }

    /** Returns whether the disk has crashed before the last checkpoint was complete. */
    private static boolean takeCheckpoints(SimulatedDisk disk, int crashAt, int loss) {
        World world = new World(disk);
        Stock stock = new Stock("main");
        addItems(stock, 100);
        Checkpoints.checkpoint(stock);
        stock.count(1);
        Checkpoints.checkpoint(stock);
        addItems(stock, 101);
        Checkpoints.checkpoint(stock);
        addItems(stock, 102);
        assertThat(disk.files()).as("an increment and its base").containsKeys(Snapshot.file(1), Snapshot.file(2));
        disk.crashAt(disk.operations() + crashAt);
        try {
            Checkpoints.checkpoint(stock);
            assertThat(disk.files()).as("pruned").doesNotContainKey(Snapshot.file(2));
        } catch (RuntimeException failure) {
            assertThat(disk.isStruck()).as("%s", failure).isTrue();
        }
        boolean struck = disk.isStruck();
        world.crash(disk, loss);
        return struck;
    }

    private static void addItems(Stock stock, int count) {
        for (int i = 0; i < count; i++) {
            stock.hurry("item number " + i, 1);
        }
    }

    @Test
    void missingCheckpoints_areReportedUntilTheNextOneOrUntilAbandoned() {
        try (World world = new World(disk)) {
            for (String each : List.of("one", "two")) {
                Stock stock = new Stock(each);
                stock.add("nut", 1);
                Checkpoints.checkpoint(stock);
            }
        }
        List<String> files = checkpoints();
        files.forEach(each -> Loss.FILE_MISSING.befall(disk, each));
        assertThat(missing(disk)).containsExactlyElementsOf(files);
        try (World world = new World(disk)) {
            Stock one = new Stock("one");
            assertThat(one.total()).isEqualTo(1);
            Checkpoints.checkpoint(one);
        }
        assertThat(missing(disk)).containsExactly(files.get(1));
        try (FolderStore store = World.open(disk.open())) {
            LostObjects.giveUp(store, List.of());
        }
        assertThat(missing(disk)).isEmpty();
        try (World world = new World(disk)) {
            assertThat(new Stock("two").total()).isEqualTo(1);
        }
    }

    @Test
    void anyChangedByteOfACheckpoint_isDetectedOrHarmless() {
        World before = new World(disk);
        Stock journaled = new Stock("journaled");
        journaled.add("nut", 1);
        Checkpoints.checkpoint(journaled);
        journaled.add("nut", 2);
        Checkpoints.checkpoint(journaled);
        journaled.add("nut", 3);
        Stock counted = new Stock("counted");
        counted.count(7);
        Checkpoints.checkpoint(counted);
        Map<String, byte[]> files = new TreeMap<>(disk.files());
        before.vanish();
        String journaledThen = journaled.toString();
        String countedThen = counted.toString();
        int refused = 0;
        int step = Boolean.getBoolean("reknit.slow") ? 1 : 7;
        for (String file : files.keySet().stream()
                .filter(each -> each.endsWith(".snapshot"))
                .toList()) {
            for (int at = 0; at < files.get(file).length; at += step) {
                SimulatedDisk changed = new SimulatedDisk();
                files.forEach(changed::put);
                flip(changed, file, at, BITS[at % BITS.length]);
                World world = new World(changed);
                try {
                    assertThat(new Stock("journaled"))
                            .as("%s, byte %s", file, at)
                            .hasToString(journaledThen);
                    assertThat(new Stock("new").total()).isZero();
                    assertThat(new Stock("counted")).as("%s, byte %s", file, at).hasToString(countedThen);
                } catch (StateRecoveryException found) {
                    assertThat(found).hasMessageContaining("counted");
                    refused++;
                } finally {
                    world.close();
                }
            }
        }
        assertThat(refused).isGreaterThan(128 / step);
    }
}
