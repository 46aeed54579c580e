package dev.reknit.cli.command;

import static dev.reknit.cli.PackedStore.damage;
import static dev.reknit.cli.PackedStore.files;
import static dev.reknit.cli.PackedStore.town;
import static dev.reknit.cli.Shops.fileWith;
import static dev.reknit.cli.Shops.run;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.reknit.cli.ConfiguredStore;
import dev.reknit.cli.PackedStore;
import dev.reknit.cli.Shelf;
import dev.reknit.cli.Shop;
import dev.reknit.cli.Shops;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * A damaged block of a pack affects only the objects in it. A damaged journal segment that recovery does not need
 * affects none.
 *
 * <p>A number before the arguments of a command is its expected exit code: 0 for success, 1 if it has found a problem,
 * and 3 if it has failed.
 */
@Tag("integration")
@Timeout(300)
class LocalDamageTest {
    private static final int SHOPS = 100;

    private final Shops shops = new Shops();

    @TempDir
    Path root;

    private Path folder;

    @BeforeEach
    void name() {
        folder = root.resolve("store");
    }

    /** Checks the listed shops, and that each other one fails to load instead of starting empty. */
    private void assertOnlyOneBlockFails() {
        Map<String, Integer> found = PackedStore.load();
        assertThat(shops.sales).containsAllEntriesOf(found);
        assertThat(found).hasSizeGreaterThan(SHOPS / 2).doesNotContainKey(town(50));
        for (String each : shops.sales.keySet()) {
            if (!found.containsKey(each)) {
                assertThatThrownBy(() -> new Shop(each)).hasMessageContaining("--from");
            }
        }
    }

    @Test
    void damagedBlock_stopsNeitherPagingNorCompaction_butErasure() throws IOException {
        ConfiguredStore store = ConfiguredStore.in(folder);
        store.run(() -> {
            shops.sellInAll(SHOPS);
            Shops.compact();
        });
        damage(fileWith(folder, ".snapshot", town(50)), town(50));
        Path oldestSegment = files(folder, ".log").get(0);

        store.run(() -> {
            shops.sell(IntStream.range(SHOPS, 2 * SHOPS).toArray());
            Shops.compact();
            assertThat(oldestSegment).doesNotExist();
            assertOnlyOneBlockFails();
            assertThatThrownBy(() -> shops.delete(1)).hasMessageContainingAll("Nothing was deleted", "repair --from");
            shops.sell(1, 2);
            Shops.compact();
        });
        store.run(this::assertOnlyOneBlockFails);
        run(1, "verify", folder);
        assertThat(run(1, "repair", folder, "--yes")).contains(" to before ");
        run(0, "verify", folder);
        assertThat(shops.sales).containsAllEntriesOf(Shops.in(folder));
    }

    /** Commit 965233e2 wrote this store: a sale in each shop, damage to the block of shop 50, and the deletion of shop 1. */
    @Test
    void placeholderOfAnEarlierErasure_isReadAndRepaired() throws IOException {
        Files.createDirectory(folder);
        try (ZipInputStream zip = new ZipInputStream(getClass().getResourceAsStream("placeholder.zip"))) {
            for (ZipEntry each = zip.getNextEntry(); each != null; each = zip.getNextEntry()) {
                Files.copy(zip, folder.resolve(each.getName()));
            }
        }
        IntStream.range(0, SHOPS).filter(each -> each != 1).forEach(each -> shops.sales.put(town(each), 1));

        ConfiguredStore.in(folder).run(() -> {
            shops.sell(2);
            Shops.compact();
            assertOnlyOneBlockFails();
        });

        assertThat(run(1, "verify", folder)).contains("stands in for the damaged blocks");
        run(1, "repair", folder, "--yes");
        run(0, "verify", folder);
        assertThat(shops.sales).containsAllEntriesOf(Shops.in(folder));
    }

    @Test
    void packThatABackupHas_isNotReadAgain_soOnlyVerifyFindsItsDamage() throws IOException {
        Path backups = root.resolve("backups");
        ConfiguredStore.in(folder).run(() -> {
            shops.sellInAll(SHOPS);
            Shops.compact();
        });
        Shops.backUp(folder, backups);
        damage(fileWith(folder, ".snapshot", town(50)), town(50));

        Shops.backUp(folder, backups);

        run(1, "verify", folder);
        run(0, "restore", backups, "--backup", 2, "--to", root.resolve("restored"));
        assertThat(Shops.in(root.resolve("restored"))).isEqualTo(shops.sales);
    }

    @Test
    void segmentThatIsDamagedWhileTheStoreIsOpen_doesNotStopAnErasure() throws IOException {
        ConfiguredStore.in(folder)
                .with("backup.to", root.resolve("backups"))
                .with("backup.every", "1h")
                .run(() -> {
                    shops.sell(0);
                    Shops.backUp();
                    shops.sellInAll(20);
                    Shops.compact();
                    assertThatCode(() -> damage(files(folder, ".log").get(0), town(10)))
                            .doesNotThrowAnyException();
                    shops.delete(2);
                });

        assertThat(Shops.filesWith(folder, "", town(2))).isEmpty();
        assertThat(Shops.in(folder)).isEqualTo(shops.sales);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void badSegmentThatThePacksReplace_stopsNothing(boolean isDeleted) throws IOException {
        Path backups = root.resolve("backups");
        ConfiguredStore store =
                ConfiguredStore.in(folder).with("backup.to", backups).with("backup.every", "1h");
        store.run(() -> {
            shops.sell(0);
            Shops.backUp();
            shops.sellInAll(20);
            Shops.compact();
            shops.sell(1);
        });
        Path retained = files(folder, ".log").get(0);
        if (isDeleted) {
            Files.delete(retained);
        } else {
            damage(retained, town(10));
        }
        run(1, "verify", folder);

        store.run(() -> {
            assertThat(PackedStore.load()).isEqualTo(shops.sales);
            Shops.backUp();
            shops.delete(2);
            Shops.compact();
        });

        run(0, "verify", folder);
        assertThat(Shops.in(folder)).isEqualTo(shops.sales);
        long end = PackedStore.json(Shelf.run("backups", backups, "--json"))
                .get(0)
                .findValues("position")
                .get(1)
                .asLong();
        assertThat(run(3, "restore", backups, "--to", root.resolve("past"), "--at", end - 1))
                .contains("as it was then");
    }
}
