package dev.reknit.runtime.durable.commit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.sun.management.ThreadMXBean;
import dev.reknit.runtime.durable.Checkpoints;
import dev.reknit.runtime.durable.World;
import dev.reknit.runtime.event.StoreCode;
import dev.reknit.runtime.store.ObservedStore;
import dev.reknit.testkit.crash.SimulatedDisk;
import java.lang.management.ManagementFactory;
import java.lang.reflect.Array;
import java.lang.reflect.Field;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.function.ObjIntConsumer;
import java.util.function.Supplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * A commit costs what it has changed. Encoding or comparing a collection allocates its size, so the allocated bytes
 * stand for the time, which a busy machine cannot measure.
 */
@Timeout(600)
@Tag("integration")
class CommitCostTest {
    private static final boolean SLOW = Boolean.getBoolean("reknit.slow");
    private static final int SIZE = Worksheet.SIZE;
    private static final int CALLS = 20;

    private final SimulatedDisk disk = new SimulatedDisk();

    @ParameterizedTest
    @EnumSource(
            mode = EnumSource.Mode.MATCH_NONE,
            names = {".*_ARRAY", "COPY_ON.*", "LIST_OF_DUPLICATES", "VECTOR", "CONCURRENT_DEQUE", "SKIP_LIST_MAP"})
    void changeOfATrackedCollection_costsTheChange(CollectionKind kind) {
        assumeTrue(SLOW || kind.ordinal() % 3 == 0, "CollectionEditsTest counts the bytes of every kind");
        try (World world = new World(new ObservedStore(disk, false))) {
            new Crate().fill(kind, SIZE);
        }
        checkCosts(
                Crate::new,
                (crate, n) -> crate.exchange(n, false),
                (crate, n) -> crate.exchange(n, true),
                kind == CollectionKind.PRIORITY_QUEUE ? 1_000 : 128);
    }

    @Test
    void changeOfArraysAndACounterBesideALongString_costsTheChange() {
        try (World world = new World(new ObservedStore(disk, false))) {
            new Worksheet().set(0, 1);
        }
        checkCosts(
                Worksheet::new,
                (sheet, n) -> sheet.set(n, n),
                (sheet, n) -> sheet.unjournaled(n, CommitCostTest::fail),
                128);
    }

    /** The first run starts from a file. The second starts from the log, so its checkpoint is a full one. */
    private <T> void checkCosts(Supplier<T> load, ObjIntConsumer<T> change, ObjIntConsumer<T> failing, long maxBytes) {
        Random random = new Random(1);
        for (int run = 0; run < 2; run++) {
            ObservedStore store = new ObservedStore(disk, false);
            World world = new World(store);
            try {
                T object = load.get();
                Runnable call = () -> change.accept(object, random.nextInt(SIZE));
                assertThat(store.objectBytesOf(call)).as("after a start").isBetween(1L, maxBytes);
                Checkpoints.checkpoint(object);
                assertThat(store.objectBytesOf(call)).as("after a checkpoint").isBetween(1L, maxBytes);
                long[] allocated = new long[CALLS];
                for (int i = 0; i < CALLS; i++) {
                    assertThatThrownBy(() -> failing.accept(object, random.nextInt(SIZE)))
                            .hasMessage("roll back");
                    allocated[i] = allocatedBy(call);
                }
                Arrays.sort(allocated);
                assertThat(allocated[CALLS * 3 / 4]).as("allocated").isLessThan(3 * SIZE);
                if (run == 1) {
                    checkRecovery(load, object, true);
                }
                assertThat(world.events(StoreCode.CHANGE_DETECTED_LATE)).isEmpty();
            } finally {
                world.crash(disk, 0);
            }
        }
    }

    private static long allocatedBy(Runnable call) {
        ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        long before = threads.getCurrentThreadAllocatedBytes();
        call.run();
        return threads.getCurrentThreadAllocatedBytes() - before;
    }

    @Test
    void randomChangesOfElementsAndFields_areRecoveredAfterEveryCommit() {
        Random random = new Random(Long.getLong("reknit.seed", 1));
        for (int run = 0; run < (SLOW ? 100 : 1); run++) {
            World world = new World(new ObservedStore(disk, random.nextBoolean()));
            try {
                Worksheet sheet = new Worksheet();
                for (int i = 0; i < 15; i++) {
                    int index = random.nextInt(8);
                    switch (random.nextInt(6)) {
                        case 0 -> sheet.edit("y".repeat(random.nextInt(3) * 400));
                        case 1 -> sheet.unjournaled(index, () -> {});
                        case 2 ->
                            assertThatThrownBy(() -> sheet.unjournaled(index, () -> {
                                        sheet.set(7 - index, 9);
                                        fail();
                                    }))
                                    .hasMessage("roll back");
                        case 3 -> Checkpoints.checkpoint(sheet);
                        default -> {}
                    }
                    sheet.set(random.nextInt(8), random.nextInt(3));
                    checkRecovery(Worksheet::new, sheet, random.nextBoolean());
                }
                if (random.nextBoolean()) {
                    Checkpoints.checkpoint(sheet);
                }
                assertThat(world.events(StoreCode.REFLECTIVE_WRITE_DETECTED)).isEmpty();
            } finally {
                world.crash(disk, 0);
            }
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"numbers", "text"})
    void unseenWriteBesideLoggedOnes_isSavedByTheNextCheckpoint(String name) throws ReflectiveOperationException {
        try (World world = new World(new ObservedStore(disk, false))) {
            Worksheet sheet = new Worksheet();
            sheet.set(0, 1);
            Checkpoints.checkpoint(sheet);
            sheet.set(1, 1);
            sheet.set(2, 1);
            Checkpoints.checkpoint(sheet);
            Field field = Worksheet.class.getDeclaredField(name);
            field.setAccessible(true);
            if (name.equals("numbers")) {
                Array.setLong(field.get(sheet), 100, 5);
                sheet.set(3, 1);
            } else {
                field.set(sheet, "z".repeat(SIZE));
            }
            Checkpoints.checkpoint(sheet);
            checkRecovery(Worksheet::new, sheet, false);
            checkRecovery(Worksheet::new, sheet, true);
        }
    }

    private static void fail() {
        throw new IllegalStateException("roll back");
    }

    private void checkRecovery(Supplier<?> load, Object live, boolean withoutNewestFile) {
        Map<String, byte[]> files = new TreeMap<>(disk.files());
        List<String> snapshots = files.keySet().stream()
                .filter(each -> each.endsWith(".snapshot"))
                .toList();
        if (withoutNewestFile && snapshots.size() > 1) {
            files.remove(Collections.max(snapshots));
        }
        SimulatedDisk copy = new SimulatedDisk();
        files.forEach(copy::put);
        String expected = live.toString();
        World world = new World(copy);
        try {
            assertThat(load.get().toString().equals(expected)).as("recovered").isTrue();
        } finally {
            world.crash(copy, 0);
        }
    }
}
