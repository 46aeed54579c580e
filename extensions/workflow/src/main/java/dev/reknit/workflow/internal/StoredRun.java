package dev.reknit.workflow.internal;

import dev.reknit.workflow.RunState;
import dev.reknit.workflow.internal.store.RunReason;
import dev.reknit.workflow.internal.store.RunStore;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The row of a run. Times are epoch milliseconds by the store's clock.
 *
 * @param id random; differs when a key is reused
 * @param due when an active run may be claimed, or an ended one purged
 * @param keep milliseconds of retention after the end
 * @param epoch the fencing token, which each claim raises
 * @param claims the number of claims since the latest record or release
 * @param cancelled whether cancellation was requested
 * @param reason why it is blocked, failed or cancelled, or what it waits for; never application data
 * @param tenant of the call that has started it; empty for none
 * @hidden Internal; not part of the API.
 */
public record StoredRun(
        String name,
        String key,
        UUID id,
        int version,
        RunState state,
        long created,
        long due,
        long keep,
        long epoch,
        int claims,
        boolean cancelled,
        String reason,
        String tenant) {
    /** A run is suspect once it has been claimed this many times without progress. */
    public static final int SUSPECT_CLAIMS = 3;

    /** The {@link #keep} of a run whose key stays taken: more than a workflow can set, and safe to add to any time. */
    public static final long UNTIL_DELETED = TimeUnit.DAYS.toMillis(366_000);

    /** Replaces a {@code keep} that is not set, for everything that does not hold a key. */
    public static final long DEFAULT_KEEP = TimeUnit.DAYS.toMillis(1);

    /** The reason of a run that waits for its next attempt. */
    public static final String RETRYING = "failed attempt";

    /** The prefix of the reason of a run that waits for a message. The name of the message follows it. */
    public static final String RECEIVING = "message ";

    /** The reason of a running run that waits for a message, and could free its thread. */
    public static final String KEEPS_THREAD = "keeps its thread";

    /** The rows that 0.1.0-M12 and earlier releases have saved are recovered with a null tenant. */
    public StoredRun {
        tenant = Objects.requireNonNullElse(tenant, "");
    }

    /** Creates the row of a run without a tenant. */
    public StoredRun(
            String name,
            String key,
            UUID id,
            int version,
            RunState state,
            long created,
            long due,
            long keep,
            long epoch,
            int claims,
            boolean cancelled,
            String reason) {
        this(name, key, id, version, state, created, due, keep, epoch, claims, cancelled, reason, /* tenant= */ "");
    }

    /**
     * Returns whether so many owners of this run have died without progress that the run itself may be causing the
     * crashes.
     */
    public boolean isSuspect() {
        return claims >= SUSPECT_CLAIMS;
    }

    /** Returns the retention of a message, or of a run that frees its key, given the {@link #keep} of the workflow. */
    public static long limit(long keep) {
        return keep == UNTIL_DELETED ? DEFAULT_KEEP : keep;
    }

    /** Returns the name and version, as {@link RunStore#claim(java.util.Set, int, boolean)} takes them. */
    public String workflow() {
        return name + "#" + version;
    }

    public StoredRun changed(RunState newState, long newDue, long newEpoch, int newClaims, String newReason) {
        return new StoredRun(
                name, key, id, version, newState, created, newDue, keep, newEpoch, newClaims, cancelled, newReason,
                tenant);
    }

    StoredRun withDue(long newDue) {
        return changed(state, newDue, epoch, claims, reason);
    }

    StoredRun cancelledAt(long newDue) {
        return new StoredRun(
                name,
                key,
                id,
                version,
                state,
                created,
                newDue,
                keep,
                epoch,
                claims,
                /* cancelled= */ true,
                reason,
                tenant);
    }

    public StoredRun withTenant(String other) {
        return new StoredRun(
                name, key, id, version, state, created, due, keep, epoch, claims, cancelled, reason, other);
    }

    /** Returns whether a caller with a tenant may use this run. A caller or a run without one restricts nothing. */
    public boolean isVisibleTo(String caller) {
        return caller.isEmpty() || tenant.isEmpty() || tenant.equals(caller);
    }

    public StoredRun withVersion(int other) {
        return new StoredRun(name, key, id, other, state, created, due, keep, epoch, claims, cancelled, reason, tenant);
    }

    /**
     * Returns the state for callers and operators. A loop of messages that keeps its thread only to save a replay is
     * stored as running, and is shown as waiting, like the same wait without a thread.
     */
    public RunState shownState() {
        return state == RunState.RUNNING && RunReason.of(this).keepsThread() ? RunState.WAITING : state;
    }

    /** Returns whether two readings of a key show no start, claim, reset or change of state. Null stands for no run. */
    public static boolean isUnchanged(@Nullable StoredRun before, @Nullable StoredRun now) {
        if (before == null || now == null) {
            return before == null && now == null;
        }
        return before.id.equals(now.id) && before.epoch == now.epoch && before.state == now.state;
    }

    /** Returns whether this run is neither blocked nor ended. */
    public boolean isActive() {
        return state != RunState.BLOCKED && !state.hasEnded();
    }
}
