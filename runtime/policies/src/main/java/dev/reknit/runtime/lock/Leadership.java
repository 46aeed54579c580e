package dev.reknit.runtime.lock;

import dev.reknit.runtime.Environment;
import dev.reknit.runtime.event.RuntimeCode;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * The leader election for one name, as this process sees it. A leader keeps its lease until it shuts down or fails to
 * renew it.
 *
 * <p>The lease is reference-counted: the leadership holds one reference, and each running call another. It is renewed
 * until the last reference is released, so no successor starts beside a call that outlasts the shutdown. Thread-safe.
 */
final class Leadership implements AutoCloseable {
    /** The maximum number of requests that a follower sends to the store per lease duration. */
    private static final int REQUESTS_PER_LEASE = 3;

    /** The interval between a follower's requests if leases do not expire. */
    private static final long PAUSE_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final String name;
    private final LeaseStore store;
    private final Environment environment;
    private volatile @Nullable Term term;

    /** Whether {@link #askedNanos}, the end of the latest request to the store, limits the next request. */
    private boolean asked;

    private long askedNanos;

    /** One period of leadership. */
    private record Term(Lease lease, Renewal renewal, AtomicBoolean resigned) {
        /** Releases the leadership's own reference. Idempotent. */
        void resign() {
            if (!resigned.getAndSet(true)) {
                lease.release();
            }
        }
    }

    Leadership(String name, LeaseStore store, Environment environment) {
        this.name = name;
        this.store = store;
        this.environment = environment;
    }

    /**
     * Returns the lease for one call, or null if this process is not the leader. The call must
     * {@linkplain Lease#release release} the lease.
     *
     * @param minHoldNanos the time from now during which no other process may become the leader
     */
    @Nullable
    Lease acquire(long minHoldNanos) {
        Term known = term;
        Term leading = retain(known) ? known : elect();
        if (leading == null) {
            return null;
        }
        try {
            if (minHoldNanos > 0) {
                leading.renewal.holdFor(minHoldNanos);
            }
            return leading.lease;
        } catch (RuntimeException | Error notRecorded) {
            leading.lease.release();
            throw notRecorded;
        }
    }

    private static boolean retain(@Nullable Term term) {
        return term != null && term.lease.whyLost() == null && term.lease.retain();
    }

    /** Returns a term whose lease is retained for the caller, or null. */
    private synchronized @Nullable Term elect() {
        Term known = term;
        if (retain(known)) {
            return known;
        }
        long length = store.length().toNanos();
        long now = environment.clock().nanoTime();
        if (asked && now - askedNanos < (length == 0 ? PAUSE_NANOS : length / REQUESTS_PER_LEASE)) {
            return null;
        }
        asked = true;
        try {
            if (known != null) {
                known.resign();
            }
            LeaseStore.Answer answer =
                    store.take(name, LeaseRegistry.of(environment).highestSeenToken(name));
            return answer.token() == 0 ? null : begin(answer.token(), now + length, length == 0);
        } catch (IllegalArgumentException misconfigured) {
            throw misconfigured;
        } catch (RuntimeException unreachable) {
            environment.publish(new LeaseEvent.Troubled(
                    name, RuntimeCode.LEADER_ELECTION_FAILED.with(unreachable).text()));
            return null;
        } finally {
            // The time is read after the request, so that queued callers reuse the store's answer no matter how long
            // the request took.
            askedNanos = environment.clock().nanoTime();
        }
    }

    private Term begin(long token, long untilNanos, boolean neverExpires) {
        Lease lease = new Lease(name, token, environment.clock(), untilNanos, neverExpires);
        Renewal renewal = new Renewal(lease, store, environment);
        Term begun = new Term(lease, renewal, new AtomicBoolean());
        lease.whenFree(() -> {
            String _ = renewal.release();
        });
        boolean _ = lease.retain();
        // Resign when the lease is lost, because the store may still consider it held. The callback runs while holding
        // a monitor, so it must not call the store directly.
        renewal.whenLost(() -> {
            var scheduled = environment.scheduler().schedule(0, begun::resign);
        });
        renewal.start();
        term = begun;
        environment.publish(new LeaseEvent.Leading(name, token));
        return begun;
    }

    /** Resigns. Another process can lead at once, or as soon as the last running call has ended. */
    @Override
    public synchronized void close() {
        Term known = term;
        if (known != null) {
            asked = false;
            known.resign();
        }
    }
}
