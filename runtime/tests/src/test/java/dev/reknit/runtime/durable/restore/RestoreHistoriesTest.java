package dev.reknit.runtime.durable.restore;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.reknit.runtime.Environment;
import dev.reknit.runtime.backup.Backup;
import dev.reknit.runtime.backup.BackupKind;
import dev.reknit.runtime.backup.BackupOptions;
import dev.reknit.runtime.backup.BackupRepository;
import dev.reknit.runtime.durable.Checkpoints;
import dev.reknit.runtime.durable.Depot;
import dev.reknit.runtime.durable.RestorePoints;
import dev.reknit.runtime.durable.Stock;
import dev.reknit.runtime.durable.World;
import dev.reknit.runtime.durable.backup.StoreBackups;
import dev.reknit.runtime.durable.backup.StoreRestore;
import dev.reknit.runtime.durable.history.Moment;
import dev.reknit.runtime.durable.pack.Identity;
import dev.reknit.runtime.event.CheckpointEvent;
import dev.reknit.runtime.event.RecoveryEvent;
import dev.reknit.runtime.store.Folder;
import dev.reknit.runtime.store.Store;
import dev.reknit.runtime.store.StoreException;
import dev.reknit.runtime.store.Stores;
import dev.reknit.testkit.crash.SimulatedDisk;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Calls, transactions, checkpoints, crashing backups, restarts and restores in random order. A model of plain maps
 * records each moment.
 *
 * <p>Each restore must yield the states that the model had at its moment. A <i>partner</i> is an object that has since
 * shared a transaction with a restored one, and so must be restored too.
 */
@Timeout(value = 45, unit = TimeUnit.MINUTES)
@Tag("integration")
class RestoreHistoriesTest {
    private static final boolean SLOW = Boolean.getBoolean("reknit.slow");
    private static final int HISTORIES = Integer.getInteger("reknit.histories", SLOW ? 2_500 : 15);
    private static final int FIRST =
            Integer.getInteger("reknit.firstSeed", SLOW ? Integer.getInteger("reknit.seed", 170) : 170);
    private static final List<String> NAMES = List.of("north", "south", "west");

    /** How often each kind of operation has occurred, to show that the histories cover the important ones. */
    private final Map<String, Integer> seen = new ConcurrentSkipListMap<>();

    @Test
    void randomHistories_restoreToTheStatesOfTheModel() throws Exception {
        // Each run mostly waits for the threads of its stores.
        ExecutorService threads = Executors.newFixedThreadPool(4);
        try {
            List<Future<?>> all = new ArrayList<>();
            IntStream.range(FIRST, FIRST + HISTORIES).forEach(seed -> all.add(threads.submit(() -> run(seed))));
            for (Future<?> each : all) {
                each.get();
            }
        } finally {
            threads.shutdownNow();
        }
        System.out.println(HISTORIES + " histories: " + seen);
        assertThat(seen)
                .containsKeys(
                        "backup", "store at a position", "store at a time", "object", "running object", "partner");
    }

    /** In these histories, an offline restore renumbers a partner, and its earlier records are then pruned. */
    @ParameterizedTest
    @ValueSource(ints = {2436, 3166})
    void partnerReplacedByARestore_isReportedAsHavingNoCheckpoint(int seed) {
        run(seed);
        assertThat(seen).containsKeys("object", "running object, refused");
    }

    private void run(int seed) {
        History history = new History(seed);
        try {
            history.run();
        } catch (Exception | AssertionError e) {
            throw new AssertionError("seed " + seed + ": " + history.steps, e);
        }
    }

    /** The model of one stock. */
    private record Twin(Map<String, Long> goods, long total) {
        Twin plus(String item, long count) {
            Map<String, Long> more = new TreeMap<>(goods);
            more.merge(item, count, (one, other) -> one + other == 0 ? null : one + other);
            return new Twin(more, total + count);
        }
    }

    /** The state of all objects after an operation, and the objects that it changed together. */
    private record Step(Moment moment, Map<String, Twin> twins, Set<String> bound) {}

    private final class History {
        private final SplittableRandom random;
        private final SimulatedDisk disk = new SimulatedDisk();
        private final SimulatedDisk target = new SimulatedDisk();
        private final Map<String, Twin> twins = new TreeMap<>();
        private final Map<String, Stock> stocks = new TreeMap<>();
        private final List<Step> steps = new ArrayList<>();
        private final Map<Backup, Map<String, Twin>> made = new LinkedHashMap<>();
        private long kept;

        History(long seed) {
            random = new SplittableRandom(seed);
        }

        void run() throws IOException {
            live();
            if (random.nextBoolean()) {
                restoreObject();
            }
            live();
            try (BackupRepository backups = BackupRepository.open(target.open(), null)) {
                StoreRestore restore = new StoreRestore(backups, source(), null);
                for (Map.Entry<Backup, Map<String, Twin>> each : made.entrySet()) {
                    check("backup", folder -> restore.all(each.getKey(), folder), each.getValue());
                }
                for (int i = 0; i < 2; i++) {
                    Step step = steps.get(random.nextInt(steps.size()));
                    check(
                            step.moment().isTime() ? "store at a time" : "store at a position",
                            folder -> restore.all(step.moment(), folder),
                            step.twins());
                }
                assertThat(restore.uncertain()).isEmpty();
            }
        }

        private String source() {
            return made.keySet().iterator().next().source();
        }

        private void check(String what, Consumer<Folder> restore, Map<String, Twin> expected) throws IOException {
            SimulatedDisk empty = new SimulatedDisk();
            try (Folder folder = empty.open()) {
                restore.accept(folder);
            }
            try (World world = new World(empty)) {
                construct();
                assertThat(states()).as(what).isEqualTo(expected);
                assertThat(world.events(CheckpointEvent.Damaged.class)).isEmpty();
                assertThat(world.events(RecoveryEvent.Diverged.class)).isEmpty();
            }
            seen.merge(what, 1, Integer::sum);
        }

        private void construct() {
            NAMES.forEach(each -> stocks.put(each, new Stock(each)));
        }

        private Map<String, Twin> states() {
            Map<String, Twin> states = new TreeMap<>();
            stocks.forEach((name, stock) -> states.put(name, new Twin(new TreeMap<>(stock.goods()), stock.total())));
            return states;
        }

        /** Runs one process, with ten random operations and a backup. */
        private void live() throws IOException {
            boolean isFirst = steps.isEmpty();
            try (World world = new World(disk)) {
                Stores.of(world.environment()).keepLog(Stores.DEFAULT, kept);
                construct();
                if (isFirst) {
                    NAMES.forEach(each -> {
                        twins.put(each, new Twin(Map.of(), 0));
                        add(each, "tea", 1_000);
                    });
                }
                step(Set.of());
                int backupAt = isFirst ? random.nextInt(10) : 9;
                for (int i = 0; i < 10; i++) {
                    step(act(any(NAMES)));
                    if (i == backupAt) {
                        backUp();
                    }
                }
            }
        }

        /** Applies a random operation to the stocks and the model, and returns the objects that it changed together. */
        private Set<String> act(String name) {
            Stock stock = stocks.get(name);
            long count = 1 + random.nextInt(9);
            switch (random.nextInt(8)) {
                case 0, 1 -> {
                    stock.count(count);
                    twins.compute(name, (key, twin) -> new Twin(twin.goods(), twin.total() + count));
                    if (random.nextInt(3) == 0) {
                        add(name, "rice", 1);
                    } else {
                        Checkpoints.checkpoint(stock);
                    }
                }
                case 2, 3 -> {
                    String other = any(
                            NAMES.stream().filter(each -> !each.equals(name)).toList());
                    Depot.move(stock, stocks.get(other), "tea", count);
                    twins.compute(name, (key, twin) -> twin.plus("tea", -count));
                    twins.compute(other, (key, twin) -> twin.plus("tea", count));
                    return Set.of(name, other);
                }
                case 4 -> {
                    return restoreRunning(name);
                }
                case 5 ->
                    assertThatThrownBy(() -> Depot.run(() -> {
                                stock.add("tea", count);
                                stock.add("tea", -1);
                            }))
                            .isInstanceOf(IllegalArgumentException.class);
                default -> add(name, "" + random.nextInt(4), count);
            }
            return Set.of();
        }

        private void add(String name, String item, long count) {
            stocks.get(name).add(item, count);
            twins.compute(name, (key, twin) -> twin.plus(item, count));
        }

        private <T> T any(List<T> all) {
            return all.get(random.nextInt(all.size()));
        }

        private Store store() {
            return Stores.of(Environment.current()).named(Stores.DEFAULT);
        }

        private void step(Set<String> bound) {
            assertThat(states()).isEqualTo(twins);
            steps.add(new Step(
                    random.nextInt(3) == 0
                            ? new Moment(RestorePointsTest.endOfMillisecond(), Long.MAX_VALUE)
                            : new Moment(Instant.MAX, store().durable()),
                    Map.copyOf(twins),
                    bound));
        }

        /** May be rejected, because the store retains few checkpoints; nothing changes in that case. */
        private Set<String> restoreRunning(String name) {
            int index = steps.size() - 1 - random.nextInt(Math.min(steps.size(), 6));
            while (index >= 0 && !steps.get(index).moment().isTime()) {
                index--;
            }
            if (index < 0) {
                return Set.of();
            }
            try {
                return wentBack(
                        "running object",
                        name,
                        index,
                        RestorePoints.restore(
                                        stocks.get(name),
                                        steps.get(index).moment().time())
                                .objects());
            } catch (StoreException refused) {
                assertThat(refused).hasMessageContaining("has no checkpoint");
                seen.merge("running object, refused", 1, Integer::sum);
                return Set.of();
            }
        }

        private void restoreObject() throws IOException {
            String name = any(NAMES);
            int index = random.nextInt(steps.size());
            try (BackupRepository backups = BackupRepository.open(target.open(), null);
                    Folder folder = disk.open()) {
                List<Identity> objects = new StoreRestore(backups, source(), null)
                        .replacing(true)
                        .one(each -> name.equals(each.key()), steps.get(index).moment(), folder);
                Set<String> bound = wentBack("object", name, index, objects);
                steps.add(new Step(
                        new Moment(RestorePointsTest.endOfMillisecond(), Long.MAX_VALUE), Map.copyOf(twins), bound));
            }
        }

        /**
         * Applies the restore of an object to the model, and checks that the restore has reported the same objects.
         * Each partner returns to its state before the first transaction that links it to a restored object.
         */
        private Set<String> wentBack(String what, String name, int index, List<Identity> told) {
            Map<String, Twin> back =
                    new TreeMap<>(Map.of(name, steps.get(index).twins().get(name)));
            for (int i = index + 1; i < steps.size(); i++) {
                Map<String, Twin> before = steps.get(i - 1).twins();
                if (!Collections.disjoint(steps.get(i).bound(), back.keySet())) {
                    steps.get(i).bound().forEach(each -> back.putIfAbsent(each, before.get(each)));
                }
            }
            assertThat(told).extracting(Identity::key).containsExactlyInAnyOrderElementsOf(back.keySet());
            twins.putAll(back);
            seen.merge(what, 1, Integer::sum);
            told.stream().skip(1).forEach(each -> seen.merge("partner", 1, Integer::sum));
            return back.keySet();
        }

        /** Repeats the operation on a disk that may crash, until it completes. */
        private void backUp() throws IOException {
            for (int before = made.size(); made.size() == before; target.crash(random.nextInt(6))) {
                try (Folder folder = target.open()) {
                    if (random.nextInt(4) == 0) {
                        target.crashAt(1 + random.nextInt(25));
                    }
                    Backup backup = StoreBackups.backUp(
                            BackupRepository.open(folder, null),
                            store(),
                            BackupOptions.DEFAULTS.withKind(any(List.of(BackupKind.values()))));
                    made.put(backup, Map.copyOf(twins));
                    kept = backup.position() + 1;
                    Stores.of(Environment.current()).keepLog(Stores.DEFAULT, kept);
                } catch (StoreException e) {
                    assertThat(target.isStruck()).as("%s", e).isTrue();
                    seen.merge("backup, crashed", 1, Integer::sum);
                }
            }
        }
    }
}
