package dev.reknit.runtime.shipping;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;

import dev.reknit.runtime.backup.BackupOptions;
import dev.reknit.runtime.backup.BackupRepository;
import dev.reknit.runtime.durable.backup.BackupTarget;
import dev.reknit.runtime.store.BackupFile;
import dev.reknit.runtime.store.DiskFolder;
import dev.reknit.runtime.store.Folder;
import dev.reknit.runtime.time.Clock;
import dev.reknit.testkit.crash.SimulatedDisk;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The requests and bytes that a site sees, and the waiting for it, in virtual time. */
@Timeout(120)
class SiteUseTest {
    @TempDir
    Path folder;

    private WatchedSite site;
    private final SkippingClock clock = new SkippingClock();

    private static final class SkippingClock implements Clock {
        long nanos;

        @Override
        public long nanoTime() {
            return nanos;
        }

        @Override
        public void sleep(long more) {
            nanos += more;
        }
    }

    @BeforeEach
    void open() {
        site = new WatchedSite(new FolderSite(folder));
    }

    @Test
    void idleMinute_takesFiveRequests() throws IOException {
        try (FirstPlace first = new FirstPlace(site)) {
            first.sweep();
            site.requests = 0;
            long heartbeat = ShippingSettings.defaultHeartbeat(site).toSeconds();
            for (int second = 1; second <= 60; second++) {
                first.time.advance(Duration.ofSeconds(1));
                first.ship();
                assertThat(second % heartbeat != 0 || first.shipper.beat(false)).isTrue();
            }
            first.sweep();

            assertThat(site.requests).isEqualTo(5);
            assertThat(new Standby(site, null)
                            .update(new SimulatedDisk().open())
                            .time())
                    .isEqualTo(first.time.instant().truncatedTo(ChronoUnit.MILLIS));
        }
    }

    @Test
    void manySmallFiles_areBundledAndAChangeCostsItsOwnSize() throws IOException {
        try (FirstPlace first = new FirstPlace(site)) {
            for (int i = 0; i < 500; i++) {
                first.store.writeSnapshot(first.store.durable(), out -> {});
            }
            first.restart();
            first.ship();
            site.requests = 0;
            new Standby(site, null).update(new SimulatedDisk().open());
            assertThat(site.requests).isLessThan(10);

            site.bytesSent = 0;
            int changes = 110; // Includes a new index.
            for (int i = 0; i < changes; i++) {
                first.append(1);
                first.store.writeSnapshot(first.store.durable(), out -> {});
                first.ship();
            }
            assertThat(site.bytesSent / changes).isLessThan(1_500);
        }
    }

    @Test
    void earlierGenerations_areBoundedAndExpire() throws IOException {
        try (FirstPlace first = new FirstPlace(site)) {
            first.grace = Duration.ofHours(24);
            for (int hour = 0; hour < 20; hour++) {
                first.time.advance(Duration.ofHours(1));
                first.restart();
                first.checkpoint();
                first.ship();
                first.sweep();
            }
            Set<String> kept = new Standby(site, null).generations().keySet();
            assertThat(kept).contains("1-1", "20-1", "21-1").hasSizeLessThan(9);
            for (String each : kept) {
                Standby standby = new Standby(site, null);
                standby.useGeneration(each);
                standby.rehearse(new SimulatedDisk().open(), SiteContract::checkWhole);
            }

            first.time.advance(Duration.ofHours(25));
            first.sweep();

            assertThat(new Standby(site, null).generations()).containsOnlyKeys("21-1");
        }
    }

    @Test
    void crashedHolder_isSucceededFromAnotherFolderAfterItsSilence(@TempDir Path moved) throws IOException {
        try (Folder from = DiskFolder.open(moved.resolve("from"))) {
            grant(from).begin(() -> {});
            grant(from).begin(() -> {});
            assertThat(clock.nanos).as("the same folder does not wait").isZero();
        }
        try (Folder to = DiskFolder.open(Files.move(moved.resolve("from"), moved.resolve("to")))) {
            assertThat(grant(to).begin(() -> {}).token()).isEqualTo(3);
            assertThat(Duration.ofNanos(clock.nanos)).hasSeconds(50);
        }
    }

    private ShippingGrant grant(Folder store) throws IOException {
        return new ShippingGrant(site, store, 0, Terms.Guard.NONE, Duration.ofSeconds(30), clock);
    }

    @Test
    void silentWriter_losesTheLockAndChangesNothing() throws IOException {
        site.create(BackupFile.PACK.name(1), new byte[1]);
        try (Folder paused = new SiteFolder(site, SiteLock.take(site, Duration.ZERO, clock));
                SiteLock next = SiteLock.take(site, BackupTarget.LOCK_WAIT, clock)) {
            next.check();
            assertThatThrownBy(() -> paused.delete(BackupFile.PACK.name(1))).hasMessageContaining("taken the lock");
        }
        assertThat(site.list()).containsExactly(BackupFile.PACK.name(1));
    }

    @Test
    void requestOrAnswerLostAtEachMomentOfABackup_isRetried(@TempDir Path above) throws IOException {
        Path file = Files.writeString(above.resolve("file"), "text");
        int moment = 0;
        do {
            site = new WatchedSite(new FolderSite(Files.createDirectory(folder.resolve("" + moment))));
            site.at(moment++, () -> {
                throw new IOException("cut off");
            });
            Site retrying = new RetryingSite(site, clock);
            try (BackupRepository backups = BackupRepository.open(
                    new SiteFolder(retrying, SiteLock.take(retrying, Duration.ZERO, clock)), null)) {
                backups.restore(backups.backUp(file, BackupOptions.DEFAULTS), above.resolve("" + moment));
            }
            assertThat(above.resolve("" + moment)).hasContent("text");
        } while (site.end());
        assertThat(moment).isGreaterThan(10);
    }

    @Test
    void holderWithASlowClock_isAlive() throws IOException {
        Terms.Term term = new Terms.Term(1, 1, false, "holder", Terms.Guard.NONE);
        long anHourAgo = clock.instant().minusSeconds(3_600).toEpochMilli();
        Runnable beat = () -> assertDoesNotThrow(() -> new Heartbeat(
                        term,
                        "there",
                        anHourAgo + clock.nanos / 1_000_000,
                        Duration.ofSeconds(30),
                        0,
                        0,
                        false,
                        false,
                        "")
                .send(site));
        beat.run();

        assertThat(Heartbeat.isAlive(site, 1, clock, beat::run)).isTrue();
    }
}
