package dev.reknit.runtime.store;

import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.Durability;
import dev.reknit.runtime.store.internal.ForwardingFolder;
import dev.reknit.testkit.crash.CrashScenario;
import dev.reknit.testkit.crash.CrashSuite;
import dev.reknit.testkit.crash.SimulatedDisk;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A change of the key that crashes at any file operation leaves an intact store, and can be repeated. */
@Tag("integration")
@Timeout(600)
class KeyChangeCrashTest {
    private static final LogSettings LOG = LogSettings.DEFAULTS.withSegmentBytes(576);
    private static final int RECORDS = 10;

    private static FolderStore open(Folder folder, KeyProvider keys) {
        return FolderStore.open(
                ForwardingFolder.borrow(folder), new FolderStoreSettings(LOG, keys, true), Runnable::run);
    }

    @Test
    void crashAtEachOperation_losesNothing() {
        SimulatedDisk disk = new SimulatedDisk();
        try (FolderStore store = open(disk.open(), Keys.of("old"))) {
            for (int i = 0; i < RECORDS; i++) {
                store.append(1, buffer -> buffer.putLong(7).put((byte) 1), Durability.SYNC);
            }
            store.writeSnapshot(
                    RECORDS, output -> output.add(1, buffer -> buffer.putLong(7).put(new byte[500])));
        }
        Map<String, byte[]> files = disk.files();

        CrashSuite.Report report = CrashSuite.of(() -> new Change(files))
                .secondCrashes(Boolean.getBoolean("reknit.slow") ? 2 : 64)
                .run();

        assertThat(report.crashes()).isGreaterThan(30);
    }

    private static final class Change implements CrashScenario {
        private final Map<String, byte[]> files;
        private boolean isCopied;

        Change(Map<String, byte[]> files) {
            this.files = files;
        }

        @Override
        public void work(Folder folder) throws IOException {
            for (Map.Entry<String, byte[]> each : files.entrySet()) {
                try (DataFile file = folder.create(each.getKey())) {
                    file.write(0, ByteBuffer.wrap(each.getValue()));
                    file.force();
                }
            }
            folder.sync();
            isCopied = true;
            KeyChange.run(folder, Keys.of("old", "new"));
        }

        @Override
        public void recover(Folder folder) {
            if (!isCopied) {
                return;
            }
            try {
                KeyChange.run(folder, Keys.of("old", "new"));
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
            List<Long> values = new ArrayList<>();
            try (FolderStore store = open(folder, Keys.of("new"))) {
                store.read(1, (position, type, data) -> values.add(data.getLong()));
                store.readSnapshot(store.snapshots().get(0), (number, type, data) -> values.add(data.getLong()));
            }
            assertThat(values).hasSize(RECORDS + 1).containsOnly(7L);
        }
    }
}
