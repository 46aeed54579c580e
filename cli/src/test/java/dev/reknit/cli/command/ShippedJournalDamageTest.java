package dev.reknit.cli.command;

import static dev.reknit.cli.PackedStore.damage;
import static dev.reknit.cli.PackedStore.files;
import static dev.reknit.cli.PackedStore.town;
import static dev.reknit.cli.Shops.run;
import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.cli.ConfiguredStore;
import dev.reknit.cli.PackedStore;
import dev.reknit.cli.Shops;
import dev.reknit.runtime.Environment;
import dev.reknit.runtime.event.StoreEvent;
import dev.reknit.runtime.store.DiskFolder;
import dev.reknit.runtime.store.Folder;
import dev.reknit.runtime.store.StoreLayout;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * The site, which is the target of log shipping, keeps the journal records that the store has lost. Packs replace those
 * records, so the store opens without them.
 */
@Tag("integration")
@Timeout(300)
class ShippedJournalDamageTest {
    private final Shops shops = new Shops();
    private final List<String> notices = new CopyOnWriteArrayList<>();

    @TempDir
    Path root;

    private Path folder;
    private Path site;
    private ConfiguredStore store;
    private int copies;

    @BeforeEach
    void configure() throws IOException {
        folder = root.resolve("store");
        site = Files.createDirectory(root.resolve("site"));
        store = ConfiguredStore.in(folder)
                .with("backup.to", root.resolve("backups"))
                .with("backup.every", "1h");
    }

    private void ship(Runnable application) {
        store.with("ship.to", site).with("ship.maxLoss", "0s").run(() -> {
            Environment.current().add(event -> {
                if (event instanceof StoreEvent.Noticed noticed) {
                    notices.add(noticed.what());
                }
            });
            assertThat(PackedStore.load()).isEqualTo(shops.sales);
            application.run();
        });
    }

    /** Ships a store that retains segments for its next backup, and returns the oldest segment. */
    private Path shipRetainedSegments() throws IOException {
        store.run(() -> {
            shops.sell(0);
            Shops.backUp();
            shops.sellInAll(20);
            Shops.compact();
        });
        ship(() -> shops.sell(1));
        assertThat(files(folder, ".start")).hasSize(1);
        return files(folder, ".log").get(0);
    }

    /** Returns the files of the site as a store, which is valid. */
    private Path download() {
        Path copy = root.resolve("copy" + copies++);
        run(0, "standby", site, "--to", copy, "--once");
        run(0, "takeover", site, "--to", copy, "--as-is");
        run(0, "verify", copy);
        return copy;
    }

    private void assertSiteHas(Path segment, byte[] content) {
        Path copy = download();
        assertThat(copy.resolve(segment.getFileName())).hasBinaryContent(content);
        assertThat(Shops.in(copy)).isEqualTo(shops.sales);
        assertThat(notices).anyMatch(each -> each.contains("SHIPPING_LOCAL_DAMAGE"));
    }

    /** Without the bounds, the store cannot notice the loss itself. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void lostSegment_staysAtTheSite(boolean losesBounds) throws IOException {
        Path segment = shipRetainedSegments();
        byte[] intact = Files.readAllBytes(segment);
        Files.delete(segment);
        if (losesBounds) {
            Files.delete(files(folder, ".bounds").get(0));
        }

        ship(() -> shops.sell(2));

        assertSiteHas(segment, intact);
    }

    @Test
    void segmentThatWasPrunedForSpace_isNotTakenForLost() throws IOException {
        Path segment = shipRetainedSegments();
        assertThat(download().resolve(segment.getFileName())).exists();
        try (Folder closed = DiskFolder.open(folder)) {
            StoreLayout.pruneRetained(closed, Long.MAX_VALUE);
        }

        ship(() -> shops.sell(2));

        assertThat(download().resolve(segment.getFileName())).doesNotExist();
        assertThat(notices).noneMatch(each -> each.contains("SHIPPING_LOCAL_DAMAGE"));
    }

    @Test
    void damagedSegment_staysIntactAtTheSite_untilAnErasure() throws IOException {
        Path segment = shipRetainedSegments();
        byte[] intact = Files.readAllBytes(segment);
        damage(segment, town(10));

        for (int run = 0; run < 2; run++) {
            ship(() -> shops.sell(2));
            assertSiteHas(segment, intact);
        }

        ship(() -> shops.delete(10));
        Path copy = download();
        assertThat(Shops.filesWith(copy, "", town(10))).isEmpty();
        assertThat(Shops.in(copy)).isEqualTo(shops.sales);
    }

    @Test
    void damagedNewestSegment_growsAtTheSite_untilItIsFull() throws IOException {
        ship(() -> {
            shops.sellInAll(20);
            PackedStore.compact();
        });
        assertThat(files(folder, ".log")).hasSize(1);
        Path segment = files(folder, ".log").get(0);
        String text = Files.readString(segment, StandardCharsets.ISO_8859_1);
        byte[] intact = Arrays.copyOf(Files.readAllBytes(segment), text.indexOf(town(19)));
        for (int offset = text.indexOf(town(2)); offset < intact.length; offset += 16) {
            damage(segment, offset);
        }

        for (int run = 0; run < 2; run++) {
            ship(() -> shops.sell(1, 2, 3));
            Path copy = download();
            assertThat(Files.readAllBytes(copy.resolve(segment.getFileName()))).startsWith(intact);
            assertThat(Shops.in(copy)).isEqualTo(shops.sales);
        }

        ship(() -> {
            for (int i = 0; i < 4; i++) {
                PackedStore.fillSegment();
                shops.sell(i);
            }
        });
        assertSiteHas(segment, Files.readAllBytes(segment));
    }
}
