package dev.reknit.cli.command;

import static dev.reknit.cli.PackedStore.damage;
import static dev.reknit.cli.PackedStore.files;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import dev.reknit.cli.PackedStore;
import dev.reknit.cli.Shelf;
import dev.reknit.cli.Shop;
import dev.reknit.runtime.durable.Checkpoints;
import dev.reknit.runtime.store.DataFile;
import dev.reknit.runtime.store.Folder;
import dev.reknit.runtime.store.FolderStore;
import dev.reknit.runtime.store.StoreCorruptException;
import dev.reknit.testkit.crash.SimulatedDisk;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.Writer;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentSkipListSet;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.FieldSource;
import picocli.CommandLine;

/** A crash at any file operation of a repair brings no removed object back, and the next repair completes it. */
@Timeout(600)
@Tag("integration")
class RepairCrashTest {
    private static final boolean SLOW = Boolean.getBoolean("reknit.slow");

    /**
     * The number of seeds for each crash in the slow profile. The seed decides which writes the simulated disk loses.
     */
    private static final int LOSS_PATTERNS = 6;

    private static final Set<String> READS = Set.of("list", "open", "read", "size", "close", "toString");

    /** The keys of the removed shops, named after where their state was: a pack, the journal or a checkpoint file. */
    private static final List<String> REMOVED = List.of("packed", "logged", "filed");

    static final List<Damage> DAMAGES = SLOW ? List.of(Damage.values()) : List.of(Damage.RECORD);

    enum Damage {
        RECORD,
        SEGMENT_BEFORE_A_CHECKPOINT,
        RECORD_BEFORE_A_CHECKPOINT,
        RECORD_AND_PACK
    }

    @TempDir
    private Path folder;

    private final Map<String, byte[]> damaged = new TreeMap<>();
    private final RepairCommand command = new RepairCommand();

    @ParameterizedTest
    @FieldSource("DAMAGES")
    void crashAtEachOperation_keepsObjectsRemoved(Damage damage) throws IOException {
        fill(damage);
        new CommandLine(command).setOut(new PrintWriter(Writer.nullWriter())).parseArgs(folder.toString(), "--yes");
        SimulatedDisk uninterrupted = disk(damaged);
        Set<Integer> operations = new ConcurrentSkipListSet<>();
        try (Folder opened =
                onChange(Folder.class, uninterrupted.open(), () -> operations.add(uninterrupted.operations()))) {
            assertThat(command.repairStore(opened)).isOne();
        }
        Map<String, Integer> expected = recover(uninterrupted);
        assertThat(expected.keySet()).isNotEmpty().doesNotContainAnyElementsOf(REMOVED);

        for (int operation : operations) {
            for (int pattern = 0; pattern < (SLOW ? LOSS_PATTERNS : 1); pattern++) {
                SimulatedDisk disk = disk(damaged);
                disk.crashAt(operation);
                Throwable unused = catchThrowable(() -> repair(disk));
                String where = "crash at " + operation + ", " + disk.lastOperation() + ", pattern " + pattern;
                disk.crash(operation + pattern);
                assertThat(keysUnlessRefused(disk(disk.files()))).as(where).doesNotContainAnyElementsOf(REMOVED);
                assertThat(repair(disk)).as(where).isIn(0, 1); // 0 if the first one had finished.
                assertThat(recover(disk)).as(where).isEqualTo(expected);
            }
        }
    }

    /** Reports each operation but reads: a crash at a read leaves the same files as one at the next operation. */
    private static <T> T onChange(Class<T> type, T target, Runnable listener) {
        return type.cast(Proxy.newProxyInstance(
                type.getClassLoader(), new Class<?>[] {type}, (proxy, method, arguments) -> {
                    try {
                        Object result = method.invoke(target, arguments);
                        if (!READS.contains(method.getName())) {
                            listener.run();
                        }
                        return result instanceof DataFile file ? onChange(DataFile.class, file, listener) : result;
                    } catch (InvocationTargetException e) {
                        throw e.getCause();
                    }
                }));
    }

    private void fill(Damage damage) throws IOException {
        PackedStore.run(folder, Shelf.SETTINGS, () -> {
            new Shop("kept").sell("tea", 1);
            new Shop("packed").sell("tea", 1);
            PackedStore.fillSegment();
            PackedStore.compact();
            new Shop("logged").sell("tea", 1);
            Shop filed = new Shop("filed");
            filed.sell("tea", 1);
            Checkpoints.checkpoint(filed);
            Shop late = new Shop("late");
            late.sell("tea", 2);
            late.sell("saffron", 1);
            PackedStore.fillSegment();
            REMOVED.forEach(each -> Checkpoints.remove(Shop.class, each));
            if (damage == Damage.RECORD_BEFORE_A_CHECKPOINT || damage == Damage.SEGMENT_BEFORE_A_CHECKPOINT) {
                late.sell("pepper", 1);
                if (damage == Damage.SEGMENT_BEFORE_A_CHECKPOINT) {
                    PackedStore.fillSegment();
                }
                late.sell("tea", 1);
                Checkpoints.checkpoint(late);
            }
        });
        List<Path> segments = files(folder, ".log");
        switch (damage) {
            case RECORD -> damage(segments.get(0), "saffron");
            case RECORD_BEFORE_A_CHECKPOINT, SEGMENT_BEFORE_A_CHECKPOINT -> damage(segments.get(1), "pepper");
            case RECORD_AND_PACK -> {
                damage(segments.get(0), "saffron");
                damage(files(folder, ".snapshot").get(0), "tea");
            }
        }
        for (Path each : files(folder, "")) {
            damaged.put(each.getFileName().toString(), Files.readAllBytes(each));
        }
    }

    private static SimulatedDisk disk(Map<String, byte[]> files) {
        SimulatedDisk disk = new SimulatedDisk();
        files.forEach(disk::put);
        return disk;
    }

    private int repair(SimulatedDisk disk) throws IOException {
        try (Folder opened = disk.open()) {
            return command.repairStore(opened);
        }
    }

    private static List<String> keysUnlessRefused(SimulatedDisk disk) {
        List<String> keys = new ArrayList<>();
        try {
            run(disk, () -> keys.addAll(Checkpoints.keys(Shop.class)));
        } catch (StoreCorruptException refused) {
            assertThat(refused).hasMessageContaining("reknit repair");
        }
        return keys;
    }

    private static Map<String, Integer> recover(SimulatedDisk disk) {
        Map<String, Integer> sales = new TreeMap<>();
        run(disk, () -> sales.putAll(PackedStore.load()));
        return sales;
    }

    private static void run(SimulatedDisk disk, Runnable application) {
        PackedStore.run(() -> FolderStore.open(disk.open(), Shelf.SETTINGS), application);
    }
}
