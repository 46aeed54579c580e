package dev.reknit.runtime.durable.compaction;

import static dev.reknit.runtime.durable.compaction.CompactionScenario.compact;
import static dev.reknit.runtime.durable.compaction.PackedHistory.get;
import static dev.reknit.runtime.durable.compaction.PackedHistory.identity;
import static dev.reknit.runtime.durable.compaction.PackedHistory.store;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.reknit.Checkpointed;
import dev.reknit.FormerNames;
import dev.reknit.Journaled;
import dev.reknit.Key;
import dev.reknit.runtime.Environment;
import dev.reknit.runtime.backup.Backup;
import dev.reknit.runtime.backup.BackupOptions;
import dev.reknit.runtime.backup.BackupRepository;
import dev.reknit.runtime.durable.Backups;
import dev.reknit.runtime.durable.Checkpoints;
import dev.reknit.runtime.durable.Notebook;
import dev.reknit.runtime.durable.RestorePoint;
import dev.reknit.runtime.durable.RestorePoints;
import dev.reknit.runtime.durable.StoredStates;
import dev.reknit.runtime.durable.StoredStates.StoredState;
import dev.reknit.runtime.durable.World;
import dev.reknit.runtime.durable.backup.StoreBackups;
import dev.reknit.runtime.durable.backup.StoreRestore;
import dev.reknit.runtime.durable.compaction.PackedHistory.Step;
import dev.reknit.runtime.durable.history.Moment;
import dev.reknit.runtime.durable.pack.Identity;
import dev.reknit.runtime.durable.restore.RestorePointsTest;
import dev.reknit.runtime.encoding.compare.StateNode;
import dev.reknit.runtime.encoding.compare.StateTree;
import dev.reknit.runtime.store.DataFile;
import dev.reknit.runtime.store.Folder;
import dev.reknit.runtime.store.ReadFolder;
import dev.reknit.runtime.store.StoreException;
import dev.reknit.runtime.store.StoreView;
import dev.reknit.runtime.store.Stores;
import dev.reknit.testkit.VirtualTime;
import dev.reknit.testkit.crash.SimulatedDisk;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Backups, restores and past states of compacted stores, checked against a model. */
@Timeout(300)
@Tag("integration")
class PackedRestoreTest {
    private final SimulatedDisk disk = new SimulatedDisk();
    /** Each backup, with the states that the model had when it was made. */
    private final Map<Backup, Map<Integer, List<Integer>>> made = new LinkedHashMap<>();

    private PackedHistory history;
    private BackupRepository backups;
    /** The position from which the journal must be retained, because no backup has it yet. */
    private long kept;

    static IntStream seeds() {
        int first = Integer.getInteger("reknit.seed", 1);
        int histories = Integer.getInteger("reknit.histories", Boolean.getBoolean("reknit.slow") ? 75 : 2);
        return IntStream.range(first, first + histories);
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void storeAndSingleObjects_areRestoredToAnyMoment(int seed) throws IOException {
        begin(seed);
        for (int run = 0; run < 3; run++) {
            try (World world = archived()) {
                history.run(20);
                backUp();
                history.run(10);
            }
            if (run == 1) {
                restoreOne(history.random.nextInt(history.steps.size()));
            }
        }
        try (World world = archived()) {
            backUp();
            history.add(0);
            compact();
            assertThat(store().first())
                    .as("the log is pruned as far as it is backed up")
                    .isBetween(2L, kept);
            assertThat(PackedHistory.states()).isEqualTo(history.model);
        }
        StoreRestore restore = restore();
        made.forEach((backup, states) -> check(folder -> restore.all(backup, folder), states));
        for (int i = 0; i < 8; i++) {
            int index = history.random.nextInt(history.steps.size() - 1);
            Step step = history.steps.get(index);
            Moment moment = step.moment(i % 2 == 0);
            check(folder -> restore.all(moment, folder), step.states());
            int object = history.anyAt(index);
            if (object >= 0) {
                check(
                        folder -> restore.one(identity(object)::equals, moment, folder),
                        Map.of(object, step.states().get(object)));
            }
        }
        assertThat(restore.uncertain()).isEmpty();
    }

    private void restoreOne(int step) throws IOException {
        int object = history.anyAt(step);
        if (object >= 0) {
            try (Folder folder = disk.open()) {
                Moment moment = history.steps.get(step).moment(history.random.nextBoolean());
                List<Identity> restored = restore().replacing(true).one(identity(object)::equals, moment, folder);
                history.step(
                        history.restored(object, step, restored),
                        StoreView.of(folder, history.keys).durable());
            }
        }
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void liveObjectWithoutBackups_isRestoredExactlyOrNotAtAll(int seed) {
        begin(seed);
        int restores = 0;
        try (World world = new World(history.open(disk.open()))) {
            for (int round = 0; round < 10 || (restores == 0 && round < 100); round++) {
                int since = history.steps.size();
                history.run(12);
                restores += restoreLive(history.random.nextInt(since, history.steps.size())) ? 1 : 0;
                assertThat(PackedHistory.states()).isEqualTo(history.model);
            }
        }
        assertThat(restores).isPositive();
        history.check(disk.open(), history.model);
    }

    private boolean restoreLive(int step) {
        int object = history.anyAt(step);
        if (!PackedHistory.states().containsKey(object)) {
            return false;
        }
        try {
            List<Identity> restored = RestorePoints.restore(
                            get(object), history.steps.get(step).time())
                    .objects();
            history.step(history.restored(object, step, restored), store().durable());
            return true;
        } catch (StoreException refused) {
            assertThat(refused).hasMessageContaining("nothing has changed");
            return false;
        }
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void storedStates_areExactOrNotRetained(int seed) {
        begin(seed);
        try (World world = new World(history.open(disk.open()))) {
            history.run(60);
            assertThat(new StoredStates(store(), Instant.MAX, Long.MAX_VALUE).gaps())
                    .isEmpty();
            history.model.forEach((object, numbers) -> assertThat(
                            isRetained(object, new Moment(Instant.MAX, Long.MAX_VALUE), numbers))
                    .isTrue());
            for (Step step : history.steps) {
                Moment moment = step.moment(history.random.nextBoolean());
                step.states().forEach((object, numbers) -> isRetained(object, moment, numbers));
            }
        }
    }

    /** Returns whether the store retains an object's state at a moment. Also checks it, unless it needs a replay. */
    private static boolean isRetained(int object, Moment moment, List<Integer> expected) {
        List<StoredState> found = new ArrayList<>();
        new StoredStates(store(), moment.time(), moment.position(), identity(object))
                .read(List.of(identity(object)), found::add);
        StoredState state = found.get(0);
        if (state.isRetained() && state.pendingCommands() == 0) {
            assertThat(state.tree()).as("%s at %s", object, moment).isNotNull();
            assertThat(numbers(state.tree(), state.tree().node(state.root())))
                    .as("%s at %s", object, moment)
                    .isEqualTo(expected);
        }
        return state.isRetained();
    }

    private static List<Object> numbers(StateTree tree, StateNode notebook) {
        return ((StateNode.Elements) field(tree, notebook, "lines"))
                .elements().stream()
                        .map(line -> ((StateNode.Value) field(tree, line, "number")).value())
                        .toList();
    }

    private static StateNode field(StateTree tree, StateNode object, String name) {
        return resolve(tree, ((StateNode.Fields) resolve(tree, object)).fields().get(name));
    }

    private static StateNode resolve(StateTree tree, StateNode node) {
        return node instanceof StateNode.Reference reference ? tree.node(reference.number()) : node;
    }

    @Test
    void timeJustBeforeARemoval_hasTheObject() {
        begin(0);
        try (World world = archived()) {
            history.add(0);
            Checkpoints.release(get(0));
            compact();
            backUp();
            history.step(Set.of(), 0);
            Checkpoints.remove(Notebook.Effects.class, "0");
            compact();
            backUp();
        }
        Moment moment = history.steps.get(1).moment(true);
        check(folder -> restore().all(moment, folder), history.model);
        check(folder -> restore().one(identity(0)::equals, moment, folder), history.model);
    }

    @Test
    void timeAfterTheRemovalOfTheOnlyObject_hasNoObjects() {
        begin(0);
        try (World world = archived()) {
            history.add(0);
            Checkpoints.remove(Notebook.Effects.class, "0");
            history.step(Set.of(), 0);
            history.add(1);
            backUp();
        }
        Moment moment = history.steps.get(1).moment(true);
        check(folder -> restore().all(moment, folder), Map.of());
    }

    @Checkpointed(name = "Renamed")
    @FormerNames({"Effects", "dev.reknit.runtime.durable.Notebook$Effects"})
    static final class Renamed {
        @Key
        private final String key;

        private final List<Notebook.Line> lines = new ArrayList<>();

        Renamed(String key) {
            this.key = key;
        }

        @Journaled
        void add(int number) {
            Notebook.Line.add(lines, number);
        }
    }

    @Test
    void objectThatIsPackedUnderAFormerName_isRestored() {
        begin(0);
        try (World world = new World(disk)) {
            IntStream.range(0, 50).forEach(get(0)::add);
            Checkpoints.release(get(0));
            compact();
        }
        try (World world = archived()) {
            Renamed renamed = Checkpoints.get(Renamed.class, "0");
            Instant time = RestorePointsTest.endOfMillisecond();
            renamed.add(50);
            RestorePoints.restore(renamed, time);
            assertThat(Notebook.Line.numbers(renamed.lines)).containsExactly(45, 46, 47, 48, 49);
        }
    }

    @Test
    void restorePointBeforeACompactedTransaction_isRejectedWithoutBackups() {
        begin(0);
        try (World world = new World(disk)) {
            RestorePoint point = pointBeforeCompactedTransaction(() -> {});
            assertThatThrownBy(() -> RestorePoints.restore(get(0), point)).hasMessageContaining("partners are unknown");
            assertThat(PackedHistory.states()).isEqualTo(history.model);
        }
    }

    @Test
    void restorePointBeforeACompactedTransaction_findsThePartnerInBackups(@TempDir Path folder) {
        begin(0);
        try (World world = new World(World.open(disk.open()), VirtualTime.manual())) {
            world.environment().configuration().set("reknit.store.default.backup.to", folder.toString());
            world.environment().configuration().set("reknit.store.default.backup.every", "1h");
            RestorePoint point = pointBeforeCompactedTransaction(Backups::now);
            assertThat(RestorePoints.restore(get(0), point).objects()).containsExactly(identity(0), identity(3));
            assertThat(PackedHistory.states()).isEqualTo(history.steps.get(1).states());
        }
    }

    private RestorePoint pointBeforeCompactedTransaction(Runnable beforeCompaction) {
        history.add(0);
        history.add(3);
        RestorePoint point = RestorePoints.create(get(0));
        history.addToBoth(0, 3);
        long transaction = store().durable();
        IntStream.range(0, 50).forEach(any -> history.add(3));
        beforeCompaction.run();
        compact();
        assertThat(store().first()).isGreaterThan(transaction);
        return point;
    }

    @Test
    void compactionBeforeEachFileThatABackupOpens_leavesItComplete() {
        begin(1);
        try (World world = new World(history.open(disk.open()))) {
            AtomicInteger left = new AtomicInteger(-1);
            for (int at = 0; left.get() < 0; at++) {
                history.add(0);
                history.add(3);
                compact();
                left.set(at);
                Folder racing = racing(store().files(), () -> {
                    if (left.getAndDecrement() == 0) {
                        try (Environment.Binding bound = world.environment().bind()) {
                            replacePacks();
                        }
                    }
                });
                Backup backup = backups.backUpStore(racing, BackupOptions.DEFAULTS);
                assertThat(backup.hasDamagedStore()).isFalse();
                made.put(backup, Map.copyOf(history.model));
            }
        }
        assertThat(made).hasSizeGreaterThan(3);
        made.forEach((backup, states) -> check(folder -> restore().all(backup, folder), states));
    }

    /** Deletes all packs and segments, and leaves the states as they are. */
    private static void replacePacks() {
        var before = store().snapshots();
        IntStream.range(0, 30).forEach(get(6)::add);
        Checkpoints.remove(Notebook.Effects.class, "6");
        compact();
        assertThat(store().snapshots()).doesNotContainAnyElementsOf(before);
    }

    private static Folder racing(Folder files, Runnable beforeOpening) {
        return new ReadFolder() {
            @Override
            public List<String> list() throws IOException {
                return files.list();
            }

            @Override
            public DataFile open(String name) throws IOException {
                beforeOpening.run();
                return files.open(name);
            }

            @Override
            public String toString() {
                return files.toString();
            }
        };
    }

    @Test
    void deletedObject_isInNoLaterBackup() {
        begin(0);
        Backup before;
        Backup after;
        try (World world = archived()) {
            Checkpoints.get(Notebook.Effects.class, "private-key").add(1);
            history.run(20);
            compact();
            before = backUp();
            Checkpoints.delete(Notebook.Effects.class, "private-key");
            after = backUp();
        }
        assertThat(contents(before)).anyMatch(each -> each.contains("private-key"));
        assertThat(contents(after)).noneMatch(each -> each.contains("private-key"));
        check(folder -> restore().all(after, folder), history.model);
    }

    private List<String> contents(Backup backup) {
        SimulatedDisk empty = new SimulatedDisk();
        restore().all(backup, empty.open());
        return empty.files().values().stream()
                .map(each -> new String(each, StandardCharsets.ISO_8859_1))
                .toList();
    }

    private void begin(int seed) {
        history = new PackedHistory(seed);
        backups = BackupRepository.open(new SimulatedDisk().open(), history.keys);
    }

    /** Starts a process that retains the journal until it is backed up. */
    private World archived() {
        World world = new World(history.open(disk.open()));
        Stores.of(world.environment()).keepLog(Stores.DEFAULT, kept);
        return world;
    }

    private Backup backUp() {
        Backup backup = StoreBackups.backUp(backups, store(), BackupOptions.DEFAULTS);
        assertThat(backup.hasDamagedStore()).isFalse();
        made.put(backup, Map.copyOf(history.model));
        kept = backup.position() + 1;
        Stores.of(Environment.current()).keepLog(Stores.DEFAULT, kept);
        return backup;
    }

    private StoreRestore restore() {
        return new StoreRestore(backups, made.keySet().iterator().next().source(), history.keys);
    }

    private void check(Consumer<Folder> restore, Map<Integer, List<Integer>> expected) {
        Folder folder = new SimulatedDisk().open();
        restore.accept(folder);
        history.check(folder, expected);
    }
}
