package dev.reknit.runtime.shipping;

import dev.reknit.Durability;
import dev.reknit.runtime.store.ForwardingStore;
import dev.reknit.runtime.store.RecordEraser;
import dev.reknit.runtime.store.RecordWriter;
import dev.reknit.runtime.store.Snapshot;
import dev.reknit.runtime.store.SnapshotWriter;
import dev.reknit.runtime.store.StoreFailedException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * A store that is shipped to a site. It acknowledges a record only when its {@link Shipping} allows the
 * acknowledgement, and it fails if shipping fails.
 */
final class ShippedStore extends ForwardingStore {
    private final Shipping shipping;

    /**
     * The durable position when the store was opened. It keeps {@link #durable} from falling back to 0 until the first
     * shipment.
     */
    private final long positionAtOpen;

    private final AtomicLong appended = new AtomicLong();
    private final AtomicBoolean closed = new AtomicBoolean();

    /**
     * Whether each acknowledgement first waits for a shipment. {@link #end} sets this flag, and a failed shipment
     * clears it.
     */
    private volatile boolean catchesUpAtOnce;

    ShippedStore(Shipping shipping) {
        super(shipping.store());
        this.shipping = shipping;
        positionAtOpen = store.durable();
    }

    @Override
    public long append(int type, RecordWriter data, Durability durability) {
        shipping.check();
        long position = store.append(type, data, durability);
        appended.accumulateAndGet(position, Math::max);
        if (durability != Durability.ASYNC) {
            acknowledge(position);
        }
        return position;
    }

    @Override
    public void awaitDurable(long position, Durability durability) {
        store.awaitDurable(position, durability);
        acknowledge(position);
    }

    private void acknowledge(long position) {
        if (catchesUpAtOnce) {
            catchesUpAtOnce = shipping.catchUp(); // After a failure, later calls do not try again.
        }
        shipping.awaitAcknowledgeable(position);
    }

    /**
     * Returns the position of the last durable record. If no loss is allowed, a record counts as durable only once it
     * has been shipped to the site, so that other stores do not depend on it earlier.
     */
    @Override
    public long durable() {
        return Math.min(store.durable(), Math.max(positionAtOpen, shipping.safe()));
    }

    @Override
    public Snapshot writeSnapshot(long position, SnapshotWriter writer) {
        shipping.check();
        Snapshot written = store.writeSnapshot(position, writer);
        shipping.awaitAcknowledgeable(position);
        return written;
    }

    @Override
    public void erase(RecordEraser eraser) {
        shipping.beforeErasure();
        store.erase(eraser);
        shipping.afterErasure();
    }

    @Override
    public @Nullable StoreFailedException failure() {
        StoreFailedException own = shipping.failure();
        return own != null ? own : store.failure();
    }

    /**
     * Ships the remaining records and releases the lease. From now on the process may exit at any moment, so later
     * calls wait for the site as long as the site responds.
     */
    @Override
    public void end() {
        catchesUpAtOnce = true;
        shipRest();
        shipping.resign();
    }

    private void shipRest() {
        try {
            store.awaitDurable(appended.get());
        } catch (StoreFailedException ended) {
            // The records that were already durable are still shipped.
        }
        shipping.settle();
    }

    /** Ships the remaining records. Unlike {@link #end}, also stops shipping and closes the store. */
    @Override
    public void close() {
        if (!closed.getAndSet(true)) {
            try (store) {
                try {
                    shipRest();
                } finally {
                    shipping.stop();
                }
            }
        }
    }
}
