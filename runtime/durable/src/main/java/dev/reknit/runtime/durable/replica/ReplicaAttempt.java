package dev.reknit.runtime.durable.replica;

import dev.reknit.runtime.durable.changes.UnsavedState;
import dev.reknit.runtime.state.Scope;
import org.jspecify.annotations.Nullable;

/**
 * The execution of a {@link ReplicaCall} on one replica. {@link #run} leaves the attempt's scope open, so that a vote
 * can still roll it back. The caller must then call either {@link #end} or {@link #rollBack}. Not thread-safe.
 */
final class ReplicaAttempt {
    private final ReplicaCall call;
    private final Replica replica;
    private final Scope scope;
    private @Nullable Object result;
    private @Nullable Throwable failure;
    private boolean isRejected;
    private boolean hasOutsideEffects;

    private ReplicaAttempt(ReplicaCall call, Replica replica, @Nullable Object[] arguments) {
        this.call = call;
        this.replica = replica;
        this.scope = call.method().attempts().open(replica.self(), arguments);
    }

    /** Opens a scope, runs the method on a replica, and keeps its result or exception. */
    static ReplicaAttempt run(ReplicaCall call, Replica replica, @Nullable Object[] arguments) {
        ReplicaAttempt attempt = new ReplicaAttempt(call, replica, arguments);
        try {
            attempt.result = call.replicas().invoke(replica, call.method(), arguments);
            attempt.failure = call.round().wrong(replica.number(), attempt.result); // Null if the result is acceptable.
            attempt.isRejected = attempt.failure != null;
        } catch (Throwable thrown) {
            attempt.failure = thrown;
        }
        return attempt;
    }

    /** Returns whether the attempt commits: it has succeeded, or has thrown an exception that causes no rollback. */
    boolean keepsChanges() {
        return failure == null || !(isRejected || call.method().restoring().matches(failure));
    }

    /**
     * Returns whether the attempt failed in a way that another replica may avoid: its result was rejected, or the pool
     * fails over on its exception.
     */
    boolean isFault() {
        return failure != null && !keepsChanges() && (isRejected || call.round().leadsOn(failure));
    }

    /** Commits or rolls back the attempt, as its outcome requires. */
    void end() {
        if (failure != null && !keepsChanges()) {
            scope.failed(failure);
            return;
        }
        UnsavedState state = replica.place().unsaved();
        // A standby only repeats the primary's changes, so its commit must not count as a divergence from the others.
        boolean isStandby = replica != call.replicas().primary();
        state.drift().repeated(isStandby);
        scope.succeeded();
        state.drift().repeated(false);
    }

    /** Ends the attempt as a failure, whatever its own outcome was. */
    void rollBack(Throwable reason) {
        scope.failed(reason);
    }

    Replica replica() {
        return replica;
    }

    @Nullable
    Object result() {
        return result;
    }

    /** Returns the exception of the method, or the rejection of its result; null after a success. */
    @Nullable
    Throwable failure() {
        return failure;
    }

    /** Returns whether the method has returned a result that the pool does not accept. */
    boolean isRejected() {
        return isRejected;
    }

    /** Returns whether the attempt had effects outside of the replica, which standbys must not repeat. */
    boolean hasOutsideEffects() {
        return hasOutsideEffects;
    }

    void noteOutsideEffects() {
        hasOutsideEffects = true;
    }
}
