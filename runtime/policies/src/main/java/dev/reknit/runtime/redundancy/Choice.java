package dev.reknit.runtime.redundancy;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/** A pool member that was chosen for one attempt of a call. Thread-safe. */
final class Choice {
    private final Roster roster;
    private final int index;
    private final AtomicBoolean held;
    private final AtomicBoolean judged = new AtomicBoolean();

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
}
