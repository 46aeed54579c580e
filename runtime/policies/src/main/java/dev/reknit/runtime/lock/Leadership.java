package dev.reknit.runtime.lock;

import dev.reknit.runtime.Environment;
import dev.reknit.runtime.event.RuntimeCode;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Whether this program leads something. Once it does, that is so until it ends, or cannot renew its lease. */
final class Leadership implements AutoCloseable {
    private static final int RENEWALS = 3;

    /** How long nobody asks again who leads, where leases last as long as programs. */
    private static final long PAUSE_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final String name;
    private final LeaseStore store;
    private final Environment environment;
    private volatile @Nullable Lease lease;
    private @Nullable Renewal renewal;
    private boolean asked;
    private long askedNanos;

    Leadership(String name, LeaseStore store, Environment environment) {
        this.name = name;
        this.store = store;
        this.environment = environment;
    }

    /** The lease of this program; null if another one leads, or nobody can tell. */
    @Nullable
    Lease lease() {
        Lease known = lease;
        return known != null && known.whyLost() == null ? known : ask();
    }

    private synchronized @Nullable Lease ask() {
        Lease known = lease;
        if (known != null && known.whyLost() == null) {
            return known;
        }
        long length = store.length().toNanos();
        long now = environment.clock().nanoTime();
        if (asked && now - askedNanos < (length == 0 ? PAUSE_NANOS : length / RENEWALS)) {
            return null;
        }
        asked = true;
        askedNanos = now;
        try {
            if (known != null && !known.isUsed()) {
                giveUp(known);
            }
            LeaseStore.Answer answer =
                    store.take(name, LeaseRegistry.of(environment).seen(name));
            return answer.token() == 0 ? null : begin(answer.token(), now + length, length == 0);
        } catch (RuntimeException unreachable) {
            environment.publish(new LeaseEvent.Troubled(
                    name, RuntimeCode.LEADER_ELECTION_FAILED.with(unreachable).text()));
            return null;
        }
    }

    /** The store may count a lost lease as held still, and would give it to nobody. */
    private void giveUp(Lease lost) {
        if (renewal != null) {
            renewal.stop();
        }
        store.release(name, lost.number());
        lease = null;
    }

    private Lease begin(long token, long untilNanos, boolean isForGood) {
        Lease begun = new Lease(name, token, environment.clock(), untilNanos, isForGood);
        if (renewal != null) {
            renewal.stop();
        }
        renewal = new Renewal(begun, store, environment);
        renewal.start();
        lease = begun;
        environment.publish(new LeaseEvent.Leading(name, token));
        return begun;
    }

    /** Lets another program lead at once, unless work goes on here. */
    @Override
    public synchronized void close() {
        Lease known = lease;
        if (renewal != null) {
            renewal.stop();
        }
        if (known != null && known.isForGood()) {
            known.whenUnused(() -> resign(known)); // It would never expire.
        } else if (known != null && known.whyLost() == null) {
            resign(known);
        }
    }

    private synchronized void resign(Lease known) {
        if (known.equals(lease) && !known.isUsed()) {
            lease = null;
            asked = false;
            store.release(name, known.number());
        }
    }
}
