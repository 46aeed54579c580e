package dev.reknit.cli.command;

import static dev.reknit.cli.PackedStore.damage;
import static dev.reknit.cli.PackedStore.files;
import static dev.reknit.cli.PackedStore.town;
import static dev.reknit.cli.Shops.fileWith;
import static dev.reknit.cli.Shops.run;
import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.cli.ConfiguredStore;
import dev.reknit.cli.PackedStore;
import dev.reknit.cli.Shop;
import dev.reknit.cli.Shops;
import dev.reknit.runtime.backup.BackupOptions;
import dev.reknit.runtime.backup.BackupRepository;
import dev.reknit.runtime.durable.Checkpoints;
import dev.reknit.runtime.store.DiskFolder;
import dev.reknit.runtime.store.Folder;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * {@code repair --from} restores the last good copy, and continues it with the store's own journal.
 *
 * <p>The copy is a backup, or the site to which the store is shipped. Files of a clone, of an abandoned history or of a
 * removed object must not be mistaken for the store's own. A number before the arguments of a command is its expected
 * exit code: 0 for success, 1 if it has found a problem, and 3 if it has failed.
 */
@Tag("integration")
@Timeout(300)
class RepairFromCopyTest {
    private static final int SHOPS = 100;

    private final Shops shops = new Shops();
    private Path root;
    private Path folder;
    private Path backups;

    @BeforeEach
    void name(@TempDir Path own) {
        root = own;
        folder = root.resolve("store");
        backups = root.resolve("backups");
    }

    private ConfiguredStore scheduled() {
        return ConfiguredStore.in(folder).with("backup.to", backups).with("backup.every", "1h");
    }

    /** Leaves a pack that no backup has. */
    private void fill(Runnable afterBackup) {
        scheduled().run(() -> {
            shops.sellInAll(SHOPS);
            Shops.compact();
            Shops.backUp();
            shops.sellInAll(SHOPS);
            afterBackup.run();
            Shops.compact();
            shops.sell(1, 50);
        });
    }

    private void assertRepairedFrom(Path copy) {
        assertThat(run(0, "repair", folder, "--from", copy, "--yes")).contains("Repaired without loss");
        run(0, "verify", folder);
        assertThat(Shops.in(folder)).isEqualTo(shops.sales);
    }

    @Test
    void packThatNoBackupHas_isRebuiltWhereverTheFolderIsNow() throws IOException {
        fill(() -> shops.remove(51));
        folder = Files.move(folder, root.resolve("mounted elsewhere"));
        damage(fileWith(folder, ".snapshot", town(50)), town(50));
        List<Path> before = files(folder, "");

        assertThat(run(1, "verify", folder, "--from", backups)).contains("backup 1 is restored", "nothing is lost");
        assertThat(files(folder, "")).isEqualTo(before);
        assertRepairedFrom(backups);
    }

    @Test
    void deletedObject_isNotRestoredFromTheBackup() throws IOException {
        fill(() -> shops.delete(51));
        Files.delete(fileWith(folder, ".snapshot", town(50)));

        assertRepairedFrom(backups);

        assertThat(Shops.filesWith(folder, "", town(51))).isEmpty();
    }

    @Test
    void checkpointThatNoBackupHas_isRebuiltFromTheJournal() throws IOException {
        fill(() -> {
            Shop shop = new Shop(town(7));
            shop.sell("saffron", 1);
            Checkpoints.checkpoint(shop);
            Checkpoints.release(shop);
        });
        Files.delete(fileWith(folder, ".snapshot", "saffron"));

        assertRepairedFrom(backups);
    }

    @Test
    void damagedRecord_comesFromTheBackup_andLaterOnesFromTheStore() throws IOException {
        ConfiguredStore.in(folder).run(() -> shops.sell(1, 2));
        Shops.backUp(folder, backups);
        ConfiguredStore.in(folder).run(() -> shops.sell(2, 3));
        damage(files(folder, ".log").get(0), town(1));

        assertRepairedFrom(backups);
    }

    @Test
    void truncatedSegment_getsTheRecordsOfTheBackup_andItsUnknownEndIsReported() throws IOException {
        ConfiguredStore.in(folder).run(() -> shops.sellInAll(10));
        Shops.backUp(folder, backups);
        Path segment = files(folder, ".log").get(0);
        Files.write(segment, Arrays.copyOf(Files.readAllBytes(segment), 1000));

        assertThat(run(1, "repair", folder, "--from", backups, "--yes")).contains("the end of the journal is missing");

        assertThat(Shops.in(folder)).isEqualTo(shops.sales);
    }

    @Test
    void shippedSite_repairsAPack() throws IOException {
        Path site = Files.createDirectory(root.resolve("site"));
        ConfiguredStore.in(folder).with("ship.to", site).run(() -> {
            shops.sellInAll(SHOPS);
            Shops.compact();
            shops.sell(50);
        });
        damage(fileWith(folder, ".snapshot", town(50)), town(50));

        assertRepairedFrom(site);
    }

    @Test
    void blockThatWasDamagedDuringACompaction_getsItsLaterChangesBack() throws IOException {
        ConfiguredStore.in(folder).run(() -> {
            shops.sellInAll(SHOPS);
            Shops.compact();
        });
        Shops.backUp(folder, backups);
        ConfiguredStore.in(folder).run(() -> shops.sellInAll(SHOPS));
        damage(fileWith(folder, ".snapshot", town(50)), town(50));
        for (int i = 0; i < 2; i++) {
            ConfiguredStore.in(folder).run(() -> {
                shops.sell(1);
                Shops.compact();
            });
        }

        assertRepairedFrom(backups);
    }

    @Test
    void backupOfAnAbandonedHistory_isNotUsed() throws IOException {
        ConfiguredStore.in(folder).run(() -> shops.sell(1));
        Shops.backUp(folder, backups);
        ConfiguredStore.in(folder).run(() -> new Shop("abandoned").sell("rice", 1));
        Shops.backUp(folder, backups);
        run(0, "restore", backups, "--backup", 1, "--to", folder, "--replace");
        ConfiguredStore.in(folder).run(() -> shops.sell(2, 3));
        damage(files(folder, ".log").get(0), town(2));
        shops.sales.remove(town(2));

        assertThat(run(1, "repair", folder, "--from", backups, "--yes"))
                .contains("is unreadable")
                .doesNotContain("backup 2");

        assertThat(Shops.in(folder)).isEqualTo(shops.sales);
    }

    private void pruneJournal() {
        ConfiguredStore.in(folder).run(() -> {
            shops.sell(99);
            Shops.compact();
        });
    }

    /** Sells an item in the shop "york", and returns the checkpoint file that has the sale. */
    private static Path checkpoint(Path store, String item) throws IOException {
        ConfiguredStore.in(store).run(() -> {
            Shop shop = new Shop("york");
            shop.sell(item, 1);
            Checkpoints.checkpoint(shop);
            Checkpoints.release(shop);
        });
        return fileWith(store, ".snapshot", item);
    }

    @Test
    void newerBackupOfAClone_doesNotDisplaceTheStoresOwn() throws IOException {
        Path clone = root.resolve("clone");
        ConfiguredStore.in(folder).run(() -> shops.sell(1));
        run(0, "copy", folder, clone);
        Path file = checkpoint(folder, "saffron");
        pruneJournal();
        Shops.backUp(folder, backups);
        assertThat(checkpoint(clone, "pepper").getFileName()).isEqualTo(file.getFileName());
        Shops.backUp(clone, backups);
        Files.delete(file);

        run(0, "repair", folder, "--from", backups, "--yes");

        assertThat(run(0, "show", folder, "Shop", "york")).contains("saffron").doesNotContain("pepper");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void checkpointOfAnAbandonedHistory_isNotTaken_orReportedIfThatHasNoId(boolean hasId) throws IOException {
        ConfiguredStore.in(folder).run(() -> shops.sell(1));
        Shops.backUp(folder, backups);
        checkpoint(folder, "pepper");
        Shops.backUp(folder, backups);
        run(0, "restore", backups, "--backup", 1, "--to", folder, "--replace");
        if (!hasId) { // As after a restore by an earlier release.
            Files.delete(folder.resolve("journal-history"));
            Files.delete(folder.resolve("journal-history-copy"));
        }
        Path file = checkpoint(folder, "saffron");
        pruneJournal();
        Files.delete(file);

        assertThat(run(1, "repair", folder, "--from", backups, "--yes"))
                .contains(
                        hasId
                                ? "\"york\" is lost"
                                : "\"york\" comes from backup 2, which may belong to a clone, or to a history");
    }

    @Test
    void checkpointOfARemovedObject_isNotTakenForThatOfItsSuccessor() throws IOException {
        Path removed = checkpoint(folder, "pepper");
        Shops.backUp(folder, backups);
        ConfiguredStore.in(folder).run(() -> Checkpoints.remove(Shop.class, "york"));
        assertThat(checkpoint(folder, "saffron")).isEqualTo(removed);
        pruneJournal();
        Files.delete(removed);

        assertThat(run(1, "repair", folder, "--from", backups, "--yes")).contains("\"york\" is lost");

        assertThat(run(0, "export", folder)).doesNotContain("pepper");
    }

    @Test
    void packThatARepairHasDropped_isNotTakenForItsSuccessor() throws IOException {
        ConfiguredStore.in(folder).run(() -> {
            shops.sell(1, 2);
            PackedStore.compact();
        });
        Shops.backUp(folder, backups);
        Path pack = fileWith(folder, ".snapshot", town(1));
        damage(pack, town(1));
        run(0, "repair", folder, "--yes");
        pruneJournal();
        Files.delete(pack);

        assertThat(run(1, "repair", folder, "--from", backups, "--yes")).doesNotContain("is intact in backup 1");

        run(0, "verify", folder);
    }

    @Test
    void backupAfterTheLossOfTheOnlySegment_doesNotHideTheEarlierOnes() throws IOException {
        ConfiguredStore.in(folder).run(() -> shops.sell(1, 2));
        Shops.backUp(folder, backups);
        Files.delete(files(folder, ".log").get(0));
        try (BackupRepository repository = BackupRepository.open(backups)) {
            assertThat(repository.backUp(folder, BackupOptions.DEFAULTS).hasDamagedStore())
                    .isTrue();
        }

        assertThat(run(1, "repair", folder, "--from", backups, "--yes")).contains("the end of the journal is missing");

        assertThat(Shops.in(folder)).isEqualTo(shops.sales);
    }

    @Test
    void backupsOfAnotherStore_areRejected() throws IOException {
        ConfiguredStore.in(root.resolve("other")).run(() -> shops.sell(1));
        Shops.backUp(root.resolve("other"), backups);
        ConfiguredStore.in(folder).run(() -> shops.sell(1, 2));
        damage(files(folder, ".log").get(0), town(1));

        assertThat(run(3, "repair", folder, "--from", backups, "--yes")).contains("There is no copy of the store");
    }

    @Test
    void api_restoresTheFilesThatBackupsHave() throws IOException {
        ConfiguredStore.in(folder).run(() -> {
            shops.sellInAll(20);
            Shops.compact();
            shops.sell(30, 31);
        });
        Shops.backUp(folder, backups);
        damage(fileWith(folder, ".snapshot", town(5)), town(5));
        damage(fileWith(folder, ".log", town(30)), town(30));

        try (BackupRepository repository = BackupRepository.open(backups);
                Folder store = DiskFolder.open(folder)) {
            String source = repository.backups().get(0).source();
            assertThat(repository.mendStore(store, source, List.of(), false)).hasSize(2);
            assertThat(repository.mendStore(store, source, List.of(), true)).hasSize(2);
        }

        assertThat(Shops.in(folder)).isEqualTo(shops.sales);
    }
}
