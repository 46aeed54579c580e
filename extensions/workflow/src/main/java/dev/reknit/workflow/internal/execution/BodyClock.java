package dev.reknit.workflow.internal.execution;

import dev.reknit.runtime.journal.commands.WorkflowBody;
import dev.reknit.workflow.internal.StoredRecord;
import dev.reknit.workflow.internal.StoredRecord.Kind;
import dev.reknit.workflow.internal.history.Replay;
import dev.reknit.workflow.internal.store.RunStore;
import org.jspecify.annotations.Nullable;

/**
 * The time and randomness that a workflow method sees, which must be the same in every replay. Both stay fixed between
 * two steps or waits. After the end of the history, the time is the real time at which the method continues.
 *
 * <p>The time is recorded only if the method reads it, and before anything can depend on it. So if a history ends
 * without such a record, the next execution may choose a new time.
 *
 * <p>Each stretch of the body between two steps or waits has three calls: an {@code enter} method chooses its
 * time, {@link #leave} notes whether the body has read it, and {@link #takeRecord} supplies the record to append before
 * the next step or wait. The mutable fields describe the latest stretch.
 */
final class BodyClock {
    private final RunStore store;
    private final Replay history;
    private final byte[] seed;

    /**
     * Whether an earlier release (commit a733de17) started the run. That release used the time of the latest record,
     * and wrote no separate record for it.
     */
    private final boolean legacy;

    /** Restores the real time and randomness of the thread; null outside of a stretch. */
    private @Nullable Runnable restoreThread;

    private int position;
    private long time;
    /** Whether the time comes from the history, instead of being chosen by this execution. */
    private boolean isReplayed;
    /** Whether the time needs no further record, because it is replayed or {@link #takeRecord} has returned one. */
    private boolean needsNoRecord;

    private boolean bodyHasReadTime;

    BodyClock(RunStore store, Replay history, byte[] seed, boolean legacy) {
        this.store = store;
        this.history = history;
        this.seed = seed;
        this.legacy = legacy;
    }

    /** Returns the clock for an item of a map, which has a history of its own. */
    BodyClock over(Replay ofItem) {
        return new BodyClock(store, ofItem, seed, /* legacy= */ false);
    }

    void enterStart(long started, boolean isFirstExecution) {
        enter(/* at= */ 0, started, /* mayHaveBeenRead= */ !isFirstExecution);
    }

    void enterAfterStep(int at, long ended) {
        enter(at, ended, /* mayHaveBeenRead= */ true);
    }

    void enterAfterWait(int at, long ended) {
        enter(at, ended, /* mayHaveBeenRead= */ false);
    }

    /**
     * Fixes the time and randomness that the body sees after the step or wait at a position, until {@link #leave}.
     *
     * @param previousEnd when that step or wait ended; a replay uses it if no time was recorded
     * @param mayHaveBeenRead whether an earlier execution of a {@link #legacy} run may have read {@code previousEnd} as
     *     its time, although the stored history ends here
     */
    private void enter(int at, long previousEnd, boolean mayHaveBeenRead) {
        StoredRecord record = history.take(Kind.CLOCK, at);
        if (record != null) {
            needsNoRecord = true;
            isReplayed = true;
            time = record.time();
        } else if (!history.isOver() || (legacy && mayHaveBeenRead && history.isAtStoredEnd())) {
            // Later records show that an earlier execution has passed this stretch without recording a time. In a
            // legacy run, one may have done so even if no record follows.
            needsNoRecord = true;
            isReplayed = true;
            time = previousEnd;
        } else {
            needsNoRecord = false;
            isReplayed = false;
            time = Math.max(previousEnd, store.now());
        }
        position = at;
        bodyHasReadTime = false;
        restoreThread = WorkflowBody.enter(time, seed, at);
    }

    void leave() {
        if (restoreThread != null) {
            bodyHasReadTime = WorkflowBody.hasReadTime();
            restoreThread.run();
            restoreThread = null;
        }
    }

    /**
     * Returns the record for the time that the body has read, and marks that time as recorded. Returns null if the body
     * has not read the time, or the time is already recorded.
     */
    @Nullable
    StoredRecord takeRecord() {
        if (!bodyHasReadTime || needsNoRecord) {
            return null;
        }
        needsNoRecord = true;
        return new StoredRecord(history.size(), position, Kind.CLOCK, "", time, 0, "", new byte[0]);
    }

    /**
     * Returns the time from which a wait is measured. If the body has read the clock, this is the time that it read,
     * since the body may have computed the length of the wait from that time.
     */
    long waitStart() {
        return bodyHasReadTime ? time : store.now();
    }

    /** Returns whether {@link #waitStart} is a time of this execution, rather than a replayed one. */
    boolean isWaitStartNow() {
        return !bodyHasReadTime || !isReplayed;
    }
}
