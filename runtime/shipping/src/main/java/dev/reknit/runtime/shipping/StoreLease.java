package dev.reknit.runtime.shipping;

import dev.reknit.runtime.lock.LeaseStore;
import dev.reknit.runtime.quorum.QuorumException;
import dev.reknit.runtime.quorum.QuorumLeaseStoreProvider;
import dev.reknit.runtime.store.Folder;
import dev.reknit.runtime.store.LogCursor;
import java.io.IOException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/** A lease in a quorum. The primary needs it to acknowledge calls, and a standby needs it to take over. */
final class StoreLease implements AutoCloseable {
    private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    private final LeaseStore leases;
    private final String name;
    private volatile long token;
    private volatile long untilNanos;

    /**
     * Creates a lease that is not yet held.
     *
     * @param folder the folder of the store, or of a copy of it
     */
    StoreLease(Terms.Guard guard, Folder folder, @Nullable ClassLoader loader) throws IOException {
        name = "store " + Long.toHexString(LogCursor.id(folder));
        leases = QuorumLeaseStoreProvider.open(guard.members(), guard.length(), loader);
    }

    /** Returns the description of the quorum without passwords, so that it may be stored. */
    Terms.Guard guard() {
        return new Terms.Guard(leases.toString(), leases.length());
    }

    /**
     * Acquires the lease, waiting for a dead holder's lease to expire if necessary. The wait can take two lease
     * lengths, because a quorum member that missed the last renewal only starts counting now.
     *
     * @throws IOException if the holder keeps renewing the lease
     */
    void take() throws IOException {
        long length = leases.length().toNanos();
        long began = System.nanoTime();
        while (true) {
            long before = System.nanoTime();
            try {
                LeaseStore.Answer answer = leases.take(name);
                if (answer.token() != 0) {
                    untilNanos = before + length;
                    token = answer.token();
                    return;
                }
                if (before - began > length * 5 / 2) {
                    throw new IOException(
                            answer.holder() + " is alive, and renews its lease in the quorum; stop it first");
                }
            } catch (QuorumException e) {
                if (before - began > length) {
                    throw new IOException(e.getMessage(), e);
                }
            }
            LockSupport.parkNanos(POLL_NANOS);
        }
    }

    /** Renews the lease. Returns false if another process has held it meanwhile. */
    boolean renew() {
        long before = System.nanoTime();
        boolean renewed = leases.renew(name, token);
        untilNanos = renewed ? before + leases.length().toNanos() : before;
        return renewed;
    }

    boolean isHeld() {
        return token != 0 && untilNanos - System.nanoTime() > 0;
    }

    @Override
    public void close() {
        long held = token;
        token = 0;
        try (leases) {
            if (held != 0) {
                leases.release(name, held);
            }
        } catch (QuorumException unreachable) {
            // If the release fails, the lease simply expires.
        }
    }
}
