package dev.reknit.runtime.durable.commit;

import dev.reknit.StateCaptureException;
import dev.reknit.runtime.durable.format.StoredCheckpoint;
import dev.reknit.runtime.durable.lifecycle.CallJournal;
import dev.reknit.runtime.durable.lifecycle.DurableObject;
import dev.reknit.runtime.journal.CommitRecord;
import dev.reknit.runtime.journal.EffectLogging;
import dev.reknit.runtime.journal.JournaledMethod;
import dev.reknit.runtime.state.ChangedObjects;
import dev.reknit.runtime.state.Scope;
import dev.reknit.runtime.state.UndoLog;
import dev.reknit.runtime.store.StoreException;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Logs the effects on one durable object. Guarded by the object's lock, except for {@link #compensate}.
 *
 * <p>The redo records of an object form a chain without gaps: each applies to the state as of the previous one. No
 * record is ever voided, and a checkpoint file has the state as of one of them. So recovery can start at any retained
 * file, and reaches the same state.
 */
public final class RedoJournal implements EffectLogging, CallJournal {
    private final DurableObject durable;
    private final Commit commit;

    /** The running call, or the last one, which its thread can use again. */
    private @Nullable RedoCall current;

    private boolean lastCallChanged;
    private long calls;

    public RedoJournal(DurableObject durable) {
        this.durable = durable;
        this.commit = new Commit(durable.store());
        commit.add(durable);
    }

    @Override
    public RedoCall open(JournaledMethod method, Scope scope, UndoLog log, boolean waits) {
        durable.log().checkOpen(method);
        durable.log().checkWritable(method);
        RedoCall call = current;
        if (call == null || !call.isOf(scope)) {
            call = new RedoCall(durable, this, scope, log);
            current = call;
        }
        call.begin(method, waits);
        if (method.isAwaitedByReaders()) {
            durable.beginsAwaited();
        }
        log.beginRedo(this);
        return call;
    }

    @Override
    public void commit(UndoLog log, int from) {
        RedoCall call = Objects.requireNonNull(current);
        JournaledMethod method = call.method();
        durable.unsaved().collect(log, from);
        try {
            lastCallChanged = write(0, method.label(), call.storedArguments(), true);
        } catch (StoreException unwritten) {
            throw durable.log().notMade(method, unwritten);
        } catch (VirtualMachineError exhausted) {
            durable.unsaved().renewed(); // The call is rolled back, but the log may have its record.
            throw exhausted;
        }
        if (lastCallChanged) {
            durable.unsaved().changedByCall(false);
        }
        calls++;
        // A call without changes waits for the earlier ones, since its result may depend on them.
        long position = durable.log().last();
        call.committed(position);
        if (method.isAwaitedByReaders()) {
            durable.willAwait(position);
        }
    }

    @Override
    public boolean callEnded(UndoLog log, int from, boolean settled) {
        if (log.isCommitted()) {
            return lastCallChanged;
        }
        boolean any = durable.unsaved().calls().readOutermost(log, from, false);
        if (any) {
            durable.unsaved().changedByCall(true);
        }
        return any;
    }

    /** Commits the whole state after a replay, so that the commands never run again. */
    public void supersedeCommands() {
        durable.unsaved().renewed();
        try {
            flush();
            durable.store().store().awaitDurable(durable.log().last());
        } catch (StateCaptureException unsaveable) {
            durable.store()
                    .failed(
                            durable,
                            unsaveable); // The commands stay in the log, and journaled calls fail with this reason.
        }
    }

    @Override
    public long count() {
        return calls;
    }

    @Override
    public void flush() {
        boolean unused = write(0, Commit.NONE, Commit.NONE, false);
    }

    @Override
    public void save() {
        boolean unused = write(0, Commit.NONE, Commit.NONE, true);
    }

    /** Returns whether the log has to have all that the next checkpoint file has, so that it can replace that file. */
    public boolean backsFiles() {
        return durable.log().number() != 0
                || (!durable.type().methods().isEmpty() && durable.store().hasAnythingOf(durable));
    }

    /** Commits all changes before a checkpoint file is encoded; returns the position of that file. */
    public long flushForFile() {
        boolean unused = write(0, Commit.NONE, Commit.NONE, true);
        StoredCheckpoint previous = durable.base();
        long head = durable.unsaved().baseline().position();
        if (head != durable.log().last()
                || (previous != null && previous.position() >= head)
                || durable.store().store().isArchived()) {
            unused = write(CommitRecord.BEFORE_FILE, Commit.NONE, Commit.NONE, true);
        }
        return durable.log().last();
    }

    /** Returns false if there was no need for a record. */
    private boolean write(int flags, byte[] label, byte[] arguments, boolean savesReferred) {
        try {
            commit.encode();
            if (label.length > 0) {
                commit.verify(Objects.requireNonNull(current).method());
            }
            if (flags == 0 && arguments.length == 0 && commit.isEmpty()) {
                commit.skip();
                return false;
            }
            if (savesReferred) {
                durable.saveReferred();
            }
            long unused = commit.append(flags, label, arguments);
        } catch (Throwable failure) {
            commit.abandon();
            throw failure;
        }
        commit.keep();
        durable.unsaved().shared().saved();
        return true;
    }

    @Override
    public Runnable compensate(UndoLog log, Consumer<ChangedObjects> restored) {
        return new Compensation(durable, this, log, restored);
    }

    @Override
    public String toString() {
        return durable.toString();
    }
}
