package dev.reknit.runtime.durable.registry;

import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.runtime.durable.Checkpoints;
import dev.reknit.runtime.durable.Tab;
import dev.reknit.runtime.durable.World;
import dev.reknit.runtime.durable.compaction.CompactionScenario;
import dev.reknit.runtime.store.DiskFolder;
import dev.reknit.runtime.store.FolderStore;
import dev.reknit.runtime.store.FolderStoreSettings;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The cost of one keyed object does not depend on the number of others. */
@Timeout(value = 15, unit = TimeUnit.MINUTES)
@Tag("integration")
class KeyedCostTest {
    private static final int FEW = Boolean.getBoolean("reknit.slow") ? 10_000 : 1_000;
    private static final int REQUESTS = 200;

    @TempDir
    Path root;

    private final AtomicLong bytesRead = new AtomicLong();

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void request_readsTheSameAmongTenTimesAsManyObjects(boolean isPacked) throws IOException {
        long few = bytesPerRequest(FEW, isPacked);
        long many = bytesPerRequest(10 * FEW, isPacked);

        assertThat(many).isBetween(few * 8 / 10, few * 12 / 10).isBetween(1L, 16_000L);
    }

    private long bytesPerRequest(int objects, boolean isPacked) throws IOException {
        Path folder = root.resolve("store" + objects);
        try (World world = open(folder)) {
            IntStream.range(0, objects).forEach(each -> Tab.of(each).open());
            Tab.of(0).add();
            if (isPacked) {
                CompactionScenario.compact();
            }
        }
        try (World world = open(folder)) {
            Tab.of(0).add();
            bytesRead.set(0);
            for (int key = 1; key < objects; key += objects / REQUESTS) {
                assertThat(Tab.of(key).add()).isEqualTo(2);
                assertThat(Checkpoints.remove(Tab.class, key + 1)).isTrue();
            }
            return bytesRead.get() / REQUESTS;
        }
    }

    private World open(Path folder) throws IOException {
        return new World(
                FolderStore.open(new CountingFolder(DiskFolder.open(folder), bytesRead), FolderStoreSettings.DEFAULTS));
    }
}
