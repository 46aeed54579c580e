package dev.reknit.cli.command;

import static dev.reknit.cli.PackedStore.files;
import static dev.reknit.cli.PackedStore.town;
import static dev.reknit.cli.Shops.run;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.reknit.cli.PackedStore;
import dev.reknit.cli.ShippedShops;
import dev.reknit.cli.ShippedShops.Moment;
import dev.reknit.runtime.backup.BackupRepository;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * No restore destroys acknowledged calls, unless the operator discards them.
 *
 * <p>By default, a restore keeps the store that it replaces as the backup "replaced-store". A restored store that ships
 * does not start if it is only a copy, or if its site, the target of log shipping, has calls that the restore has not
 * seen. A number before the arguments of a command is its expected exit code: 0 for success, 1 if it has found a
 * problem, and 3 if it has failed.
 */
@Tag("integration")
@Timeout(300)
class OperatorMistakesTest {
    private ShippedShops service;

    @BeforeEach
    void prepare(@TempDir Path root) throws IOException {
        service = new ShippedShops(root);
    }

    /** Sells in each shop, and returns the moment after each sale. The first run ends with a backup. */
    private List<Moment> sell(int... shops) {
        List<Moment> moments = new ArrayList<>();
        service.serve(() -> {
            for (int each : shops) {
                service.shops.sell(each);
                moments.add(service.mark());
            }
        });
        return moments;
    }

    private String restore(int code, Object... options) {
        return service.reknit(
                code,
                Stream.concat(Stream.of("restore", service.backups, "--to", service.folder), Stream.of(options))
                        .toArray());
    }

    /** Restores into a new folder, which becomes that of the service, and returns the sales in it. */
    private Map<String, Integer> salesOf(Object... options) {
        service.folder = service.newFolder();
        restore(0, options);
        return ShippedShops.salesIn(service.folder, service.keys);
    }

    private void assertStartFails(String... advice) {
        assertThatThrownBy(service::load).hasMessageContainingAll(advice);
        service.notices.clear();
    }

    @Test
    void testCopy_takesNeitherSiteNorBackups_evenAfterARefresh() {
        service.with("ship.maxLoss", "0s").with("backup.keep", "1 latest");
        Moment backedUp = sell(1).get(0);
        Path production = service.folder;
        service.folder = service.newFolder();
        restore(0);
        assertStartFails("is a copy", "--replace --site");
        restore(0, "--replace");
        assertStartFails("is a copy");
        service.reknit(0, "restore", service.site, "--to", service.folder, "--replace", "--discard");
        assertStartFails("is a copy");

        service.with("ship.to", "");
        sell(2);

        service.with("ship.to", "" + service.site).folder = production;
        service.expect(backedUp.sales());
        service.assertStartsAndShips();
        assertThat(salesOf("--backup", 1)).isEqualTo(backedUp.sales());
    }

    @Test
    void refreshOfATestCopy_keepsIt_andLeavesTheChoiceOfBackupsAlone() {
        Moment production = sell(1).get(0);
        service.with("ship.to", "").with("backup.every", "0s").folder = service.newFolder();
        restore(0);
        Moment test = sell(2).get(0);

        restore(0, "--replace");

        assertThat(salesOf()).isEqualTo(production.sales());
        assertThat(salesOf("--backup", "replaced-store")).isEqualTo(test.sales());
    }

    @Test
    void siteWithUnseenCalls_failsTheStart_untilARestoreHasKeptThem() {
        Moment backedUp = sell(1).get(0);
        Moment last = sell(2, 3).get(1);
        service.folder = service.newFolder();
        restore(0, "--continue");
        assertStartFails("has not seen", "reknit takeover", "--site");

        assertThat(restore(0, "--replace", "--site", service.site)).contains("abandons", "is kept as backup");

        service.expect(backedUp.sales());
        service.serve(() -> service.shops.delete(1));
        service.assertStartsAndShips();
        assertThat(salesOf("--backup", "replaced-store")).isEqualTo(last.sales());
    }

    @Test
    void siteWithoutLaterCalls_needsNoOption() {
        sell(1);
        service.load();
        service.load();
        service.folder = service.newFolder();

        restore(0, "--continue");

        service.assertStartsAndShips();
    }

    @Test
    void callsAfterTheRestore_areNotAbandoned() {
        sell(1);
        Path restored = service.newFolder();
        service.reknit(0, "restore", service.backups, "--to", restored, "--site", service.site);
        sell(2);

        service.folder = restored;
        assertStartFails("has not seen");
    }

    @Test
    void restoreByAnEarlierRelease_continues_andTheDisplacedStoreCanReturn() throws IOException {
        Moment backedUp = sell(1).get(0);
        sell(2);
        Path production = service.folder;
        service.folder = service.newFolder();
        restore(0, "--site", service.site);
        Files.delete(service.folder.resolve("shipping")); // Earlier releases did not record what they had seen.
        assertThat(service.load()).isEqualTo(backedUp.sales());

        service.folder = production;
        assertStartFails("To return to this store");
        service.reknit(0, "backup", production, "--to", service.backups, "--name", "mine");
        restore(0, "--backup", "mine", "--replace", "--site", service.site);

        service.assertStartsAndShips();
    }

    @Test
    void outdatedVolume_neitherAbandonsNorHidesTheCallsOfTheSite() throws IOException {
        sell(1);
        Moment early = sell(2, 3).get(0);
        Path snapshot = Files.createDirectory(service.newFolder());
        for (Path each : files(service.folder, "")) {
            Files.copy(each, snapshot.resolve(each.getFileName()));
        }
        Moment late = sell(4, 5).get(0);
        Files.move(service.folder, service.newFolder());
        Files.move(snapshot, service.folder);

        restore(0, "--replace", "--at", early.time());
        assertStartFails("has not seen");
        restore(0, "--replace", "--at", late.time(), "--site", service.site);

        assertThat(service.load()).isEqualTo(late.sales());
    }

    @Test
    void momentsInARow_areAllReached_andRetentionKeepsTheReplacedStore() {
        service.with("ship.to", "");
        Moment backedUp = sell(1).get(0);
        List<Moment> moments = sell(2, 3, 4);

        for (int each : new int[] {0, 1, 0, 2, 1}) {
            restore(0, "--replace", "--at", moments.get(each).time());
            assertThat(ShippedShops.salesIn(service.folder, service.keys))
                    .isEqualTo(moments.get(each).sales());
        }
        restore(0, "--replace");
        assertThat(service.with("backup.keep", "1 latest").load()).isEqualTo(backedUp.sales());
        restore(0, "--replace", "--backup", 2);

        assertThat(service.load()).isEqualTo(moments.get(2).sales());
    }

    @Test
    void wrongMomentAfterALostDisk_protectsTheNewestBackup() {
        service.with("ship.to", "").with("backup.keep", "1 latest");
        List<Moment> moments = sell(1, 2);
        service.folder = service.newFolder();

        restore(0, "--continue", "--at", moments.get(0).time());
        service.load();

        assertThat(salesOf("--backup", "former-store")).isEqualTo(moments.get(1).sales());
    }

    @Test
    void segmentOfAnAbandonedHistory_isNotTakenForOneOfTheSameSize() {
        service.with("ship.to", "").with("backup.every", "0s");
        Moment first = sell(1).get(0);
        for (int shop : new int[] {0, 2, 3}) {
            if (shop > 0) {
                restore(0, "--replace", "--backup", 1, "--discard");
                service.expect(first.sales());
                sell(shop);
            }
            service.reknit(0, "backup", service.folder, "--to", service.backups);
        }

        assertThat(salesOf()).containsOnlyKeys(town(1), town(3));
    }

    @Test
    void futureMomentOrUnwritableRepository_replacesNothing() {
        Moment backedUp = sell(1).get(0);
        sell(2);

        assertThat(restore(3, "--replace", "--at", Instant.now().plusSeconds(7_200)))
                .contains("in the future");
        try (BackupRepository locked = BackupRepository.open(service.backups)) {
            assertThat(restore(3, "--replace", "--lock-wait", 0)).contains("--discard", "" + locked);
            assertThat(ShippedShops.salesIn(service.folder, service.keys)).isEqualTo(service.shops.sales);
            restore(0, "--replace", "--discard");
        }

        assertThat(service.load()).isEqualTo(backedUp.sales());
    }

    @Test
    void damagedStore_isKeptByteForByte() throws IOException {
        sell(1);
        sell(2, 3, 4);
        Path segment = files(service.folder, ".log").get(0);
        PackedStore.damage(segment, 300);
        byte[] damaged = Files.readAllBytes(segment);

        restore(0, "--replace");

        service.folder = service.newFolder();
        restore(0, "--backup", "replaced-store");
        assertThat(service.folder.resolve(segment.getFileName())).hasBinaryContent(damaged);
        service.reknit(0, "repair", service.folder, "--from", service.backups, "--yes");
        assertThat(ShippedShops.salesIn(service.folder, service.keys)).isEqualTo(service.shops.sales);
    }

    @Test
    void labelledBackupsWithoutKeys_goOnAfterARestore() {
        service.with("ship.to", "").with("backup.every", "0s");
        sell(1);
        run(0, "backup", service.folder, "--to", service.backups, "--label", "north");
        List<Moment> moments = sell(2, 3, 4);

        restore(0, "--replace", "--at", moments.get(0).time());
        restore(0, "--replace", "--at", moments.get(1).time());

        run(0, "backup", service.folder, "--to", service.backups, "--label", "north");
        assertThat(salesOf()).isEqualTo(moments.get(1).sales());
    }

    @Test
    void storeWithinAFolder_isKept_andIsACopyElsewhere() throws IOException {
        Path parent = Files.createDirectory(service.newFolder());
        service.with("backup.every", "0s").folder = parent.resolve("shops");
        sell(1);
        service.reknit(0, "backup", parent, "--to", service.backups);
        Moment last = sell(2).get(0);

        service.reknit(0, "restore", service.backups, "--to", parent, "--replace");

        assertThat(salesOf("--backup", "replaced-store")).isEqualTo(last.sales());
        service.folder = service.newFolder();
        restore(0);
        service.folder = service.folder.resolve("shops");
        assertStartFails("is a copy");
    }

    @Test
    void rekeyOfAStore_opensNoUrl() throws IOException {
        service.with("ship.to", "");
        sell(1);
        Files.writeString(service.folder.resolve("backup-repository"), "sftp://ann@127.0.0.1/backups?key=***\n1");
        service.useKeys("k1", "k2");

        assertThat(service.reknit(0, "rekey", service.folder)).contains("was not checked. Keep the former keys");
    }
}
