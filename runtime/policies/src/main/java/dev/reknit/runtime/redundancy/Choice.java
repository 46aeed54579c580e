package dev.reknit.runtime.redundancy;

import dev.reknit.runtime.metrics.MemberMeters;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/** A pool member that was chosen for one attempt of a call. Thread-safe. */
final class Choice {
    private final Roster roster;
    private final int index;
    private final AtomicBoolean held;
    private final AtomicBoolean judged = new AtomicBoolean();

    private long stamp;

    /** Written after the stamp. */
    private volatile boolean isUncounted;

    /**
     * Creates a choice.
     *
     * @param held whether the call has already acquired the member
     */
    Choice(Roster roster, int index, boolean held) {
        this.roster = roster;
        this.index = index;
        this.held = new AtomicBoolean(held);
    }

    Roster roster() {
        return roster;
    }

    int index() {
        return index;
    }

    MemberRecord record() {
        return roster.record(index);
    }

    Object instance() {
        return record().instance();
    }

    String name() {
        return record().name();
    }

    /** Counts the member as busy, and keeps it open; returns false if it is closed. */
    boolean acquire() {
        if (!held.get()) {
            held.set(record().acquire());
        }
        return held.get();
    }

    /** Undoes {@link #acquire}. Idempotent. */
    void release() {
        if (held.getAndSet(false)) {
            record().release();
        }
    }

    /**
     * Releases the member when the rest of a streamed result has completed, or immediately if there is no such stream.
     */
    void releaseAfter(@Nullable CompletableFuture<?> rest) {
        if (rest == null) {
            release();
        } else {
            var _ = rest.whenComplete((value, failure) -> release());
        }
    }

    /**
     * Returns true on the first call only, so that the attempt is not counted against the member twice: once for the
     * caller's deadline and once for the member's answer.
     */
    boolean markJudged() {
        return !judged.getAndSet(true);
    }

    /** Records that the member is called, with the {@linkplain MemberMeters stamp} of that call. */
    void began(long callStamp) {
        stamp = callStamp;
        isUncounted = true;
    }

    /** Returns whether the member was called, and this is the first report of the outcome. */
    private synchronized boolean claimCount() {
        boolean isFirst = isUncounted;
        isUncounted = false;
        return isFirst;
    }

    /** Counts the call in the meters, once. */
    void count(FieldPlan plan, boolean hasSucceeded) {
        if (claimCount()) {
            if (hasSucceeded) {
                record().countSuccess(plan, stamp);
            } else {
                record().countCall(plan, MemberMeters.Outcome.FAILED, stamp);
            }
        }
    }

    /** Counts the call as abandoned, unless it has been counted. */
    void countAbandoned(FieldPlan plan) {
        if (claimCount()) {
            record().countCall(plan, MemberMeters.Outcome.ABANDONED, stamp);
        }
    }
}
