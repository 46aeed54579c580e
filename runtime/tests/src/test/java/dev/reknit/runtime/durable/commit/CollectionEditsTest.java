package dev.reknit.runtime.durable.commit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.reknit.runtime.Environment;
import dev.reknit.runtime.durable.Checkpoints;
import dev.reknit.runtime.durable.ReplicaCheckpoints;
import dev.reknit.runtime.durable.RestorePoints;
import dev.reknit.runtime.durable.Shelf;
import dev.reknit.runtime.durable.World;
import dev.reknit.runtime.durable.replica.ReplicaImage;
import dev.reknit.runtime.durable.restore.RestorePointsTest;
import dev.reknit.runtime.encoding.stored.GraphMerge;
import dev.reknit.runtime.store.ObservedStore;
import dev.reknit.runtime.store.Store;
import dev.reknit.runtime.store.StoreException;
import dev.reknit.testkit.crash.SimulatedDisk;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Collections and arrays are saved by their changes, and recovered as they were. */
@Timeout(value = 30, unit = TimeUnit.MINUTES)
class CollectionEditsTest {
    private static final boolean SLOW = Boolean.getBoolean("reknit.slow");
    private static final int HISTORIES = Integer.getInteger("reknit.histories", SLOW ? 12 : 1);
    private static final long FIRST_SEED = Long.getLong("reknit.seed", 1);

    private SimulatedDisk disk = new SimulatedDisk();

    @ParameterizedTest
    @EnumSource
    @Tag("integration")
    void randomChanges_areRecoveredAfterEveryCommit(CollectionKind kind) {
        for (long seed = FIRST_SEED; seed < FIRST_SEED + HISTORIES; seed++) {
            disk = new SimulatedDisk();
            Random random = new Random(new SplittableRandom(seed ^ kind.name().hashCode()).nextLong());
            List<Integer> steps = new ArrayList<>();
            try {
                runUntilCrash(kind, random, steps);
                runUntilCrash(kind, random, steps);
            } catch (RuntimeException | AssertionError e) {
                throw new AssertionError(kind + " -Dreknit.seed=" + seed + ", steps " + steps, e);
            }
        }
    }

    private void runUntilCrash(CollectionKind kind, Random random, List<Integer> steps) {
        ObservedStore store = new ObservedStore(disk, random.nextBoolean());
        World world = new World(store);
        try {
            Crate crate = new Crate();
            Shelf other = new Shelf("other");
            if (steps.isEmpty()) {
                crate.fill(kind, random.nextInt(4) == 0 ? 20 : 300);
            }
            for (int i = 0; i < (HISTORIES > 1 ? 20 : 8); i++) {
                Consumer<Object> change = changes(kind, random.nextLong());
                int step = random.nextInt(14);
                steps.add(step);
                prepare(step, crate, other, store, change);
                commit(crate, kind, random);
                assertThat(recovered(disk.files())).isEqualTo(crate.toString());
            }
            if (disk.files().keySet().stream()
                            .filter(each -> each.endsWith(".snapshot"))
                            .count()
                    > 1) {
                assertThat(recovered(withoutNewestCheckpoint())).isEqualTo(crate.toString());
            }
            if (random.nextBoolean()) {
                Checkpoints.checkpoint(crate);
            }
        } finally {
            world.crash(disk, 0);
        }
    }

    private static Consumer<Object> changes(CollectionKind kind, long seed) {
        return all -> kind.change(all, seed);
    }

    /**
     * Applies a change before the next commit, in the way that {@code step} selects: outside of calls (0, 1), in a call
     * (2), in one that is rolled back (3 to 6), or around a checkpoint (7 to 10). Higher steps do nothing.
     */
    private void prepare(int step, Crate crate, Shelf other, ObservedStore store, Consumer<Object> change) {
        switch (step) {
            case 0 -> change.accept(crate.contents());
            case 1 ->
                CompletableFuture.completedFuture(crate.contents())
                        .thenAcceptAsync(change)
                        .join();
            case 2 -> crate.checkpointed(change);
            case 3 -> rollBack(crate::atomically, change);
            case 4 -> rollBack(crate::checkpointed, change.andThen(all -> crate.putAndCount(7)));
            case 5 ->
                rollBack(body -> other.within(() -> body.accept(crate)), any -> {
                    crate.checkpointed(change);
                    crate.put(8);
                });
            case 6 -> {
                store.rejectNextDecision();
                assertThatThrownBy(() -> crate.atomically(change.andThen(all -> crate.putAndCount(9))))
                        .isInstanceOf(StoreException.class);
            }
            case 7, 8 -> {
                crate.checkpointed(change);
                commitDuringCheckpoint(crate, store, change, step == 7);
            }
            case 9, 10 -> {
                crate.checkpointed(change);
                Checkpoints.checkpoint(crate);
                assertThat(recovered(disk.files())).isEqualTo(crate.toString());
            }
            default -> {}
        }
    }

    private static void rollBack(Consumer<Consumer<Object>> call, Consumer<Object> body) {
        assertThatThrownBy(() -> call.accept(body.andThen(any -> {
                    throw new IllegalStateException("roll back");
                })))
                .hasMessage("roll back");
    }

    /** The commit has to fit both the state before the file and the state in it. */
    private void commitDuringCheckpoint(Crate crate, ObservedStore store, Consumer<Object> change, boolean fails) {
        CompletableFuture<Boolean> failure = new CompletableFuture<>();
        CompletableFuture<?> reached = store.holdNextSnapshot(failure);
        CompletableFuture<?> written = Checkpoints.request(crate);
        try {
            reached.join();
            crate.atomically(change.andThen(all -> crate.putAndCount(10)));
            assertThat(recovered(disk.files())).isEqualTo(crate.toString());
        } finally {
            failure.complete(fails);
        }
        assertThat(written.handle((done, thrown) -> thrown != null).join()).isEqualTo(fails);
        assertThat(recovered(disk.files())).isEqualTo(crate.toString());
    }

    private static void commit(Crate crate, CollectionKind kind, Random random) {
        int n = random.nextInt(600);
        switch (random.nextInt(6)) {
            case 0 -> crate.put(n);
            case 1 -> crate.putAndCount(n);
            default -> crate.atomically(changes(kind, random.nextLong()).andThen(all -> crate.putAndCount(n)));
        }
    }

    private static String recovered(Map<String, byte[]> files) {
        SimulatedDisk copy = new SimulatedDisk();
        files.forEach(copy::put);
        try (World world = new World(copy)) {
            return new Crate().toString();
        }
    }

    @ParameterizedTest
    @EnumSource
    @Tag("integration")
    void oneChangedElement_costsTheSameAtAnySize(CollectionKind kind) {
        checkBytes(kind, 1_000);
        boolean isCommon = kind == CollectionKind.ARRAY_LIST
                || kind == CollectionKind.LINKED_MAP
                || kind == CollectionKind.LONG_ARRAY;
        if (SLOW || isCommon) {
            // To fill that set takes quadratic time.
            checkBytes(kind, kind == CollectionKind.COPY_ON_WRITE_SET ? 10_000 : 100_000);
        }
    }

    private void checkBytes(CollectionKind kind, int size) {
        disk = new SimulatedDisk();
        ObservedStore store = new ObservedStore(disk, false);
        try (World world = new World(store)) {
            Crate crate = new Crate();
            crate.fill(kind, size);
            Checkpoints.checkpoint(crate);
            long asValues = store.objectBytesOf(() -> crate.putAndCount(size + 2));
            long atomic = store.objectBytesOf(() -> crate.atomically(all -> kind.put(all, size + 1)));
            long increment = store.objectBytesOf(() -> Checkpoints.checkpoint(crate));
            System.out.printf(
                    "%s of %d: atomic %d, as values %d, increment of both %d%n",
                    kind, size, atomic, asValues, increment);

            long limit = kind == CollectionKind.PRIORITY_QUEUE ? 320 : 64; // One element for each level of the heap.
            assertThat(atomic).isBetween(1L, limit);
            assertThat(asValues).isBetween(1L, limit);
            assertThat(increment).isBetween(1L, 2 * limit);
            assertThat(recovered(disk.files())).isEqualTo(crate.toString());
        }
    }

    @Test
    void lostCheckpointAtThePositionOfALoggedOne_leavesNoGapInTheEdits() {
        try (World world = new World(new ObservedStore(disk, false))) {
            Crate crate = new Crate();
            crate.fill(CollectionKind.ARRAY_LIST, 1_000);
            Checkpoints.checkpoint(crate);
            crate.putAndCount(1);
            CollectionKind.ARRAY_LIST.put(crate.contents(), 2);
            Checkpoints.checkpoint(crate);
            crate.putAndCount(3);

            assertThat(recovered(withoutNewestCheckpoint())).isEqualTo(crate.toString());
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void lostCheckpointBetweenAtomicCalls_appliesEachEditOnce(boolean copiedToLog) {
        try (World world = new World(new ObservedStore(disk, copiedToLog))) {
            Crate crate = new Crate();
            crate.fill(CollectionKind.ARRAY_DEQUE, 1_000);
            for (int i = 0; i < 4; i++) {
                crate.checkpointed(changes(CollectionKind.ARRAY_DEQUE, i));
                Checkpoints.checkpoint(crate);
                crate.atomically(all -> CollectionKind.ARRAY_DEQUE.put(all, 1));
            }

            assertThat(recovered(withoutNewestCheckpoint())).isEqualTo(crate.toString());
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void removalByTheKeySetOfAConcurrentMapOutsideOfCalls_isSaved(boolean byCall) {
        ObservedStore store = new ObservedStore(disk, false);
        try (World world = new World(store)) {
            Crate crate = new Crate();
            crate.fill(CollectionKind.HASH_CONCURRENT_MAP_OF_OBJECTS, 300);
            Checkpoints.checkpoint(crate);
            Collection<?> keys = ((Map<?, ?>) crate.contents()).keySet();
            assertThat(store.objectBytesOf(() -> crate.put(1_000))).isLessThan(64);
            keys.removeIf(new CollectionKind.Id(7)::equals);
            if (byCall) {
                crate.put(1_001);
            } else {
                Checkpoints.checkpoint(crate);
            }

            assertThat(recovered(disk.files())).isEqualTo(crate.toString()).doesNotContain("id 7=");
        }
    }

    private Map<String, byte[]> withoutNewestCheckpoint() {
        Map<String, byte[]> files = new TreeMap<>(disk.files());
        files.remove(Collections.max(files.keySet().stream()
                .filter(each -> each.endsWith(".snapshot"))
                .toList()));
        return files;
    }

    @Test
    void restoreToAPointInTime_givesTheContentsAtThatTime() {
        try (World world = new World(new ObservedStore(disk, true))) {
            Crate crate = new Crate();
            crate.fill(CollectionKind.LINKED_MAP, 1_000);
            Checkpoints.checkpoint(crate);
            crate.atomically(changes(CollectionKind.LINKED_MAP, 1));
            crate.putAndCount(2_000);
            String then = crate.toString();
            Instant moment = RestorePointsTest.endOfMillisecond();
            crate.putAndCount(2_001);

            var unused = RestorePoints.restore(crate, moment);
            assertThat(crate).hasToString(then);
            crate.putAndCount(2_002);
            assertThat(recovered(disk.files())).isEqualTo(crate.toString());
        }
    }

    @Test
    void stateThatMovesToACluster_hasNoEdits() {
        try (World world = new World(disk)) {
            Crate crate = new Crate();
            crate.fill(CollectionKind.ARRAY_LIST, 1_000);
            Checkpoints.checkpoint(crate);
            crate.put(1_000);
        }
        try (Store store = World.open(disk.open());
                ReplicaCheckpoints checkpoints = new ReplicaCheckpoints("default", store, Environment.current())) {
            byte[] state = checkpoints
                    .read(checkpoints.objects().keySet().iterator().next())
                    .state();
            GraphMerge merge = new GraphMerge();
            ReplicaImage.read(state).records().forEach(merge::record);

            assertThat(merge.hasEdits()).isFalse();
            assertThat(new String(state, StandardCharsets.ISO_8859_1)).contains("item 0", "item 1000");
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"ARRAY_LIST", "CONCURRENT_QUEUE", "LINKED_MAP", "LONG_ARRAY"})
    void writesOfAnotherThreadDuringCheckpoints_areSavedByTheNextOne(CollectionKind kind) {
        try (World world = new World(new ObservedStore(disk, false))) {
            Crate crate = new Crate();
            crate.fill(kind, 2_000);
            Object all = crate.contents();
            for (int round = 0; round < 5 * HISTORIES; round++) {
                crate.putAndCount(round);
                CompletableFuture<?> written = Checkpoints.request(crate);
                for (int i = 0; i < 200 && !written.isDone(); i++) {
                    kind.change(all, 1_000L * round + i);
                }
                written.handle((done, busy) -> true).join();
                Checkpoints.checkpoint(crate);
                assertThat(recovered(disk.files())).isEqualTo(crate.toString());
            }
        }
    }
}
