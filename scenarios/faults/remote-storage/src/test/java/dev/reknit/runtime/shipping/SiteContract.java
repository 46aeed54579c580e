package dev.reknit.runtime.shipping;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.reknit.runtime.store.Folder;
import dev.reknit.runtime.store.FolderStore;
import dev.reknit.runtime.store.ReadOnlyFolder;
import dev.reknit.runtime.store.Store;
import dev.reknit.runtime.store.StoreException;
import dev.reknit.runtime.store.StoreFailedException;
import dev.reknit.runtime.store.StoreVerification;
import dev.reknit.sites.Launcher;
import dev.reknit.testkit.crash.SimulatedDisk;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The contract of every kind of site. The default build tests a sample of the moments, and {@code -Pslow} all. */
@Timeout(1_800)
abstract class SiteContract {
    private final int step = Boolean.getBoolean("reknit.slow") ? 1 : sample();

    Site site;

    /** Returns an empty site. */
    abstract String address();

    abstract int sample();

    @BeforeEach
    void open() throws IOException {
        site = Site.at(address(), null);
        assertThat(site.list()).isEmpty();
        site.prepare();
    }

    @AfterEach
    void close() {
        site.close();
    }

    @Test
    void object_isCreatedOnce() throws IOException {
        byte[] large = new byte[1 << 20];
        new Random(1).nextBytes(large);
        assertThat(site.read("one")).isNull();
        assertThat(site.create("one", large)).isTrue();
        assertThat(site.create("one", new byte[1])).isFalse();
        assertThat(site.read("one")).isEqualTo(large);
        assertThat(site.list()).containsExactly("one");
        assertThat(site.readRange("one", 5, large.length)).isEqualTo(Arrays.copyOfRange(large, 5, large.length));
        assertThat(site.readRange("none", 0, 1)).isNull();
        site.replace("one", new byte[3]);
        assertThat(site.sizes()).isEqualTo(Map.of("one", 3L));
        site.delete("one");
        site.delete("one");
        assertThat(site.list()).isEmpty();
    }

    @Test
    void launcherOfTheDistribution_fetchesTheStore(@TempDir Path folder) throws Exception {
        try (FirstPlace first = new FirstPlace(site)) {
            String typed = site.toString()
                    .replace("s3:", "S3:")
                    .replace("sftp:", "SFTP:")
                    .replace("=/", "=file:///");
            Launcher.in(folder).run(0, "standby", typed, "--to", "second", "--once");
            assertThat(StoreVerification.of(new ReadOnlyFolder(folder.resolve("second")))
                            .last())
                    .isEqualTo(first.counted);
        }
    }

    @Test
    void takeoverAtEachMomentOfShipping_keepsTheInvariants() throws IOException {
        atEachMoment("take-over while shipping", (moment, watched, second) -> {
            try (FirstPlace first = new FirstPlace(watched)) {
                watched.at(moment, () -> takeOver(site, second));
                workUntilEnded(first);
                return watched.end() && checkRules(first, second);
            }
        });
    }

    @Test
    void shippingAtEachMomentOfATakeover_keepsTheInvariants() throws IOException {
        atEachMoment("shipping while taking over", (moment, watched, second) -> {
            try (FirstPlace first = new FirstPlace(site)) {
                watched.at(moment, () -> workUntilEnded(first));
                takeOver(watched, second);
                return checkRules(first, second) && watched.end();
            }
        });
    }

    @Test
    void shippingInterruptedAtEachMoment_resumes() throws IOException {
        atEachMoment("shipping cut off", (moment, watched, second) -> {
            try (FirstPlace first = new FirstPlace(watched)) {
                watched.at(moment, SiteContract::cutOff);
                try {
                    first.work();
                } catch (IOException e) {
                    assertThat(e).hasMessage("cut off");
                }
                boolean came = watched.end();
                try (Folder folder = second.open()) {
                    assertThat(new Standby(site, null).update(folder).position())
                            .isGreaterThanOrEqualTo(first.counted);
                    checkWhole(folder);
                }
                first.append(1);
                first.ship();
                takeOver(site, second);
                return checkRules(first, second) && came;
            }
        });
    }

    @Test
    void takeoverInterruptedAtEachMoment_canBeRepeated() throws IOException {
        atEachMoment("take-over cut off", (moment, watched, second) -> {
            try (FirstPlace first = new FirstPlace(site)) {
                watched.at(moment, SiteContract::cutOff);
                try {
                    takeOver(watched, second);
                } catch (StoreException e) {
                    assertThat(e).hasMessageContaining("cut off");
                    second.crash(moment);
                    workUntilEnded(first);
                    takeOver(site, second);
                }
                return checkRules(first, second) && watched.end();
            }
        });
    }

    interface Trial {
        /** Returns false if there is no such moment. */
        boolean run(int moment, WatchedSite watched, SimulatedDisk second) throws IOException;
    }

    void atEachMoment(String what, Trial trial) throws IOException {
        int trials = 0;
        for (int moment = step / 3; ; moment += step, trials++) {
            try {
                if (!trial.run(moment, new WatchedSite(site), new SimulatedDisk())) {
                    break;
                }
            } catch (AssertionError | RuntimeException e) {
                throw new AssertionError("moment " + moment + ": " + e.getMessage(), e);
            }
            for (String each : site.list()) {
                site.delete(each);
            }
        }
        assertThat(trials).isPositive();
        System.out.println(getClass().getSimpleName() + ", " + what + ": " + trials + " moments");
    }

    private static void cutOff() throws IOException {
        throw new IOException("cut off");
    }

    static void workUntilEnded(FirstPlace first) throws IOException {
        try {
            first.work();
        } catch (StoreFailedException e) {
            assertThat(e).hasMessageContaining("has taken over");
        }
    }

    static void takeOver(Site from, SimulatedDisk second) throws IOException {
        try (Folder folder = second.open()) {
            new Standby(from, null).takeOver(folder, SiteContract::checkWhole);
        }
    }

    static void checkWhole(Folder folder) {
        assertThat(StoreVerification.of(folder).flaws()).isEmpty();
    }

    boolean checkRules(FirstPlace first, SimulatedDisk disk) throws IOException {
        first.checkpoint();
        assertThatThrownBy(first::ship).as("first contact").hasMessageContaining("has taken over");
        disk.crash(1);
        Standby standby = new Standby(site, null);
        try (Store second = FolderStore.open(disk.open(), FirstPlace.SETTINGS);
                Folder third = new SimulatedDisk().open()) {
            long cut = second.durable();
            assertThat(cut).as("has all that counted as shipped").isGreaterThanOrEqualTo(first.counted);
            assertThat(FirstPlace.records(second, second.first()))
                    .containsExactlyElementsOf(first.acknowledged.subSet(second.first(), cut + 1));
            assertThat(standby.update(third).position())
                    .as("nothing later is accepted")
                    .isEqualTo(cut);
            assertThat(standby.reach(first.store.files())).isEqualTo(cut);
            assertThat(FirstPlace.records(first.store, cut + 1))
                    .as("the rest is kept")
                    .containsExactlyElementsOf(first.acknowledged.tailSet(cut + 1));
        }
        assertThatThrownBy(first::restart).hasMessageContaining("has taken over");
        return true;
    }
}
