package dev.reknit.runtime.journal;

import dev.reknit.Durability;
import dev.reknit.runtime.encoding.StateWriter;
import dev.reknit.runtime.encoding.WrittenHash;
import dev.reknit.runtime.state.CheckpointGate;
import dev.reknit.runtime.state.CopyRules;
import dev.reknit.runtime.state.Digest;
import dev.reknit.runtime.state.Scope;
import dev.reknit.runtime.state.Several;
import dev.reknit.runtime.state.Undo;
import dev.reknit.runtime.state.UndoLog;
import dev.reknit.runtime.store.StoreException;
import java.lang.invoke.MethodHandles;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The guard of one {@link dev.reknit.Journaled} method: a constant of the woven class, in place of its checkpoint gate. What is left
 * of the method is, in the language it was written in,
 *
 * <pre>{@code
 * JournaledCall call = GATE.begin(this);         // locks the object and opens a scope
 * R result;
 * try {
 *     StateWriter arguments = call.arguments();
 *     if (arguments != null) {                   // null if the call is not written: replay, or part of another
 *         arguments.putInt(count);
 *         arguments.putReference(order);
 *         call.written();                        // the call can be written
 *         if (call.isAnswered()) {               // every process makes it, this one by another thread
 *             return (R) call.answer();
 *         }
 *     }
 *     result = reknit$place(count, order);       // the body; with call.log() the one that logs, as for CheckpointGate
 * } catch (Throwable failure) {
 *     call.failed(failure);
 *     throw failure;
 * }
 * call.succeeded(result);                        // boxed; null for void. Appends the entry, and returns when it is safe
 * return result;
 * }</pre>
 *
 * <p>The entry is appended when the body has returned, so what stands in the log did return, and a call that threw or never came to its end
 * has left nothing there. The arguments are taken before, as the caller gave them.
 *
 * <p>A call on an object that is not durable, or not yet, is a checkpointed call and no more. So is one within an atomic unit, which is written as a whole. Safe for use by several threads.
 *
 * @hidden Linkage for woven code; not part of the API.
 */
public final class JournalGate {
    private static final Undo CALL = new CallUndo();
    private static final Undo CALL_WITH_OBJECTS = new CallWithObjectsUndo();

    private final CheckpointGate gate;
    private final String name;
    private final String descriptor;
    private final Class<?> owner;

    /** The method in the class of the object that was called last. */
    private @Nullable Known known;

    private record Known(JournaledMethods methods, JournaledMethod method) {}

    private JournalGate(MethodHandles.Lookup lookup, String name, String descriptor) {
        this.gate = CheckpointGate.of(lookup, name, descriptor);
        this.owner = lookup.lookupClass();
        this.name = name;
        this.descriptor = descriptor;
    }

    /** Creates the guard of a method. Called by the initializer of a woven class. */
    public static JournalGate of(MethodHandles.Lookup lookup, String name, String descriptor) {
        return new JournalGate(lookup, name, descriptor);
    }

    /**
     * Opens a call, or has every process make it that has the object. Throws what {@link #open} throws.
     *
     * @throws IllegalStateException also if it is to be made by every process, and this thread is in another call
     */
    public JournaledCall begin(Object self) {
        JournalOwner owner = OrderedCalls.isUsed() ? JournalOwner.of(self) : null;
        OrderedCalls ordered = owner == null ? null : owner.ordered();
        if (owner == null
                || ordered == null
                || owner.journal() == CurrentCall.ofThread().journal()) {
            return open(self);
        }
        JournaledCall call = new JournaledCall(gate.open(null, null));
        call.ordered = ordered.begin(self, method(owner.journal().methods()));
        return call;
    }

    /**
     * Opens a call. Code that was woven by earlier versions begins with this.
     *
     * @throws dev.reknit.StateCaptureException if there is something that cannot be captured
     * @throws dev.reknit.CheckpointDeadlockException if the object would never be free
     * @throws IllegalStateException if it is called by a journaled call on another object, or the object's saved state was not recovered;
     *     nothing has changed in either case, and the body must not run
     */
    public JournaledCall open(Object self) {
        return open(self, true);
    }

    private JournaledCall open(Object self, boolean waits) {
        UndoLog around = UndoLog.current();
        if (around != null && isWritten(self, around)) {
            around.beforeRepeatable();
        }
        int from = around == null ? 0 : around.mark();
        Scope scope = gate.open(self, null);
        UndoLog log = scope.log();
        JournalOwner owner = log == null ? null : JournalOwner.of(self);
        if (owner == null || log == null) {
            return new JournaledCall(scope);
        }
        try {
            return open(owner, scope, log, from, waits);
        } catch (Throwable refused) {
            scope.succeeded();
            throw refused;
        }
    }

    /** Whether a call within others gets an entry of its own. */
    private static boolean isWritten(Object self, UndoLog around) {
        return around.unit() == null && !JournalOwner.isInCall() && JournalOwner.of(self) != null;
    }

    /** Called before {@link #openWithMonitor}, as {@link CheckpointGate#approach}. */
    public void approach(Object self) {
        gate.approach(self);
    }

    /** As {@link #open}, for a thread that has the monitor of the object: it lets go of that before it {@linkplain #awaitSafe waits} for the disk. */
    public JournaledCall openWithMonitor(Object self) {
        return open(self, false);
    }

    /**
     * Waits until the call that was opened with the monitor, and has returned, is safe.
     *
     * @throws StoreException as {@link JournaledCall#succeeded}
     */
    public void awaitSafe() {
        JournaledCall returned = CurrentCall.ofThread().takeUnsafe();
        if (returned != null) {
            Objects.requireNonNull(returned.journal)
                    .awaitCall(returned.position, Objects.requireNonNull(returned.method));
        }
    }

    private JournaledCall open(JournalOwner owner, Scope scope, UndoLog log, int from, boolean waits) {
        Journal journal = owner.journal();
        CurrentCall current = currentCall(journal.outermost(), scope);
        JournaledMethod method = method(journal.methods());
        if (log.unit() != null) {
            journal.checkOpen(method); // What an atomic unit changes is written at its end, whoever has changed it.
            return new JournaledCall(scope);
        }
        RecordedInputs moment = journal.enter(current, method);
        if (moment == null && !journal.takeReplaying()) {
            return new JournaledCall(scope);
        }
        if (moment != null && current.isFollowedBy(journal)) {
            current.enter(journal, moment);
            return new JournaledCall(scope, null, null, moment, current, waits);
        }
        boolean isReused = waits && log.depth() == 1;
        JournaledCall call = isReused ? journal.outermost() : null;
        if (call == null || call.scope != scope) {
            call = new JournaledCall(scope, log, owner, moment, current, waits);
            if (isReused) {
                journal.outermost(call);
            }
        }
        call.reset(method, moment, from);
        if (moment == null) {
            journal.reachReplayed(log);
            call.begin();
        } else {
            owner.beforeCall(log, from);
            current.enter(journal, moment);
        }
        return call;
    }

    /** A scope belongs to one thread, so the last call with it spares asking the thread. */
    private static CurrentCall currentCall(@Nullable JournaledCall last, Scope scope) {
        return last != null && last.scope == scope ? Objects.requireNonNull(last.current) : CurrentCall.ofThread();
    }

    private JournaledMethod method(JournaledMethods methods) {
        Known last = known;
        if (last == null || last.methods != methods) {
            last = new Known(methods, methods.of(owner, name, descriptor));
            known = last;
        }
        return last.method;
    }

    /**
     * One call of a journaled method. For one thread. The outermost call of a thread is the same object from one time to the next, so nothing of it
     * is read once its scope has ended, and with that the lock.
     */
    public static final class JournaledCall extends Several {
        private final Scope scope;
        private final @Nullable UndoLog log;

        /** Null for a call that is a checkpointed one and no more; as the journal. */
        private final @Nullable JournalOwner owner;

        private final @Nullable Journal journal;
        private final @Nullable CurrentCall current;

        /** Whether it returns when its entry is safe; otherwise it leaves that to {@link JournalGate#awaitSafe}. */
        private final boolean waits;

        private @Nullable JournaledMethod method;

        /** Null for a call that is run again. */
        private @Nullable RecordedInputs moment;

        /** Where in the log that begins which the opening of the scope copied. */
        private int opened;

        /** What it was given: an entry that a checkpoint makes needless had it as it was then, so the checkpoint must have it, too. */
        private List<Object> given = List.of();

        /** What to wait for: its entry, or the mark that it did not happen after all; 0 before it is written. */
        private long position;

        /** Where its changes begin in the log; -1 before its body is run. */
        private int mark = -1;

        private long hashBefore;
        private long hashAfter;

        /** Null before a body is run, and if nobody will compare what it writes. */
        private @Nullable WrittenHash values;

        /** Set if it is every process that makes the call. */
        private OrderedCalls.@Nullable Sent ordered;

        private JournaledCall(Scope scope) {
            this(scope, null, null, null, null, true);
        }

        private JournaledCall(
                Scope scope,
                @Nullable UndoLog log,
                @Nullable JournalOwner owner,
                @Nullable RecordedInputs moment,
                @Nullable CurrentCall current,
                boolean waits) {
            this.scope = scope;
            this.log = log;
            this.owner = owner;
            this.journal = owner == null ? null : owner.journal();
            this.moment = moment;
            this.current = current;
            this.waits = waits;
        }

        /** Stores only the references that differ: each costs a fence with most collectors. */
        private void reset(JournaledMethod called, @Nullable RecordedInputs now, int from) {
            if (method != called) {
                method = called;
            }
            if (moment != now) {
                moment = now;
            }
            if (!given.isEmpty()) {
                given = List.of();
            }
            opened = from;
            position = 0;
            mark = -1;
            hashAfter = 0;
        }

        /** Takes the arguments, in their order; null if the call is not to be written. */
        public @Nullable StateWriter arguments() {
            if (ordered != null) {
                return ordered.arguments();
            }
            return moment == null || journal == null ? null : journal.arguments(Objects.requireNonNull(method));
        }

        /**
         * All arguments were put.
         *
         * @throws dev.reknit.StateCaptureException if one cannot be saved; the body must not run
         * @throws StoreException if the store has ended; the same
         */
        public void written() {
            if (ordered != null) {
                return;
            }
            Journal journal = Objects.requireNonNull(this.journal);
            journal.prepare(Objects.requireNonNull(method), Objects.requireNonNull(owner), Objects.requireNonNull(log));
            List<Object> objects = journal.given();
            if (!objects.isEmpty()) {
                given = objects;
            }
            if (method.isAwaitedByReaders()) {
                owner.beginsAwaited();
            }
            begin();
        }

        /** Whether the body is not to run here, as {@link #answer} has what became of the call. */
        public boolean isAnswered() {
            return ordered != null;
        }

        /**
         * Waits until the call was made.
         *
         * @return what it returned, boxed
         * @throws Throwable what it threw, or kept it from being made
         */
        public @Nullable Object answer() throws Throwable {
            return Objects.requireNonNull(ordered).answer();
        }

        /** What is taken back from here on, by whichever scope, did not happen. */
        private void begin() {
            UndoLog log = Objects.requireNonNull(this.log);
            hashBefore = Objects.requireNonNull(journal).hash();
            log.begin(1, 0);
            log.put(this);
            log.end(given.isEmpty() ? CALL : CALL_WITH_OBJECTS);
            mark = log.mark();
            WrittenHash hash = Objects.requireNonNull(owner).writtenHash();
            if (values != hash) {
                values = hash;
            }
            if (hash != null) {
                hash.begin(moment == null);
                log.beginRepeatable(hash);
            }
        }

        /** Where the body logs what it changes; null if the call is not guarded. */
        public @Nullable UndoLog log() {
            return scope.log();
        }

        @Override
        public void forEach(Consumer<Object> to) {
            given.forEach(to);
        }

        /** The body threw; the caller throws it on. The call has not happened, and nothing says that it had begun. */
        public void failed(Throwable failure) {
            leave();
            if (values != null) {
                values.end();
            }
            if (owner != null) {
                owner.forgetReferred();
            }
            scope.failed(failure);
        }

        /**
         * The body returned.
         *
         * @throws StoreException if the entry could not be written: the call was taken back, and has not happened; or if the store ended before the
         *     entry was safe: the call has been made in memory, and whether it is there when the object is recovered is unknown. The message
         *     says which
         */
        public void succeeded(@Nullable Object result) {
            leave();
            if (mark >= 0) {
                write(result);
            }
            long entry = position;
            JournaledMethod called = method;
            scope.succeeded(result);
            if (entry != 0 && waits) {
                Objects.requireNonNull(journal).awaitCall(entry, Objects.requireNonNull(called));
            } else if (entry != 0) {
                Objects.requireNonNull(current).unsafe(this);
            }
        }

        private void leave() {
            if (values != null) {
                Objects.requireNonNull(log).endRepeatable();
            }
            if (moment != null) {
                Objects.requireNonNull(current).leave();
            }
        }

        private void write(@Nullable Object result) {
            Journal journal = Objects.requireNonNull(this.journal);
            try {
                long outcome = Digest.of(result);
                if (moment != null && CopyRules.isCopied(result)) {
                    Objects.requireNonNull(owner).handedOut(Objects.requireNonNull(result));
                }
                UndoLog log = Objects.requireNonNull(this.log);
                Done done = journal.lastDone();
                if (journal.isOfFirstVersion()) {
                    done.lookAsFirstVersion(log, mark, hashBefore, outcome);
                } else {
                    done.look(log, opened, mark, hashBefore, outcome, comparable());
                    if (moment != null && log.hasChangedTouchedCollection()) {
                        done.forgetCollections();
                    }
                }
                hashAfter = done.after();
                if (moment != null) {
                    append(journal, moment);
                }
                journal.keepDone();
            } catch (Throwable unwritten) {
                scope.failed(unwritten);
                throw unwritten;
            }
        }

        private void append(Journal journal, RecordedInputs inputs) {
            JournalOwner object = Objects.requireNonNull(owner);
            JournaledMethod called = Objects.requireNonNull(method);
            object.saveReferred();
            position = journal.append(called, inputs);
            if (called.isAwaitedByReaders()) {
                object.willAwait(position);
            }
        }

        /** What another thread has written meanwhile will not be there when the call is run again. */
        private @Nullable WrittenHash comparable() {
            if (values != null
                    && moment != null
                    && Objects.requireNonNull(owner).isChangedOutside()) {
                values.end();
                return null;
            }
            return values;
        }

        private void takenBack() {
            Journal journal = Objects.requireNonNull(this.journal);
            if (journal.hash() == hashAfter) {
                journal.hash(hashBefore);
            }
            if (moment == null) {
                journal.takenBack();
            } else if (position != 0) {
                abort(journal);
            }
        }

        /** A call that had returned is taken back by one around it, which must not end before that is safe, too. */
        private void abort(Journal journal) {
            try {
                position = journal.abort(position);
            } catch (StoreException ended) {
                return; // The store has told so itself, and refuses every call from now on.
            }
            long aborted = position;
            Durability durability = Objects.requireNonNull(method).durability();
            Objects.requireNonNull(log).afterwards(() -> awaitMark(journal, aborted, durability));
        }

        private static void awaitMark(Journal journal, long position, Durability durability) {
            try {
                journal.await(position, durability);
            } catch (StoreException ended) {
                // As above.
            }
        }
    }

    private static class CallUndo extends Undo {
        @Override
        protected void undo(UndoLog log) {
            JournaledCall call = (JournaledCall) Objects.requireNonNull(log.takeReference());
            call.takenBack();
        }

        @Override
        protected boolean isAboutState() {
            return false;
        }

        @Override
        public String toString() {
            return "a journaled call";
        }
    }

    private static final class CallWithObjectsUndo extends CallUndo {
        @Override
        protected boolean isAboutState() {
            return true;
        }

        @Override
        protected @Nullable Object changed(@Nullable Object first, @Nullable Object last) {
            return first;
        }
    }
}
