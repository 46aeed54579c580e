package dev.reknit.cli.command;

import static dev.reknit.cli.PackedStore.files;
import static dev.reknit.cli.PackedStore.town;
import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.FaultToleranceException;
import dev.reknit.cli.ConfiguredStore;
import dev.reknit.cli.PackedStore;
import dev.reknit.cli.Shelf;
import dev.reknit.cli.Shop;
import dev.reknit.launcher.SlowExcept;
import dev.reknit.runtime.Environment;
import dev.reknit.runtime.backup.BackupOptions;
import dev.reknit.runtime.backup.BackupRepository;
import dev.reknit.runtime.durable.Checkpoints;
import dev.reknit.runtime.durable.monitor.StoreBean;
import dev.reknit.runtime.durable.registry.Durables;
import dev.reknit.runtime.store.DiskFolder;
import dev.reknit.runtime.store.KeyRing;
import dev.reknit.runtime.store.StoreException;
import dev.reknit.runtime.store.StoreLayout;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import org.assertj.core.api.SoftAssertions;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Deletes, truncates or flips a bit in each file of a compacted store with removals. The application never sees a wrong
 * state; verification and a backup report the fault unless it is harmless; and a repair from a backup loses nothing.
 */
@Tag("integration")
@Timeout(3_600)
class LossSweepTest {
    private static final boolean SLOW = Boolean.getBoolean("reknit.slow");
    private static final long SEED = Long.getLong("reknit.seed", System.nanoTime());
    private static final int SHOPS = 120;
    private static final int SAMPLE = 5;
    private static final int HEADER = 128;

    private final Random random = new Random(SEED);

    /** The acknowledged sales by town; a removed shop has no entry. */
    private final Map<String, Integer> sales = new TreeMap<>();

    @TempDir
    Path root;

    private @Nullable Path keys;

    private enum Kind {
        DELETE,
        TRUNCATE,
        FLIP
    }

    private record Fault(String file, Kind kind, int offset) {
        void apply(Path folder) throws IOException {
            Path path = folder.resolve(file);
            byte[] bytes = Files.readAllBytes(path);
            switch (kind) {
                case DELETE -> Files.delete(path);
                case TRUNCATE -> Files.write(path, Arrays.copyOf(bytes, offset));
                case FLIP -> {
                    bytes[offset] ^= (byte) (1 << (offset % Byte.SIZE));
                    Files.write(path, bytes);
                }
            }
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    @SlowExcept(1)
    void faultInAnyFile_isReportedOrHarmlessAndRepairedWithoutLoss(boolean encrypted) throws IOException {
        keys = encrypted ? ConfiguredStore.keys(root, "k1") : null;
        Path original = root.resolve("original");
        fill(original);
        assertThat(run("verify", original).code()).isZero();
        assertThat(backUp(original, root.resolve("final"))).isTrue();
        assertThat(files(original, ".snapshot")).hasSizeGreaterThan(3);
        assertThat(files(original, ".log")).hasSizeGreaterThan(2);

        List<Fault> faults = faults(original);
        Collections.shuffle(faults, random);
        SoftAssertions all = new SoftAssertions();
        for (Fault each : SLOW ? faults : faults.subList(0, SAMPLE)) {
            all.assertThatCode(() -> check(original, each))
                    .as("%s, seed %d", each, SEED)
                    .doesNotThrowAnyException();
        }
        all.assertAll();
    }

    /** The scheduled backup precedes the newest pack, some checkpoint files and some removals. */
    private void fill(Path folder) {
        store(folder)
                .with("backup.to", root.resolve("scheduled"))
                .with("backup.every", "1h")
                .run(() -> {
                    for (int i = 0; i < SHOPS; i++) {
                        Checkpoints.release(sell(i));
                    }
                    PackedStore.compact();
                    change();
                    new StoreBean(Durables.of(Environment.current()).known("default")).backUp();
                    change();
                    PackedStore.compact();
                    change();
                });
    }

    private void change() {
        for (int i = 0; i < 10; i++) {
            Checkpoints.release(sell(random.nextInt(SHOPS)));
            String removed = town(1 + random.nextInt(SHOPS - 1));
            Checkpoints.remove(Shop.class, removed);
            sales.remove(removed);
        }
        Shop withFiles = sell(0);
        Checkpoints.checkpoint(withFiles);
        Checkpoints.release(withFiles);
        for (int i = 0; i < 4; i++) {
            PackedStore.fillSegment();
        }
        Checkpoints.release(sell(random.nextInt(SHOPS)));
    }

    private Shop sell(int number) {
        Shop shop = new Shop(town(number));
        shop.sell("tea", 1);
        sales.merge(town(number), 1, Integer::sum);
        return shop;
    }

    private List<Fault> faults(Path folder) throws IOException {
        List<Fault> faults = new ArrayList<>();
        for (Path each : files(folder, "")) {
            String name = each.getFileName().toString();
            byte[] bytes = Files.readAllBytes(each);
            faults.add(new Fault(name, Kind.DELETE, 0));
            int used = bytes.length;
            while (used > 0 && bytes[used - 1] == 0) {
                used--;
            }
            if (used > 0) {
                for (int size : new int[] {0, random.nextInt(used), bytes.length - 1}) {
                    faults.add(new Fault(name, Kind.TRUNCATE, size));
                }
                int header = random.nextInt(Math.min(HEADER, used));
                int firstRecord = Math.min(HEADER + random.nextInt(32), used - 1);
                int end = Math.max(0, used - 1 - random.nextInt(64));
                for (int offset : new int[] {header, firstRecord, random.nextInt(used), end}) {
                    faults.add(new Fault(name, Kind.FLIP, offset));
                }
            }
        }
        return faults;
    }

    private void check(Path original, Fault fault) throws IOException {
        boolean isHarmless = recoversAll(damagedCopy(original, fault));
        Path folder = damagedCopy(original, fault);
        Shelf.Said verified = run("verify", folder);
        boolean isBackedUp = backUp(folder, Files.createTempDirectory(root, "backups"));
        if (!isHarmless) {
            assertThat(verified.code()).as("%s", verified).isOne();
            assertThat(isBackedUp).as("the backup counts as complete").isFalse();
        }
        if (fault.kind != Kind.FLIP && StoreLayout.isSegment(fault.file)) {
            assertThat(verified.code()).as("%s", verified).isOne();
        }
        if (verified.code() != 0) {
            // A fault in a segment leaves no intact journal after the scheduled backup.
            Path backups = root.resolve(StoreLayout.isSegment(fault.file) ? "final" : "scheduled");
            Shelf.Said repaired = run("repair", folder, "--from", backups, "--yes");
            // Nothing shows whether records followed those that the backup has of the newest segment.
            assertThat(repaired.code())
                    .as("%s", repaired)
                    .isEqualTo(repaired.out().contains("the end of the journal is missing") ? 1 : 0);
            assertThat(run("verify", folder).code()).isZero();
            assertThat(recoversAll(folder)).as("%s", repaired).isTrue();
        }
    }

    private Path damagedCopy(Path original, Fault fault) throws IOException {
        Path copy = Files.createTempDirectory(root, "store");
        for (Path each : files(original, "")) {
            Files.copy(each, copy.resolve(each.getFileName()));
        }
        fault.apply(copy);
        return copy;
    }

    /** Returns false if the application gets an exception. Fails if it gets a wrong result. */
    private boolean recoversAll(Path folder) {
        List<FaultToleranceException> failures = new ArrayList<>();
        List<String> listed = new ArrayList<>();
        store(folder).run(() -> {
            try {
                Checkpoints.keys(Shop.class, null, 1);
            } catch (FaultToleranceException failure) {
                failures.add(failure);
            }
            if (Durables.of(Environment.current()).known("default") == null) {
                return;
            }
            try {
                listed.addAll(Checkpoints.keys(Shop.class));
            } catch (FaultToleranceException failure) {
                failures.add(failure);
            }
            for (int i = 0; i < SHOPS; i++) {
                try {
                    assertThat(new Shop(town(i)).sold.get("tea")).as(town(i)).isEqualTo(sales.get(town(i)));
                } catch (FaultToleranceException failure) {
                    failures.add(failure);
                }
            }
        });
        if (failures.isEmpty()) {
            assertThat(listed).containsExactlyElementsOf(sales.keySet());
        }
        return failures.isEmpty();
    }

    /** Returns whether the backup is complete. */
    private boolean backUp(Path folder, Path repository) {
        try (BackupRepository backups =
                BackupRepository.open(DiskFolder.open(repository), keys == null ? null : KeyRing.ofFile(keys))) {
            return backups.backUp(folder, BackupOptions.DEFAULTS).missed().isEmpty();
        } catch (StoreException failed) {
            return false;
        }
    }

    private ConfiguredStore store(Path folder) {
        return keys == null
                ? ConfiguredStore.in(folder)
                : ConfiguredStore.in(folder).with("encryption", "file:" + keys);
    }

    private Shelf.Said run(Object... arguments) {
        List<Object> all = new ArrayList<>(List.of(arguments));
        if (keys != null) {
            all.addAll(List.of("--key-file", keys));
        }
        return Shelf.run(all.toArray());
    }
}
