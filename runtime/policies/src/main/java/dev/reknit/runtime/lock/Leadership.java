package dev.reknit.runtime.lock;

import dev.reknit.runtime.Environment;
import dev.reknit.runtime.event.RuntimeCode;
import java.util.Objects;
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
    private volatile @Nullable Renewal renewal;
    private boolean asked;
    private long askedNanos;

    Leadership(String name, LeaseStore store, Environment environment) {
        this.name = name;
        this.store = store;
        this.environment = environment;
    }

    /** Returns the lease of this process, held for at least some time; null if it does not lead. */
    @Nullable
    Lease lease(long minHoldNanos) {
        Lease known = lease;
        Lease leading = known != null && known.whyLost() == null ? known : ask();
        if (leading != null && minHoldNanos > 0) {
            Objects.requireNonNull(renewal).holdFor(minHoldNanos);
        }
        return leading;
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
        try {
            if (known != null) {
                resign(known, Objects.requireNonNull(renewal));
            }
            LeaseStore.Answer answer =
                    store.take(name, LeaseRegistry.of(environment).seen(name));
            return answer.token() == 0 ? null : begin(answer.token(), now + length, length == 0);
        } catch (IllegalArgumentException misconfigured) {
            throw misconfigured;
        } catch (RuntimeException unreachable) {
            environment.publish(new LeaseEvent.Troubled(
                    name, RuntimeCode.LEADER_ELECTION_FAILED.with(unreachable).text()));
            return null;
        } finally {
            askedNanos = environment.clock().nanoTime(); // Queued callers share the answer, however long it took.
        }
    }

    private Lease begin(long token, long untilNanos, boolean isForGood) {
        Lease begun = new Lease(name, token, environment.clock(), untilNanos, isForGood);
        if (renewal != null) {
            renewal.stop();
        }
        Renewal started = new Renewal(begun, store, environment);
        // The store may still count a lost lease as held.
        started.whenLost(() -> begun.whenUnused(() -> {
            var unused = environment.scheduler().schedule(0, () -> resign(begun, started));
        }));
        started.start();
        renewal = started;
        lease = begun;
        environment.publish(new LeaseEvent.Leading(name, token));
        return begun;
    }

    /** Lets another program lead at once, unless work goes on here. */
    @Override
    public synchronized void close() {
        Lease known = lease;
        Renewal running = renewal;
        if (known != null && running != null) {
            running.stop();
            asked = false;
            known.whenUnused(() -> resign(known, running));
        }
    }

    private synchronized void resign(Lease known, Renewal its) {
        if (!known.isUsed()) {
            if (known.equals(lease)) {
                lease = null;
            }
            String unused = its.release();
        }
    }
}
