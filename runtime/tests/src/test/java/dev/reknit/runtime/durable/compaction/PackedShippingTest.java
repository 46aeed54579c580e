package dev.reknit.runtime.durable.compaction;

import static dev.reknit.runtime.durable.compaction.CompactionScenario.compact;
import static dev.reknit.runtime.durable.compaction.PackedHistory.store;
import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.Durability;
import dev.reknit.runtime.Environment;
import dev.reknit.runtime.durable.World;
import dev.reknit.runtime.durable.backup.DurableCopyAudit;
import dev.reknit.runtime.shipping.Site;
import dev.reknit.runtime.shipping.Standby;
import dev.reknit.runtime.store.Folder;
import dev.reknit.runtime.store.Snapshot;
import dev.reknit.runtime.store.Store;
import dev.reknit.runtime.store.StoreVerification;
import dev.reknit.runtime.store.StoreView;
import dev.reknit.runtime.store.Stores;
import dev.reknit.runtime.time.SystemTime;
import dev.reknit.testkit.crash.SimulatedDisk;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Shipping, standbys and takeovers of compacted stores, checked against a model. */
@Timeout(300)
@Tag("integration")
class PackedShippingTest {
    @TempDir
    Path folder;

    @ParameterizedTest
    @MethodSource("dev.reknit.runtime.durable.compaction.PackedRestoreTest#seeds")
    void synchronousShipping_givesTheStandbyEveryAcknowledgedChange(int seed) {
        PackedHistory history = new PackedHistory(seed);
        Folder copy = new SimulatedDisk().open();
        try (Standby standby = standby()) {
            with(history.open(new SimulatedDisk().open()), Map.of("ship.to", site(), "ship.maxLoss", "0s"), () -> {
                for (int round = 0; round < 4; round++) {
                    compact();
                    history.run(12);
                    standby.update(copy);
                    verify(copy, history);
                    if (history.keys == null) {
                        with(
                                null,
                                Map.of(
                                        "type",
                                        "standby",
                                        "ship.to",
                                        site(),
                                        "folder",
                                        folder.resolve("standby").toString()),
                                () -> assertThat(PackedHistory.states()).isEqualTo(history.model));
                    }
                }
                standby.takeOver(copy, files -> verify(files, history));
            });
        }
        history.check(copy, history.model);
    }

    @Test
    void compaction_keepsTheLogThatIsNotShipped() {
        PackedHistory history = new PackedHistory(0);
        SimulatedDisk disk = new SimulatedDisk();
        Folder copy = new SimulatedDisk().open();
        try (Standby standby = standby()) {
            with(history.open(disk.open()), Map.of("ship.to", site(), "ship.every", "1h"), () -> history.add(0));
            with(history.open(disk.open()), Map.of("ship.to", site(), "ship.every", "1h"), () -> {
                IntStream.range(0, 50).forEach(any -> history.add(0));
                compact();
                assertThat(store().first())
                        .isLessThanOrEqualTo(standby.update(copy).position() + 1);
            });
            standby.takeOver(copy, files -> verify(files, history));
        }
        assertThat(StoreView.of(copy, null).first())
                .as("the site drops the compacted log")
                .isGreaterThan(1);
        history.check(copy, history.model);
    }

    /** The writer of a pack waits for the shipper, which deletes the snapshots that it had pinned. */
    @Test
    void deletionOfASnapshot_doesNotWaitForOneThatIsBeingWritten() {
        try (Store store = World.open(new SimulatedDisk().open())) {
            long position = store.append(1, to -> to.putLong(1), Durability.SYNC);
            Snapshot old = store.writeSnapshot(position, output -> {});
            Snapshot written = store.writeSnapshot(
                    position,
                    output -> assertThat(CompletableFuture.runAsync(
                                    () -> store.deleteSnapshot(old), task -> new Thread(task).start()))
                            .succeedsWithin(Duration.ofMinutes(1)));
            assertThat(store.snapshots()).containsExactly(written);
        }
    }

    private String site() {
        return folder.resolve("site").toString();
    }

    private Standby standby() {
        return new Standby(Site.at(site(), null), null);
    }

    private static void verify(Folder files, PackedHistory history) {
        assertThat(StoreVerification.of(files).isDamaged()).isFalse();
        assertThat(new DurableCopyAudit().missingFiles(files, history.keys)).isEmpty();
    }

    /** Runs a process with a store, or, for null, with the one that the settings describe. */
    private static void with(Store store, Map<String, String> settings, Runnable process) {
        Environment environment = new Environment(SystemTime.INSTANCE, SystemTime.INSTANCE, null);
        settings.forEach((word, value) -> environment.configuration().set("reknit.store.default." + word, value));
        try (Environment.Binding bound = environment.bind()) {
            try {
                if (store != null) {
                    Stores.of(environment).bind(Stores.DEFAULT, store);
                }
                process.run();
            } finally {
                Stores.of(environment).close();
            }
        }
    }
}
