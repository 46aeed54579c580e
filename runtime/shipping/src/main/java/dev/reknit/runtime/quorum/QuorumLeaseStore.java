package dev.reknit.runtime.quorum;

import dev.reknit.runtime.lock.LeaseStore;
import java.time.Duration;

/** Adapts the asynchronous leases of a quorum to the blocking {@link LeaseStore} interface. */
record QuorumLeaseStore(Quorum quorum, LeaseRegisters leases) implements LeaseStore {
    @Override
    public Duration length() {
        return Duration.ofMillis(leases.lengthMillis());
    }

    @Override
    public LeaseStore.Answer take(String name) {
        return take(name, 0);
    }

    @Override
    public LeaseStore.Answer take(String name, long above) {
        return quorum.await(leases.take(name, above));
    }

    @Override
    public boolean renew(String name, long token) {
        return quorum.await(leases.renew(name, token));
    }

    @Override
    public void release(String name, long token) {
        boolean _ = quorum.await(leases.release(name, token));
    }

    @Override
    public boolean renew(String name, long token, Duration minHold) {
        return quorum.await(leases.extend(name, token, Math.max(leases.lengthMillis(), minHold.toMillis())));
    }

    /** Always returns true: a quorum never loses a stored lease, so a release has no such loss to report. */
    @Override
    public boolean release(String name, long token, Duration minHold) {
        boolean _ = quorum.await(leases.extend(name, token, minHold.toMillis()));
        return true;
    }

    @Override
    public void close() {
        quorum.close();
    }

    @Override
    public String toString() {
        return quorum.toString();
    }
}
