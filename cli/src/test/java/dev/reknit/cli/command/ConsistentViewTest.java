package dev.reknit.cli.command;

import static dev.reknit.cli.PackedStore.town;
import static dev.reknit.cli.Shops.run;
import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.cli.ConfiguredStore;
import dev.reknit.cli.PackedStore;
import dev.reknit.cli.Shop;
import dev.reknit.cli.Shops;
import dev.reknit.cli.inspect.Findings;
import dev.reknit.cli.inspect.StoreInventory;
import dev.reknit.cli.location.StoreLocation;
import dev.reknit.runtime.store.Folder;
import dev.reknit.runtime.store.StoreView;
import java.nio.file.Path;
import java.time.Instant;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Commands see a store as of one moment, now or in the past. */
@Tag("integration")
@Timeout(300)
class ConsistentViewTest {
    private final Shops shops = new Shops();

    @TempDir
    Path root;

    private Path folder;
    private Path backups;

    @BeforeEach
    void name() {
        folder = root.resolve("store");
        backups = root.resolve("backups");
    }

    @Test
    void pinnedStore_isUnchangedByCompactionAndErasure() {
        ConfiguredStore.in(folder).run(() -> {
            shops.sellInAll(20);
            Shops.compact();
            shops.sell(1);
            Folder pinned = new StoreLocation(folder).pin();
            shops.sellInAll(30);
            Shops.compact();
            shops.delete(1);

            Findings found = Findings.of(pinned, null);
            assertThat(found.exitCode()).as("%s", found).isZero();
            try (StoreView view = StoreView.of(pinned, null)) {
                assertThat(StoreInventory.of(view).all()).hasSize(20);
            }
        });
    }

    @Test
    void exportAndVerify_succeedWhileTheStoreIsCompacted() {
        ConfiguredStore.in(folder).run(() -> {
            shops.sellInAll(20);
            CompletableFuture<Void> reader = CompletableFuture.runAsync(() -> {
                for (int i = 0; i < (Boolean.getBoolean("reknit.slow") ? 100 : 4); i++) {
                    assertThat(run(0, "export", folder).lines()).hasSize(20);
                    assertThat(run(0, "verify", folder)).doesNotContain("incomplete");
                }
            });
            while (!reader.isDone()) {
                shops.sell(1, 2, 3);
                PackedStore.fillSegment();
                PackedStore.compact();
            }
            reader.join();
        });
    }

    /** Returns a time after all that has happened, and before all that will. */
    private static Instant moment() {
        long now = System.currentTimeMillis();
        while (System.currentTimeMillis() < now + 2) {
            Thread.onSpinWait();
        }
        return Instant.ofEpochMilli(now + 1);
    }

    /** Runs two actions between two backups, and returns a moment between the actions. */
    private Instant fill(Runnable before, Runnable after) {
        AtomicReference<Instant> moment = new AtomicReference<>();
        ConfiguredStore.in(folder)
                .with("backup.to", backups)
                .with("backup.every", "1h")
                .run(() -> {
                    shops.sellInAll(5);
                    Shops.compact();
                    Shops.backUp();
                    before.run();
                    moment.set(moment());
                    after.run();
                    Shops.backUp();
                });
        return moment.get();
    }

    @Test
    void restoreToAMoment_lacksTheObjectThatTheNextCallCreated() {
        Instant moment = fill(() -> shops.sell(1), () -> new Shop("later").sell("tea", 1));

        run(0, "restore", backups, "--to", root.resolve("past"), "--at", moment);

        assertThat(Shops.in(root.resolve("past"))).isEqualTo(shops.sales);
    }

    @Test
    void restoreToAMoment_lacksAnObjectThatWasDeletedBefore() {
        Instant moment = fill(() -> shops.delete(2), () -> new Shop(town(1)).sell("tea", 1));

        run(0, "restore", backups, "--to", root.resolve("past"), "--at", moment);

        assertThat(Shops.in(root.resolve("past"))).isEqualTo(shops.sales);
    }

    @Test
    void restoreToAMoment_saysThatALaterDeletionHasErasedRecords() {
        Instant moment = fill(() -> shops.sell(2), () -> shops.sell(1));
        ConfiguredStore.in(folder).run(() -> shops.sell(2));
        Instant later = moment();
        ConfiguredStore.in(folder).run(() -> {
            shops.sell(1);
            shops.delete(2);
        });
        Shops.backUp(folder, backups);

        run(0, "restore", backups, "--to", root.resolve("exact"), "--at", moment);
        assertThat(run(1, "restore", backups, "--to", root.resolve("past"), "--at", later))
                .contains("was deleted");
    }
}
