package dev.reknit.runtime.shipping;

import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.Durability;
import dev.reknit.runtime.store.FolderStore;
import dev.reknit.runtime.store.FolderStoreSettings;
import dev.reknit.runtime.store.LogSettings;
import dev.reknit.runtime.store.Snapshot;
import dev.reknit.runtime.store.Store;
import dev.reknit.testkit.VirtualTime;
import dev.reknit.testkit.crash.SimulatedDisk;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableSet;
import java.util.TreeSet;

/** A store on a simulated disk and its real shipper, driven step by step. Each record contains its own position. */
final class FirstPlace implements AutoCloseable {
    static final FolderStoreSettings SETTINGS = FolderStoreSettings.DEFAULTS.withLog(
            LogSettings.DEFAULTS.withSegmentBytes(512).withBatchBytes(1024));

    final SimulatedDisk disk = new SimulatedDisk();
    final NavigableSet<Long> acknowledged = new TreeSet<>();
    PinnedStore store;

    /** The highest position that was ever reported as shipped. */
    long counted;

    private final Site site;
    final VirtualTime time = VirtualTime.manual();
    Duration grace = Duration.ZERO;
    Shipper shipper;
    private Sweeper sweeper;

    FirstPlace(Site site) throws IOException {
        this.site = site;
        open();
        append(1);
        ship();
    }

    private void open() throws IOException {
        store = new PinnedStore(FolderStore.open(disk.open(), SETTINGS));
        ShippingGrant grant =
                new ShippingGrant(site, store.files(), store.durable(), Terms.Guard.NONE, Duration.ofSeconds(30), time);
        shipper = new Shipper(store, site, grant, time, null, () -> {});
        sweeper = new Sweeper(site, grace, () -> {});
    }

    void restart() throws IOException {
        store.close();
        open();
    }

    /** Runs a workload with tails, new segments, created and deleted snapshots, pruning, sweeping and a restart. */
    void work() throws IOException {
        append(2);
        ship();
        checkpoint();
        ship();
        append(1);
        ship();
        sweep();
        restart();
        checkpoint();
        ship();
        sweep();
    }

    void append(int records) {
        for (int i = 0; i < records; i++) {
            long next = store.durable() + 1;
            acknowledged.add(store.append(1, to -> to.putLong(next), Durability.SYNC));
        }
    }

    void checkpoint() {
        append(13);
        List<Snapshot> older = store.snapshots();
        store.writeSnapshot(store.durable(), out -> {});
        older.forEach(store::deleteSnapshot);
        store.prune(store.durable() + 1);
    }

    void ship() throws IOException {
        assertThat(shipper.ship()).isTrue();
        counted = Math.max(counted, shipper.position());
    }

    boolean sweep() throws IOException {
        return shipper.sweep(sweeper);
    }

    static List<Long> records(Store store, long from) {
        List<Long> found = new ArrayList<>();
        store.read(from, (position, type, data) -> found.add(data.getLong()));
        return found;
    }

    @Override
    public void close() {
        store.close();
    }
}
