package dev.reknit.cli.command;

import static dev.reknit.cli.PackedStore.damage;
import static dev.reknit.cli.PackedStore.files;
import static dev.reknit.cli.PackedStore.town;
import static dev.reknit.cli.Shops.run;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.reknit.cli.PackedStore;
import dev.reknit.cli.ShippedShops;
import dev.reknit.cli.ShippedShops.Moment;
import dev.reknit.cli.Shops;
import dev.reknit.runtime.store.DiskFolder;
import dev.reknit.runtime.store.Folder;
import dev.reknit.runtime.store.internal.History;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/**
 * Restores to a moment, and how the restored store continues with its backups and its site.
 *
 * <p>A restore begins a new <i>history</i> of the journal, and <i>abandons</i> the calls after its moment. The
 * <i>site</i> is the target of log shipping. A number before the arguments of a command is its expected exit code: 0
 * for success, 1 if it has found a problem, and 3 if it has failed.
 */
@Tag("integration")
@Timeout(300)
class AfterRestoreTest {
    private ShippedShops service;

    /** The first run ends with a backup. */
    @BeforeEach
    void start(@TempDir Path root) throws IOException {
        service = new ShippedShops(root);
        service.serve(() -> service.shops.sell(1));
    }

    /** Sells in a shop twice, and returns the moment in between. */
    private Moment sellTwice(int shop) {
        List<Moment> moment = new ArrayList<>();
        service.serve(() -> {
            service.shops.sell(shop);
            moment.add(service.mark());
            service.shops.sell(shop);
        });
        return moment.get(0);
    }

    private void backUp() {
        service.reknit(0, "backup", service.folder, "--to", service.backups);
    }

    private void replaceAt(Moment moment) {
        service.reknit(0, "restore", service.backups, "--to", service.folder, "--replace", "--at", moment.time());
        service.expect(moment.sales());
    }

    private void assertRestores(Moment moment, Object... from) {
        Path restored = service.newFolder();
        service.reknit(
                0,
                Stream.concat(Stream.of("restore", "--to", restored, "--at", moment.time()), Stream.of(from))
                        .toArray());
        assertThat(ShippedShops.salesIn(restored, service.keys)).isEqualTo(moment.sales());
    }

    @Test
    void restoredStore_continuesItsSiteAndItsBackups_andTheAbandonedHistoryStays() {
        Moment good = sellTwice(2);
        Moment abandoned = sellTwice(3);
        backUp();
        Path standby = service.newFolder();
        run(0, "standby", service.site, "--to", standby, "--once");

        replaceAt(good);

        service.assertStartsAndShips();
        assertThat(service.notices).singleElement().asString().contains("SHIPPING_HISTORY_ABANDONED");
        assertThat(service.listBackups())
                .extracting(
                        each -> each.get("name").asString(),
                        each -> each.get("history").asString().isEmpty())
                .extracting(each -> each.toList())
                .containsExactly(
                        List.of("", true), List.of("", true), List.of("replaced-store", true), List.of("", false));
        assertRestores(abandoned, service.backups);
        service.reknit(0, "takeover", service.site, "--to", standby);
        assertThat(ShippedShops.salesIn(standby, service.keys)).isEqualTo(good.sales());
    }

    @Test
    void abandonedBackups_expireUnderTheRetentionRules() {
        Moment good = sellTwice(2);
        service.serve(() -> service.shops.sellInAll(20));
        backUp();
        replaceAt(good);

        service.reknit(0, "backup", service.folder, "--to", service.backups, "--keep", "1 latest");

        assertThat(service.listBackups())
                .extracting(each -> each.get("name").asString())
                .containsExactly("replaced-store", "");
    }

    @Test
    void abandonedCallsThatNoBackupHas_stayAtTheSiteOverRestarts() {
        Moment good = sellTwice(2);
        Moment abandoned = sellTwice(3);
        replaceAt(good);
        service.reknit(0, "forget", service.backups, "replaced-store");
        for (int i = 0; i < 3; i++) {
            sellTwice(4);
        }

        assertRestores(abandoned, service.backups, "--site", service.site);
        assertRestores(good, service.backups);
        assertThat(service.reknit(1, "restore", service.backups, "--verify", "--at", abandoned.time()))
                .contains("was not reached");
    }

    @Test
    void eachTime_selectsTheHistoryOfThatTime() {
        List<Moment> moments = new ArrayList<>();
        for (int i = 0; i < 4; i++) {
            moments.add(sellTwice(10 + i));
            moments.add(sellTwice(20 + i));
            backUp();
            replaceAt(moments.get(i));
        }
        service.assertStartsAndShips();

        moments.forEach(each -> assertRestores(each, service.backups));
    }

    @Test
    void oneObject_comesFromAnAbandonedHistoryOnlyAlone() {
        Moment good = sellTwice(2);
        Moment abandoned = sellTwice(3);
        backUp();
        replaceAt(good);
        sellTwice(3);
        List<Object> restore = List.of(
                "restore",
                service.backups,
                "Shop",
                town(3),
                "--to",
                service.folder,
                "--replace",
                "--at",
                abandoned.time());

        assertThat(service.reknit(3, restore.toArray())).contains("--alone");
        service.reknit(0, Stream.concat(restore.stream(), Stream.of("--alone")).toArray());

        service.shops.sales.put(town(3), 1);
        service.assertStartsAndShips();
    }

    @Test
    void momentAfterTheNewestBackup_comesFromTheSite_orIsReported() {
        Moment moment = sellTwice(2);

        assertRestores(moment, service.site);
        assertRestores(moment, service.backups, "--site", service.site);
        assertThat(service.reknit(1, "restore", service.backups, "--verify", "--at", moment.time()))
                .contains("was not reached");
        assertThat(service.reknit(
                        1,
                        "restore",
                        service.site,
                        "--verify",
                        "--at",
                        service.mark().time()))
                .contains("was not reached");
    }

    @Test
    void dryRun_readsTheJournalOfTheStore_andChangesNothing() throws IOException {
        Moment moment = sellTwice(2);
        List<Path> before = files(service.folder, "");

        service.reknit(
                0, "restore", service.backups, "--to", service.folder, "--replace", "--at", moment.time(), "--dry-run");

        assertThat(files(service.folder, "")).isEqualTo(before);
        service.assertStartsAndShips();
    }

    @Test
    void testCopy_isRefreshedFromTheOriginal_notFromItsOwnJournal() {
        Path test = service.newFolder();
        service.reknit(0, "restore", service.backups, "--to", test);
        Moment moment = sellTwice(2);
        backUp();

        service.reknit(0, "restore", service.backups, "--to", test, "--replace", "--at", moment.time());

        assertThat(ShippedShops.salesIn(test, service.keys)).isEqualTo(moment.sales());
    }

    @Test
    void storeWhoseJournalIsDamagedBeforeTheMoment_isNotReplaced() throws IOException {
        service.serve(Shops::compact);
        Moment moment = sellTwice(2);
        damage(files(service.folder, ".log").get(0), 30_000);
        List<Path> before = files(service.folder, "");

        assertThat(service.reknit(
                        3, "restore", service.backups, "--to", service.folder, "--replace", "--at", moment.time()))
                .contains("repair --from");

        assertThat(files(service.folder, "")).isEqualTo(before);
        service.reknit(0, "restore", service.site, "--to", service.folder, "--replace", "--at", moment.time());
        service.expect(moment.sales());
        service.assertStartsAndShips();
    }

    @Test
    void storeWhoseJournalDoesNotReachBackToTheBackups_isNotReplaced() {
        service.with("backup.every", "0s").serve(Shops::compact);
        service.serve(Shops::compact);
        Moment moment = sellTwice(2);

        assertThat(service.reknit(
                        3, "restore", service.backups, "--to", service.folder, "--replace", "--at", moment.time()))
                .contains("Back it up first");

        service.assertStartsAndShips();
    }

    @Test
    void storeInANewFolder_succeedsItsOriginalAtTheSite() {
        Map<String, Integer> backedUp = service.mark().sales();
        sellTwice(2);
        Path former = service.folder;
        service.folder = service.newFolder();

        service.reknit(0, "restore", service.backups, "--to", service.folder, "--site", service.site);

        service.expect(backedUp);
        service.assertStartsAndShips();
        assertThat(service.listBackups())
                .extracting(each -> each.get("source").asString())
                .containsExactly("" + former, "" + former);
        assertThat(service.reknit(1, "stranded", former, service.site)).contains("Only here: 2 calls");
        service.folder = former;
        assertThatThrownBy(service::load).hasMessageContaining("reknit stranded");
    }

    @Test
    void storeWithoutASite_continuesItsBackupsOnlyIfDeclared() {
        service.with("ship.to", "");
        service.folder = service.newFolder();
        service.reknit(0, "restore", service.backups, "--to", service.folder, "--continue");
        service.load();
        service.folder = service.newFolder();
        service.reknit(0, "restore", service.backups, "--to", service.folder);
        service.load();

        List<String> sources = service.listBackups().stream()
                .map(each -> each.get("source").asString())
                .toList();
        assertThat(sources.get(1)).isEqualTo(sources.get(0)).isNotEqualTo(sources.get(2));
    }

    @Test
    void restoredStore_displacesNeitherARunningPrimaryNorALaterRestore() {
        Path primary = service.folder;
        Path restored = service.newFolder();
        service.reknit(0, "restore", service.backups, "--to", restored, "--continue");

        service.with("ship.heartbeat", "100ms").serve(() -> {
            service.folder = restored;
            assertThatThrownBy(service::load).hasMessageContaining("is running");
        });
        service.folder = primary;
        replaceAt(sellTwice(3));
        service.assertStartsAndShips();

        service.folder = restored;
        assertThatThrownBy(service::load).hasMessageContaining("cannot be shipped");
    }

    /** Dates the only branch of a restored store as a host with a wrong clock would have. */
    private static void skewClockOfRestore(Path store, Duration skew) throws IOException {
        int offsetOfBegan = Integer.BYTES + 4 * Long.BYTES;
        try (Folder folder = DiskFolder.open(store)) {
            History history = History.of(folder);
            assertThat(history.branches()).hasSize(1);
            ByteArrayOutputStream out = new ByteArrayOutputStream();
            history.write(new DataOutputStream(out));
            byte[] bytes = out.toByteArray();
            ByteBuffer.wrap(bytes)
                    .putLong(offsetOfBegan, history.began().plus(skew).toEpochMilli());
            History.read(new DataInputStream(new ByteArrayInputStream(bytes))).saveIn(folder);
        }
    }

    @Test
    void skewedClockThatIsAhead_doesNotLetAStaleRestoreDisplaceTheCurrentStore() throws IOException {
        Path primary = service.folder;
        Path stale = service.newFolder();
        Map<String, Integer> backedUp = service.mark().sales();
        service.reknit(0, "restore", service.backups, "--to", stale, "--continue");
        skewClockOfRestore(stale, Duration.ofDays(1));
        replaceAt(sellTwice(2));
        service.with("backup.every", "0s").assertStartsAndShips();

        service.folder = stale;
        assertThatThrownBy(service::load).hasMessageContainingAll("cannot be shipped", "--replace --site", "takeover");
        service.folder = primary;
        service.notices.clear();
        service.assertStartsAndShips();

        // Only the site has the current history, so the remedy has to name it.
        service.folder = stale;
        service.reknit(0, "restore", service.backups, "--to", stale, "--replace");
        assertThatThrownBy(service::load).hasMessageContaining("--replace --site");
        service.reknit(0, "restore", service.backups, "--to", stale, "--replace", "--site", service.site);
        service.expect(backedUp);
        service.notices.clear();
        service.assertStartsAndShips();
    }

    @Test
    void skewedClockThatIsBehind_doesNotHinderASecondRestoreToAnEarlierMoment() throws IOException {
        Moment earlier = sellTwice(2);
        Moment later = sellTwice(3);
        backUp();
        replaceAt(later);
        service.assertStartsAndShips();

        replaceAt(earlier);
        skewClockOfRestore(service.folder, Duration.ofDays(-1));

        service.assertStartsAndShips();
        Moment moment = sellTwice(4);
        backUp();
        assertRestores(moment, service.backups);
    }

    @Test
    void skewedClockThatIsAhead_doesNotHideTheCallsOfARestoredStore() throws IOException {
        replaceAt(sellTwice(2));
        skewClockOfRestore(service.folder, Duration.ofDays(1));
        service.with("backup.every", "0s");
        Moment moment = sellTwice(3);

        assertRestores(moment, service.site);
        replaceAt(moment);

        assertThat(service.load()).isEqualTo(moment.sales());
    }

    @Test
    void skewedClockThatIsAhead_doesNotLetARestoreDiscardCalls() throws IOException {
        replaceAt(sellTwice(2));
        skewClockOfRestore(service.folder, Duration.ofDays(1));
        service.with("backup.every", "0s").serve(Shops::compact);
        service.serve(Shops::compact);
        Moment moment = sellTwice(3);

        assertThat(service.reknit(
                        3, "restore", service.backups, "--to", service.folder, "--replace", "--at", moment.time()))
                .contains("Back it up first");

        service.assertStartsAndShips();
    }

    @Test
    void takeoverOfAnEarlierGeneration_continuesTheSite_andKeepsTheLaterCallsThere() throws IOException {
        sellTwice(2);
        Map<String, Integer> earlier = service.mark().sales();
        String generation = newestGeneration();
        Moment abandoned = sellTwice(3);
        service.folder = service.newFolder();

        service.reknit(0, "takeover", service.site, "--to", service.folder, "--generation", generation);

        service.expect(earlier);
        service.assertStartsAndShips();
        assertRestores(sellTwice(4), service.site);
        assertRestores(abandoned, service.site);
    }

    private String newestGeneration() throws IOException {
        JsonNode all = PackedStore.json(service.attempt("generations", service.site, "--json"))
                .get(0)
                .get("generations");
        return all.properties().stream()
                .max(Comparator.comparingLong(
                        each -> each.getValue().get("position").asLong()))
                .orElseThrow()
                .getKey();
    }

    @Test
    void storeThatIsRestoredWithItsParentFolder_continuesAtTheSite() throws IOException {
        Path parent = Files.createDirectory(service.newFolder());
        Path repository = service.newFolder();
        service.with("backup.every", "0s").folder = Files.move(service.folder, parent.resolve("shops"));
        service.reknit(0, "backup", parent, "--to", repository);
        Map<String, Integer> backedUp = service.mark().sales();
        sellTwice(2);

        service.reknit(0, "restore", repository, "--to", parent, "--replace");

        service.expect(backedUp);
        service.assertStartsAndShips();
        assertThat(service.notices).singleElement().asString().contains("SHIPPING_HISTORY_ABANDONED");
    }

    @Test
    void twoRestoresWithoutAStart_replaceAHistoryThatNoBackupHas() {
        Moment first = sellTwice(2);
        Moment second = sellTwice(3);
        Moment third = sellTwice(4);
        backUp();
        replaceAt(third);
        service.with("backup.every", "0s").assertStartsAndShips();

        replaceAt(second);
        replaceAt(first);

        service.assertStartsAndShips();
    }

    @Test
    void restoreOverAStoreWithoutHistoryFiles_replacesTheHistoryThatItShipped() throws IOException {
        Moment moment = sellTwice(2);
        backUp();
        replaceAt(moment);
        service.with("backup.every", "0s").assertStartsAndShips();
        Files.delete(service.folder.resolve("journal-history"));
        Files.delete(service.folder.resolve("journal-history-copy"));

        replaceAt(moment);

        service.assertStartsAndShips();
    }

    @Test
    void copy_doesNotContinueAtTheSite() {
        Path copy = service.newFolder();
        service.reknit(0, "copy", service.folder, copy);

        service.folder = copy;
        assertThatThrownBy(service::load).hasMessageContaining("cannot be shipped");
    }

    @Test
    void standbyThatIsPromotedAsItIs_doesNotContinueAtTheSite() {
        Path standby = service.newFolder();
        run(0, "standby", service.site, "--to", standby, "--once");
        service.reknit(0, "takeover", service.site, "--to", standby, "--as-is");
        sellTwice(2);

        service.folder = standby;
        assertThatThrownBy(service::load).hasMessageContaining("cannot be shipped");
    }

    private Path copyFiles() throws IOException {
        Path copy = Files.createDirectory(service.newFolder());
        for (Path each : files(service.folder, "")) {
            Files.copy(each, copy.resolve(each.getFileName()));
        }
        return copy;
    }

    @Test
    void replacedStoreThatIsOlderThanTheSite_doesNotEndTheJournal() throws IOException {
        sellTwice(2);
        Path snapshot = copyFiles();
        Moment moment = sellTwice(3);
        Files.move(service.folder, service.newFolder());
        Files.move(snapshot, service.folder);

        service.reknit(
                0,
                "restore",
                service.backups,
                "--site",
                service.site,
                "--to",
                service.folder,
                "--replace",
                "--at",
                moment.time());

        service.expect(moment.sales());
        service.assertStartsAndShips();
    }

    @Test
    void formerPrimary_doesNotReachAMomentAfterTheTakeover() {
        sellTwice(2);
        Path first = service.folder;
        service.folder = service.newFolder();
        service.reknit(0, "takeover", service.site, "--to", service.folder);
        service.with("backup.every", "0s");
        Moment moment = sellTwice(3);

        assertThat(service.reknit(
                        1, "restore", service.backups, "--to", first, "--replace", "--at", moment.time(), "--dry-run"))
                .contains("was not reached", "--site");
        service.reknit(
                0,
                "restore",
                service.backups,
                "--site",
                service.site,
                "--to",
                first,
                "--replace",
                "--at",
                moment.time());
        assertThat(ShippedShops.salesIn(first, service.keys)).isEqualTo(moment.sales());
    }

    @Test
    void journalOfAFileCopy_isNotTakenForThatOfItsOriginal() throws IOException {
        Path staging = copyFiles();
        Files.move(service.folder, service.newFolder());
        service.folder = staging;
        service.with("ship.to", "").with("backup.every", "0s");
        Moment moment = sellTwice(2);

        service.reknit(3, "restore", service.backups, "--to", staging, "--replace", "--at", moment.time());
    }

    @Test
    void originalThatRunsOnBesideARestoredStore_needsTheHistoryToBeNamed() {
        Path restored = service.newFolder();
        service.reknit(0, "restore", service.backups, "--to", restored, "--continue");
        service.reknit(0, "backup", restored, "--to", service.backups);
        Moment moment = sellTwice(2);
        backUp();

        assertThat(service.reknit(3, "restore", service.backups, "--verify", "--at", moment.time()))
                .contains("--history");
        assertRestores(moment, service.backups, "--history", "original");
    }

    @Test
    void newestBackupOfASite_namesItsLaterRecords() {
        sellTwice(2);

        assertThat(service.reknit(0, "restore", service.site, "--to", service.newFolder()))
                .contains("reknit takeover");
    }

    @Test
    void formerPrimaryThatIsRestored_shipsAgain() {
        Moment moment = sellTwice(2);
        Path first = service.folder;
        service.folder = service.newFolder();
        service.reknit(0, "takeover", service.site, "--to", service.folder);
        sellTwice(3);
        service.folder = first;
        assertThatThrownBy(service::load).hasMessageContaining("has taken over");
        service.notices.clear();

        replaceAt(moment);

        service.assertStartsAndShips();
    }

    @Test
    void lostHistoryFiles_areRestoredFromEachOther_orFromTheSite() throws IOException {
        replaceAt(sellTwice(2));
        service.assertStartsAndShips();
        Path first = service.folder.resolve("journal-history");
        Path second = service.folder.resolve("journal-history-copy");
        byte[] history = Files.readAllBytes(first);

        damage(first, 10);
        service.assertStartsAndShips();
        assertThat(first).hasBinaryContent(history);

        Files.delete(first);
        Files.delete(second);
        service.assertStartsAndShips();
        assertThat(second).hasBinaryContent(history);
    }

    @Test
    void repair_takesNoPackOfAnAbandonedHistory() throws IOException {
        service.with("ship.to", "").with("backup.every", "0s");
        service.serve(() -> {
            service.shops.sellInAll(100);
            Shops.compact();
        });
        backUp();
        Map<String, Integer> first = service.mark().sales();
        service.serve(() -> {
            service.shops.sellInAll(100);
            service.shops.sellInAll(100);
            Shops.compact();
        });
        backUp();
        Path abandoned = files(service.folder, ".snapshot").get(0).getFileName();
        service.folder = service.newFolder();
        service.reknit(0, "restore", service.backups, "--backup", 2, "--to", service.folder, "--continue");
        service.expect(first);
        service.serve(() -> {
            service.shops.sellInAll(100);
            Shops.compact();
            for (int i = 0; i < 3; i++) {
                service.shops.sell(1, 2);
                Shops.compact();
            }
        });
        Files.delete(service.folder.resolve(abandoned));

        assertThat(service.reknit(1, "repair", service.folder, "--from", service.backups, "--yes"))
                .doesNotContain("backup 3", "nothing is lost");

        assertThat(service.shops.sales).containsAllEntriesOf(service.load());
    }

    @Test
    void repairAfterATakeover_usesTheBackupOfTheStoppedPrimary() throws IOException {
        service.serve(Shops::compact);
        service.reknit(0, "backup", service.folder, "--to", service.backups, "--keep", "1 latest");
        service.folder = service.newFolder();
        service.reknit(0, "takeover", service.site, "--to", service.folder);
        service.with("backup.every", "0s").serve(() -> service.shops.sell(2));
        Files.delete(files(service.folder, ".snapshot").get(0));

        service.reknit(0, "repair", service.folder, "--from", service.backups, "--yes");

        service.assertStartsAndShips();
    }

    @Test
    void planThatLosesARecord_namesTheSite() throws IOException {
        service.serve(() -> {
            service.shops.sellInAll(30);
            PackedStore.fillSegment();
        });
        damage(files(service.folder, ".log").get(0), 3_001);

        assertThat(service.reknit(1, "verify", service.folder, "--from", service.backups))
                .contains("Try first: --from " + service.site)
                .doesNotContain("Without --from");
        assertThat(service.reknit(0, "repair", service.folder, "--from", service.site, "--yes"))
                .doesNotContain("Without --from", "Try first");
        service.assertStartsAndShips();
    }

    @Test
    void planThatLosesOnlyEarlierMoments_namesTheSite() throws IOException {
        Moment moment = sellTwice(2);
        service.serve(Shops::compact);
        Files.delete(files(service.folder, ".log").get(0));

        assertThat(service.reknit(1, "verify", service.folder, "--from", service.backups))
                .contains("cannot be restored to their moments", "Try first: --from " + service.site)
                .doesNotContain("nothing is lost");
        assertThat(service.reknit(0, "repair", service.folder, "--from", service.site, "--yes"))
                .contains("nothing is lost");
        service.assertStartsAndShips();
        backUp();
        assertRestores(moment, service.backups);
    }

    @Test
    void repairWithLosses_leavesTheGoodStateAtTheSiteOverRestarts() throws IOException {
        service.serve(() -> {
            service.shops.sellInAll(30);
            PackedStore.fillSegment();
        });
        Moment good = sellTwice(2);
        damage(files(service.folder, ".log").get(0), 3_001);

        service.reknit(1, "repair", service.folder, "--yes");
        for (int i = 0; i < 3; i++) {
            sellTwice(3);
        }

        assertRestores(good, service.site);
    }

    @Test
    void erasure_doesNotShipLocalDamage() throws IOException {
        service.with("backup.every", "0s").serve(() -> {
            service.shops.sellInAll(100);
            Shops.compact();
            Shops.backUp();
        });
        damage(files(service.folder, ".snapshot").get(0), 1_000);

        service.serve(() -> assertThatThrownBy(() -> service.shops.delete(99))
                .hasMessageContainingAll("Nothing was deleted", "repair --from"));

        service.reknit(0, "takeover", service.site, "--dry-run");
        service.reknit(0, "repair", service.folder, "--from", service.backups, "--yes");
        for (Path each : files(service.folder, ".damaged")) {
            Files.delete(each);
        }
        service.notices.clear();
        service.serve(() -> service.shops.delete(99));
        service.assertStartsAndShips();
    }
}
