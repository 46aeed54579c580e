package dev.reknit.jdbc.folder;

import dev.reknit.jdbc.lease.Holder;
import dev.reknit.jdbc.lease.Leases;
import dev.reknit.runtime.Environment;
import dev.reknit.runtime.store.StoreLockedException;
import java.io.IOException;
import java.util.concurrent.TimeUnit;

/**
 * This process's lease on a store, which its {@link LeaseKeeper} renews until the lease is closed. An expired lease
 * remains usable as long as no other process has taken it, and each write checks for such a takeover.
 */
final class HeldLease implements AutoCloseable {
    private static final int LOOKS = 10;

    private final LeaseKeeper keeper;
    private final String place;
    private final long id;
    private final long token;
    private final WriteChain chain;

    private HeldLease(LeaseKeeper keeper, String place, Leases.Row row) {
        this.keeper = keeper;
        this.place = place;
        this.id = row.id();
        this.token = row.token();
        this.chain = new WriteChain(keeper.leases(), row, place);
    }

    /**
     * Acquires a lease. A current holder is given time to renew it, and is considered dead if it does not.
     *
     * @param name the name of the lease's row
     * @param place describes the leased resource, for messages
     * @throws StoreLockedException if a live process holds the lease, including this one
     */
    static HeldLease take(LeaseKeeper keeper, String name, String place) throws IOException {
        Leases leases = keeper.leases();
        long millis = keeper.millis();
        Holder self = Holder.ofThisProcess();
        Leases.Row before = leases.take(name, self, millis, -1);
        while (!before.holder().equals(self)) {
            if (before.holder().isHere()) {
                throw new StoreLockedException(
                        place, "this process, " + before.holder().words());
            }
            boolean isGone = before.holder().isGone();
            if (!isGone) {
                sleep(
                        leases.database().environment(),
                        Math.max(1, Math.min(before.expires() - before.now(), millis / LOOKS)));
            }
            Leases.Row row = leases.take(name, self, millis, isGone ? before.token() : -1);
            if (!row.holder().equals(self) && (row.token() != before.token() || row.expires() > before.expires())) {
                throw new StoreLockedException(place, row.holder().words());
            }
            before = row;
        }
        HeldLease held = new HeldLease(keeper, place, before);
        keeper.add(held);
        return held;
    }

    private static void sleep(Environment environment, long millis) throws IOException {
        try {
            environment.clock().sleep(TimeUnit.MILLISECONDS.toNanos(millis));
        } catch (InterruptedException stop) {
            Thread.currentThread().interrupt();
            throw new IOException(
                    "the thread was interrupted while it waited for the lease of a process that may have ended", stop);
        }
    }

    String place() {
        return place;
    }

    long id() {
        return id;
    }

    /** Returns the fencing token, which increases with each new holder. */
    long token() {
        return token;
    }

    WriteChain chain() {
        return chain;
    }

    /** Releases the lease, so that another process can acquire it. A second call has no effect. */
    @Override
    public void close() throws IOException {
        chain.close();
        keeper.release(this);
    }
}
