package dev.reknit.runtime.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.reknit.Durability;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Copies of stores that are in use. */
@Timeout(60)
class StoreCopyTest {
    private static final int COPIES = 10;
    private static final int BETWEEN_SNAPSHOTS = 50;
    private static final int KEPT = 2;

    @TempDir
    Path temporary;

    private static void append(Store store, int times) {
        for (int i = 0; i < times; i++) {
            store.append(1, buffer -> buffer.putLong(7), Durability.SYNC);
        }
    }

    /** Writes a snapshot of everything, then deletes the older snapshots and the journal that they needed. */
    private static void tidy(Store store) {
        store.writeSnapshot(store.durable(), output -> output.add(1, buffer -> buffer.putLong(42)));
        List<Snapshot> all = store.snapshots();
        all.subList(0, Math.max(0, all.size() - KEPT)).forEach(store::deleteSnapshot);
        store.prune(store.snapshots().get(0).position());
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void storeInUse_isCopiedWithAllAcknowledgedRecords(boolean isEncrypted) throws Exception {
        Path folder = temporary.resolve("store");
        KeyProvider keys = isEncrypted ? KeyRing.ofVariable("KEYS", "a=" + "A".repeat(43) + "=") : null;
        FolderStoreSettings settings =
                new FolderStoreSettings(LogSettings.DEFAULTS.withSegmentBytes(8 << 10), keys, isEncrypted);
        AtomicBoolean ended = new AtomicBoolean();
        try (FolderStore store = FolderStore.open(folder, settings)) {
            Thread user = new Thread(() -> {
                while (!ended.get()) {
                    append(store, BETWEEN_SNAPSHOTS);
                    tidy(store);
                }
            });
            user.start();
            try {
                for (int i = 0; i < COPIES; i++) {
                    long acknowledged = store.durable();
                    Path target = temporary.resolve("copy" + i);
                    try (DiskFolder copy = DiskFolder.open(target)) {
                        StoreCopy.make(new ReadOnlyFolder(folder), copy);
                        assertThat(StoreVerification.of(copy, keys).flaws()).isEmpty();
                    }
                    try (FolderStore copy = FolderStore.open(target, settings)) {
                        assertThat(copy.durable()).isGreaterThanOrEqualTo(acknowledged);
                    }
                }
            } finally {
                ended.set(true);
                user.join();
            }
        }
    }

    @Test
    void unfinishedCopy_isRejectedAsDamaged() throws Exception {
        Path folder = temporary.resolve("store");
        Path target = temporary.resolve("copy");
        try (FolderStore store = FolderStore.open(folder, FolderStoreSettings.DEFAULTS)) {
            append(store, 3);
        }
        try (DiskFolder copy = DiskFolder.open(target)) {
            Folder stopped = new StoppedFolder(copy);
            assertThatThrownBy(() -> StoreCopy.make(new ReadOnlyFolder(folder), stopped))
                    .isInstanceOf(StoreException.class);
            assertThat(StoreVerification.of(copy).isDamaged()).isTrue();
        }
        assertThatThrownBy(() -> FolderStore.open(target, FolderStoreSettings.DEFAULTS))
                .isInstanceOf(StoreCorruptException.class);
    }
}
