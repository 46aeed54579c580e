package dev.reknit.sites;

import static dev.reknit.sites.Terminal.reknit;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.reknit.runtime.backup.BackupOptions;
import dev.reknit.runtime.backup.BackupRepository;
import dev.reknit.runtime.durable.Checkpoints;
import dev.reknit.runtime.durable.backup.BackupTarget;
import dev.reknit.runtime.store.BackupFile;
import dev.reknit.sites.woven.Ledger;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** A shipped store as the only copy, on each kind of site. */
public abstract class ShippingContract extends Places {
    private String ship() {
        return "ship.to=" + site;
    }

    private String takeOver(int code, Object... more) {
        return reknit(
                code,
                Stream.concat(Stream.of("takeover", site, "--to", at("second")), Stream.of(more))
                        .toArray());
    }

    @Test
    void damagedThenLostCheckpoint_staysIntactAtTheSite() throws IOException {
        checkpointOnly(ship());
        String checkpoint = named(store, ".snapshot").get(0);
        for (boolean lose : List.of(false, true)) {
            damage(store, checkpoint, lose);
            assertThat(book("other", "later", ship(), "ship.grace=0s")).contains("SHIPPING_LOCAL_DAMAGE");
        }

        takeOver(0);

        assertThat(entries("second", "main")).containsExactly("precious");
        assertThat(entries("second", "other")).containsExactly("first", "later", "later");
    }

    @Test
    void damageToAFileThatWasNeverShipped_leavesTheSiteAsItWas() throws IOException {
        book("old", "shipped", ship());
        checkpointOnly();
        List<String> checkpoints = named(store, ".snapshot");
        flip(store, checkpoints.get(checkpoints.size() - 1), 0.8);

        assertThat(book("old", "held back", ship())).contains("SHIPPING_LOCAL_DAMAGE", "SHIPPING_INCOMPLETE");

        takeOver(0);
        assertThat(entries("second", "old")).containsExactly("shipped");
    }

    @Test
    void copyOfTheVolumeOrEmptyPod_displacesNoLiveHolder() throws IOException {
        Program production = start("store", ship(), "ship.maxLoss=0s", "ship.heartbeat=200ms");
        Ledger ledger = ledger(production, "main");
        ledger.book("one");
        Checkpoints.checkpoint(ledger);
        ledger.book("two");
        copy("store", "copy");

        assertThatThrownBy(() -> ledger(start("copy", ship()), "main")).hasMessageContaining("is running");
        assertThatThrownBy(() -> ledger(start("empty", ship(), "ship.restoreOnStart=on"), "main"))
                .hasMessageContaining("is running");
        ledger.book("three");
        production.close();

        for (int run = 0; run < 2; run++) {
            try (Program pod = start("empty", ship(), "ship.restoreOnStart=on")) {
                assertThat(ledger(pod, "main").entries()).containsExactly("one", "two", "three");
                assertThat(pod.notices.toString().contains("STORE_RESTORED_ON_START"))
                        .isEqualTo(run == 0);
            }
        }
    }

    @Test
    void expiredTerm_stopsNeitherShippingNorTakeover() throws IOException {
        assumeTrue(SLOW || !ship().contains("://"), "waits 50 seconds for the heartbeat of a remote site");
        try (Program program = start("store", ship(), "ship.maxLoss=0s", "ship.restoreOnStart=on")) {
            Ledger ledger = ledger(program, "main");
            site.delete("term-1");
            ledger.book("one");
            assertThat(site.list()).contains("term-1");
        }
        site.delete("term-1");
        site.delete("alive-1");
        assertThatThrownBy(() -> ledger(start("empty", ship()), "main")).hasMessageContaining("another store");
        book("main", "two", ship());
        site.delete("term-2");

        assertThat(takeOver(0)).contains("token 3");
        assertThat(entries("second", "main")).containsExactly("one", "two");
    }

    @Test
    void newestGenerationIsLost_takeoverOffersTheEarlierOne() throws IOException {
        book("main", "one", ship());
        book("main", "two", ship());
        for (String each : site.list()) {
            if (each.startsWith("store-2-")) {
                site.delete(each);
            }
        }

        assertThat(takeOver(3)).contains("--generation");
        List<String> listed = reknit(0, "generations", site).lines().toList();
        takeOver(0, "--generation", listed.get(listed.size() - 1).split(" ")[0]);

        assertThat(ledger(start("second", ship()), "main").entries()).containsExactly("one");
    }

    @Test
    void backupsAfterATakeover_areShippedBesideTheOldOnes() throws IOException {
        book("main", "one", ship(), "backup.to=" + at("old"), "backup.onShutdown=on");
        String old = reknit(0, "generations", site)
                .replaceFirst("(?s).*repository ", "")
                .strip();
        Files.delete(at("old").resolve(BackupFile.PACK.name(1)));
        assertThat(book("main", "two", ship(), "ship.grace=0s", "backup.to=" + at("old")))
                .contains("SHIPPING_LOCAL_DAMAGE");
        takeOver(0);
        try (Program second = start("second", ship(), "backup.to=" + at("new"), "backup.onShutdown=on")) {
            ledger(second, "main").book("three");
        }

        assertThat(reknit(0, "takeover", site, "--dry-run", "--backups", at("unused")))
                .contains("The newest is of");
        reknit(0, "restore", site, "--to", at("newest"));
        reknit(0, "restore", site, "--to", at("earlier"), "--repository", old);

        assertThat(entries("newest", "main")).containsExactly("one", "two", "three");
        assertThat(entries("earlier", "main")).containsExactly("one");
    }

    @Test
    void offSiteAge_isThatOfTheNewestCompleteBackup() {
        book("main", "one");
        try (BackupRepository backups = new BackupTarget("" + repository, null)
                .write(null, () -> Instant.now().minusSeconds(7_200), Duration.ZERO, "")) {
            backups.backUp(at("store"), BackupOptions.DEFAULTS);
        }
        Program program = start("store", ship(), "backup.to=" + repository, "backup.every=24h");
        ledger(program, "main");

        program.stores().end();

        assertThat(program.meter("ft.backup.offsite.age")).isBetween(7_190L, 8_000L);
    }
}
