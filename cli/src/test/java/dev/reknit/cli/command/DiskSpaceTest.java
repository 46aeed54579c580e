package dev.reknit.cli.command;

import static dev.reknit.cli.PackedStore.files;
import static dev.reknit.cli.PackedStore.town;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.reknit.cli.ConfiguredStore;
import dev.reknit.cli.PackedStore;
import dev.reknit.cli.Shop;
import dev.reknit.runtime.Environment;
import dev.reknit.runtime.durable.Checkpoints;
import dev.reknit.runtime.durable.registry.Durables;
import dev.reknit.runtime.store.ReadOnlyFolder;
import dev.reknit.runtime.store.StoreFiles;
import java.io.IOException;
import java.nio.file.Path;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The disk space of removed objects. */
@Timeout(300)
class DiskSpaceTest {
    private static final int SHOPS = 100;

    @TempDir
    Path folder;

    private ConfiguredStore store() {
        return ConfiguredStore.in(folder).with("segmentBytes", 1 << 20);
    }

    private static void fill(int bytesEach) {
        for (int i = 0; i < SHOPS; i++) {
            Shop shop = new Shop(town(i));
            shop.sell("x".repeat(bytesEach / 2), 1);
            Checkpoints.release(shop);
        }
    }

    private static void removeAllBut(int kept) {
        IntStream.range(kept, SHOPS).forEach(each -> Checkpoints.remove(Shop.class, town(each)));
    }

    private long bytes() throws IOException {
        return StoreFiles.bytes(new ReadOnlyFolder(folder));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    @Tag("integration")
    void removals_freeDiskSpaceWithoutARequest(boolean packed) throws IOException {
        store().run(() -> {
            fill(300_000);
            if (packed) {
                PackedStore.compact();
            }
        });
        assertThat(bytes()).isGreaterThan(28 << 20);

        store().run(() -> {
            removeAllBut(2);
            // The end of a compaction may request the next.
            for (int i = 0; i < 4; i++) {
                Durables.of(Environment.current())
                        .known("default")
                        .submit(() -> {})
                        .join();
            }
        });

        assertThat(bytes()).isLessThan(12 << 20);
        store().run(() -> assertThat(Checkpoints.keys(Shop.class)).containsExactly(town(0), town(1)));
    }

    @Test
    void compactionOnRequest_leavesOnePackWithoutTheRemovedObjects() throws IOException {
        store().run(() -> {
            fill(10_000);
            PackedStore.compact();
            removeAllBut(90);
            PackedStore.compact();

            assertThat(Checkpoints.compact("default")).isGreaterThan(10 * 5_000);
            assertThat(Checkpoints.compact("default")).isLessThan(5_000);
            assertThatThrownBy(() -> Checkpoints.compact("other")).isInstanceOf(IllegalArgumentException.class);
        });

        assertThat(files(folder, ".snapshot")).hasSize(1);
        store().run(() -> assertThat(Checkpoints.keys(Shop.class)).hasSize(90));
    }
}
