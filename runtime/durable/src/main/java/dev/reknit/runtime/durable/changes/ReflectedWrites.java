package dev.reknit.runtime.durable.changes;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.reknit.runtime.durable.context.ObjectContext;
import dev.reknit.runtime.durable.context.StoreContext;
import dev.reknit.runtime.encoding.write.ObjectTable;
import dev.reknit.runtime.encoding.write.ReflectiveWriteScan;
import dev.reknit.runtime.event.CheckpointEvent;
import dev.reknit.runtime.event.StoreCode;
import dev.reknit.runtime.state.HeldLocks;
import dev.reknit.runtime.state.Marked;
import dev.reknit.runtime.state.ScopeSlot;
import dev.reknit.runtime.state.TrackedCollection;
import dev.reknit.runtime.state.UndoLog;
import dev.reknit.runtime.state.VerificationMode;
import dev.reknit.runtime.time.Scheduler.Cancellable;
import java.lang.ref.WeakReference;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Decides when one state is {@linkplain ReflectiveWriteScan audited}: its tracked parts are compared with their
 * fingerprints to find writes by reflection, which bypass all write barriers.
 *
 * <p>A checkpoint replaces the calls before it, so ideally each checkpoint would be audited. But an audit takes time
 * proportional to the state. So a checkpoint is audited only if the audit is cheap, if it is the final checkpoint, or
 * if the state is <i>suspect</i>: the weaver has seen that the object's methods reach reflection, or an audit of any
 * object of the same class has found a write. Otherwise a thread of the store audits the state later, in steps, and an
 * event reports that the audit was deferred.
 *
 * <p>{@link #beforeFile} and {@link #beforeRecord} choose a limit for {@link #auditNowOrLater}. A background audit goes
 * from {@link #schedule} through {@link #submitStep} to {@link #step}, which submits the next step.
 *
 * <p>Guarded by the object's lock, unless stated otherwise.
 */
final class ReflectedWrites {
    /**
     * The amount of {@linkplain ReflectiveWriteScan#work work} that is cheap compared with writing a journal record.
     */
    private static final long MAX_RECORD_WORK = 1 << 13;

    /** The amount of work that is cheap compared with writing a checkpoint file: about 10,000 objects. */
    private static final long MAX_FILE_WORK = 1 << 21;

    private static final long UNLIMITED = Long.MAX_VALUE;

    /** The limit of one step of a background audit, on both its work and the bytes that it verifies first. */
    private static final long STEP_LIMIT = 1 << 17;

    private static final long FIRST_DELAY_NANOS = TimeUnit.SECONDS.toNanos(2);
    private static final long MAX_DELAY_NANOS = TimeUnit.HOURS.toNanos(1);

    private final ObjectTable table;
    private final PendingChanges pending;
    private final PendingVerifications verifications;
    private final WatchList watchList;
    private final StateBinding binding;

    /** The amount of work that the last audit took; a lower bound if that audit was abandoned. */
    private long lastAuditWork;

    /** The number of journaled calls at the last audit that was made in one step; -1 if there was none. */
    private long callsAtLastAudit = -1;

    /**
     * The delay before a background audit. It doubles with each such audit, because calls wait while the audit reads
     * the largest collection.
     */
    @GuardedBy("this")
    private long delayNanos = FIRST_DELAY_NANOS;

    @GuardedBy("this")
    private @Nullable Cancellable timer;

    /** Whether {@link #reportDeferred} has run for this object. */
    private boolean reportedDeferred;

    /** Whether the current step of an audit has found a change by a running call on another object. */
    private boolean hasMetRunningCall;

    ReflectedWrites(
            ObjectTable table,
            PendingChanges pending,
            PendingVerifications verifications,
            WatchList watchList,
            StateBinding binding) {
        this.table = table;
        this.pending = pending;
        this.verifications = verifications;
        this.watchList = watchList;
        this.binding = binding;
    }

    /** Audits the state before a checkpoint file is written. After a final checkpoint, the object is released. */
    void beforeFile(boolean isFinal) {
        if (isSuspect() || allowsFallbacks()) {
            auditNowOrLater(isFinal || isSuspect() ? UNLIMITED : MAX_FILE_WORK, this::addReflectedWrite);
        }
    }

    /**
     * Audits the state for a journal record. Here a difference does not prove a reflective write, because an open scope
     * may have made the change.
     */
    void beforeRecord() {
        JournalMode mode = binding.mode();
        boolean isOfOneCall = !mode.replaysCalls() // The record has effects,
                && !pending.hasUnlogged() // none of them from outside the call,
                && HeldLocks.current() == null; // and the call is in no transaction.
        // A record with the effects of just one call replaces no earlier call. Any other record may replace the calls
        // since the last audit, whose writes by reflection it must then contain.
        if (isSuspect() || (hasCallsSinceAudit(mode) && !isOfOneCall && allowsFallbacks())) {
            auditNowOrLater(isSuspect() ? UNLIMITED : MAX_RECORD_WORK, pending.found);
        }
    }

    private boolean hasCallsSinceAudit(JournalMode mode) {
        return callsAtLastAudit != mode.count();
    }

    /** Returns whether the fields of a saved part have a change that was not reported. */
    boolean isChangedUnnoticed(Marked part) {
        UndoLog paused = UndoLog.pause();
        try {
            return ReflectiveWriteScan.isChangedUnnoticed(table, part) && !pending.isKnownToBeChanged(part);
        } finally {
            UndoLog.resume(paused);
        }
    }

    /** Returns the parts with unreported changes among some parts, and among those that they lead to. */
    List<Object> findBehind(List<Object> parts) {
        List<Object> found = new ArrayList<>(0);
        if (!isSuspect()) { // Otherwise the whole state has just been audited.
            UndoLog paused = UndoLog.pause();
            try {
                boolean _ = advance(new ReflectiveWriteScan(table, parts), UNLIMITED, UNLIMITED, found::add);
            } finally {
                UndoLog.resume(paused);
            }
        }
        return found;
    }

    /** Audits the whole state, at any cost. */
    void auditNow(Consumer<Object> found) {
        auditNowOrLater(UNLIMITED, found);
    }

    /** Returns whether every record and file gets an audit. */
    boolean isSuspect() {
        return binding.object().type().reflects() || reflectivelyWrittenClass() != null;
    }

    /** Returns false with {@code reknit/verify=strict}, where an audit would hide a missing write barrier. */
    private boolean allowsFallbacks() {
        return VerificationMode.allowsFallbacks(binding.object().store().environment());
    }

    /** Returns the class of the first reflective write that was found in any object of this durable class. */
    private @Nullable String reflectivelyWrittenClass() {
        ObjectContext object = binding.object();
        return object.store().reflected().get(object.type().type());
    }

    /**
     * Audits the state now if that takes at most {@code maxWork}. Otherwise a saved state gets a background audit. No
     * audit is needed if the whole state is about to be written.
     */
    private void auditNowOrLater(long maxWork, Consumer<Object> found) {
        Object self = binding.object().object();
        if (self == null || pending.isAllChanged()) {
            return;
        }
        boolean isAudited = lastAuditWork <= maxWork && tryAuditNow(self, maxWork, found);
        if (isAudited) {
            if (wasLastAuditCostly() && isSuspect()) {
                reportCost();
            }
        } else if (pending.baseline().isSaved()) {
            reportDeferred();
            schedule();
        }
    }

    /** Returns whether the last audit is worth a warning. The threshold is lower once a write was actually found. */
    private boolean wasLastAuditCostly() {
        return lastAuditWork > (reflectivelyWrittenClass() == null ? MAX_FILE_WORK : MAX_RECORD_WORK);
    }

    /** Runs an audit in one step, and returns false if it was abandoned at {@code maxWork}. */
    private boolean tryAuditNow(Object self, long maxWork, Consumer<Object> found) {
        ReflectiveWriteScan scan = new ReflectiveWriteScan(table, self);
        boolean done = advance(scan, UNLIMITED, maxWork, found);
        if (done) {
            lastAuditWork = scan.work();
            callsAtLastAudit = binding.mode().count();
        } else {
            lastAuditWork = maxWork + 1;
        }
        return done;
    }

    /**
     * Advances an audit, and returns whether it is done. The audit needs current fingerprints, so the pending
     * verifications run first.
     */
    private boolean advance(ReflectiveWriteScan scan, long verifiedBytes, long maxWork, Consumer<Object> found) {
        hasMetRunningCall = false;
        return watchList.suspend(() -> {
            if (!verifications.advance(verifiedBytes)) {
                return false;
            }
            scan.goOn(maxWork, each -> {
                if (!pending.isKnownToBeChanged(each)) {
                    found.accept(each);
                }
            });
            return scan.isDone();
        });
    }

    /** Adds a part that an audit has found. A saved part other than a tracked collection makes the class suspect. */
    private void addReflectedWrite(Object part) {
        ObjectContext object = binding.object();
        if (table.isSaved(part)
                && !(part instanceof TrackedCollection)
                && reflectivelyWrittenClass() == null
                && !mayBeOfRunningCall(part)) {
            object.store()
                    .reflected()
                    .putIfAbsent(object.type().type(), part.getClass().getSimpleName());
        }
        pending.found(part);
    }

    /**
     * A call on another object reports its writes to this state only when it ends. After one such write, the other
     * differences of the same step are attributed to that call too, which spares a search of the logs for each.
     */
    private boolean mayBeOfRunningCall(Object part) {
        hasMetRunningCall = hasMetRunningCall
                || ScopeSlot.isLoggedByAnotherThread(part)
                || (part instanceof Marked marked && marked.reknit$mark() >= 0); // The call has just ended.
        return hasMetRunningCall;
    }

    /** Warns, once for each class, that its audits are expensive because it is suspect. */
    private void reportCost() {
        ObjectContext object = binding.object();
        if (object.store().isFirst(List.of(object.type().type(), ReflectedWrites.class))) {
            String type = object.type().type().getName();
            if (object.type().reflects()) {
                object.store().report(StoreCode.REFLECTIVE_WRITE_POSSIBLE, type);
            } else {
                object.store().report(StoreCode.REFLECTIVE_WRITE_DETECTED, type, reflectivelyWrittenClass());
            }
        }
    }

    private void reportDeferred() {
        ObjectContext object = binding.object();
        StoreContext store = object.store();
        if (!reportedDeferred && store.isFirst(List.of(object.type().type(), CheckpointEvent.Uncompared.class))) {
            store.environment().publish(new CheckpointEvent.Uncompared(object.toString(), store.toString()));
        }
        reportedDeferred = true;
    }

    // ---- in the background

    /**
     * Schedules a background audit. The timer holds the state weakly, so that an abandoned object can be collected
     * within seconds.
     */
    private synchronized void schedule() {
        ObjectContext object = binding.object();
        if (timer == null && object.isReady()) {
            WeakReference<ReflectedWrites> weak = new WeakReference<>(this);
            try {
                timer = object.store()
                        .environment()
                        .scheduler()
                        .schedule(delayNanos, () -> beginBackgroundAudit(weak.get()));
            } catch (Throwable noTimer) {
                object.store().failed(object, noTimer);
            }
        }
    }

    private static void beginBackgroundAudit(@Nullable ReflectedWrites writes) {
        if (writes != null) {
            writes.clearTimer();
            writes.submitStep(/* running= */ null);
        }
    }

    /**
     * Clears the timer, so that a later checkpoint schedules another audit. The running audit may already have passed
     * the parts that change before that checkpoint.
     */
    private synchronized void clearTimer() {
        timer = null;
        delayNanos = Math.min(MAX_DELAY_NANOS, 2 * delayNanos);
    }

    /**
     * Submits the next step of a background audit. Each step is a separate task, so that checkpoints can run in
     * between. Called by any thread.
     */
    private void submitStep(@Nullable ReflectiveWriteScan running) {
        ObjectContext object = binding.object();
        var _ = object.store().writer().submit(() -> {
            boolean hasRun = BetweenCalls.runAhead(
                    object, BetweenCalls.WAIT_NANOS, () -> watchList.suspend(() -> step(running)));
            if (!hasRun) { // Calls keep the lock busy, so start again later.
                schedule();
            }
        });
    }

    /** Runs one step. Always returns true, so that false from {@link BetweenCalls#run} means that it did not run. */
    private boolean step(@Nullable ReflectiveWriteScan running) {
        Object self = binding.object().object();
        if (self == null || !binding.object().saves() || binding.isRetired() || pending.isAllChanged()) {
            return true;
        }
        ReflectiveWriteScan scan = running == null ? new ReflectiveWriteScan(table, self) : running;
        boolean done = advance(scan, STEP_LIMIT, STEP_LIMIT, this::addReflectedWrite);
        if (isSuspect()) { // A write was found, so request a checkpoint, which audits the whole state itself.
            binding.listener().checkpointNeeded();
        } else if (done) {
            lastAuditWork = scan.work();
        } else {
            submitStep(scan);
        }
        return true;
    }

    /** Cancels the background audit. Called by any thread. */
    synchronized void close() {
        if (timer != null) {
            timer.cancel();
        }
    }
}
