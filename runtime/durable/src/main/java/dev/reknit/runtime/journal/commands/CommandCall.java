package dev.reknit.runtime.journal.commands;

import dev.reknit.Durability;
import dev.reknit.runtime.encoding.StateWriter;
import dev.reknit.runtime.encoding.WrittenHash;
import dev.reknit.runtime.journal.Journal;
import dev.reknit.runtime.journal.JournalGate;
import dev.reknit.runtime.journal.JournalOwner;
import dev.reknit.runtime.journal.JournaledMethod;
import dev.reknit.runtime.journal.OrderedCalls;
import dev.reknit.runtime.state.CopyRules;
import dev.reknit.runtime.state.Digest;
import dev.reknit.runtime.state.Scope;
import dev.reknit.runtime.state.Undo;
import dev.reknit.runtime.state.UndoLog;
import dev.reknit.runtime.store.StoreException;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * One call that is logged as a {@linkplain dev.reknit.runtime.durable command}, or replayed. Used by one thread. The
 * instance of an outermost call is reused, so none of its fields is read after its scope has ended and released the
 * lock.
 */
public final class CommandCall extends JournalGate.JournaledCall {
    private static final Undo CALL = new CallUndo();

    private static final Undo CALL_WITH_OBJECTS = new CallWithObjectsUndo();

    private final @Nullable UndoLog log;

    /** The owner of the journal; null for a call that writes no entry of its own. */
    private final @Nullable JournalOwner owner;

    /** The journal; null for a call that writes no entry of its own. */
    private final @Nullable Journal journal;

    private final @Nullable CurrentCall current;

    /**
     * Whether the call itself waits until its entry is durable. If false, {@link JournalGate#awaitSafe} does the
     * waiting.
     */
    private final boolean waits;

    private @Nullable JournaledMethod method;

    /** The call's time and randomness; null for a replayed call. */
    private @Nullable RecordedInputs moment;

    /** The index in the undo log of the first copy that was made when the scope was opened. */
    private int opened;

    /**
     * The objects reachable from the arguments. The call may have stored them, so the checkpoint that replaces its
     * entry must consider them.
     */
    private List<Object> given = List.of();

    /**
     * The position to wait for: the position of the call's entry or of its abort record; 0 before either is appended.
     */
    private long position;

    /** Where the call's changes begin in the undo log; -1 before its body runs. */
    private int mark = -1;

    private long hashBefore;
    private long hashAfter;

    /**
     * The hash of the values that the call writes. Null before the body runs, and if a replay will not compare the
     * written values.
     */
    private @Nullable WrittenHash values;

    /** The call as it is sent to a cluster, all of whose members apply it; null for a local call. */
    private OrderedCalls.@Nullable Sent ordered;

    private CommandCall(Scope scope) {
        this(scope, null, null, null, null, true);
    }

    private CommandCall(
            Scope scope,
            @Nullable UndoLog log,
            @Nullable JournalOwner owner,
            @Nullable RecordedInputs moment,
            @Nullable CurrentCall current,
            boolean waits) {
        super(scope);
        this.log = log;
        this.owner = owner;
        this.journal = owner == null ? null : owner.journal();
        this.moment = moment;
        this.current = current;
        this.waits = waits;
    }

    /** Opens a call in the given scope. The scope's entries in the undo log begin at index {@code from}. */
    public static CommandCall open(
            JournalOwner owner, JournaledMethod method, Scope scope, UndoLog log, int from, boolean waits) {
        Journal journal = owner.journal();
        CurrentCall current = currentCall(journal.outermost(), scope);

        RecordedInputs moment = journal.enter(current, method);
        if (moment == null && !journal.takeReplaying()) {
            return new CommandCall(scope);
        }
        if (moment != null && current.isFollowedBy(journal)) {
            current.enter(journal, moment);
            return new CommandCall(scope, null, null, moment, current, waits);
        }
        boolean isReused = waits && log.depth() == 1;
        CommandCall call = isReused ? journal.outermost() : null;
        if (call == null || call.scope() != scope) {
            call = new CommandCall(scope, log, owner, moment, current, waits);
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

    /**
     * Returns this thread's current call. A scope belongs to one thread, so the thread-local lookup is skipped if the
     * last call had the same scope.
     */
    private static CurrentCall currentCall(@Nullable CommandCall last, Scope scope) {
        return last != null && last.scope() == scope ? Objects.requireNonNull(last.current) : CurrentCall.ofThread();
    }

    /** Creates a call that every member of a cluster applies. */
    public static CommandCall ordered(Scope scope, OrderedCalls.Sent sent) {
        CommandCall call = new CommandCall(scope);
        call.ordered = sent;
        return call;
    }

    /**
     * Resets this instance for another call. Only references that differ are stored, since each store costs a memory
     * fence with most garbage collectors.
     */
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

    @Override
    public @Nullable StateWriter arguments() {
        if (ordered != null) {
            return ordered.arguments();
        }
        return moment == null || journal == null ? null : journal.arguments(Objects.requireNonNull(method));
    }

    @Override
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

    @Override
    public boolean isAnswered() {
        return ordered != null;
    }

    @Override
    public @Nullable Object answer() throws Throwable {
        return Objects.requireNonNull(ordered).answer();
    }

    /** Adds an undo entry that voids the call if its own scope or an enclosing scope is rolled back. */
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

    @Override
    public void forEach(Consumer<Object> to) {
        given.forEach(to);
    }

    @Override
    public void failed(Throwable failure) {
        leave();
        if (values != null) {
            values.end();
        }
        if (owner != null) {
            owner.forgetReferred();
        }
        scope().failed(failure);
    }

    @Override
    public void succeeded(@Nullable Object result) {
        leave();
        if (mark >= 0) {
            write(result);
        }
        long entry = position;
        JournaledMethod called = method;
        scope().succeeded(result);
        if (entry != 0 && waits) {
            Objects.requireNonNull(journal).awaitCall(entry, Objects.requireNonNull(called));
        } else if (entry != 0) {
            awaitLater(() -> Objects.requireNonNull(journal).awaitCall(entry, Objects.requireNonNull(called)));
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
                done.digestAsFirstVersion(log, mark, hashBefore, outcome);
            } else {
                done.digest(log, opened, mark, hashBefore, outcome, comparable());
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
            scope().failed(unwritten);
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

    /**
     * Returns the hash of the written values, or null if another thread has written to the state meanwhile, since a
     * replay will lack that write.
     */
    private @Nullable WrittenHash comparable() {
        if (values != null && moment != null && Objects.requireNonNull(owner).isChangedOutside()) {
            values.end();
            return null;
        }
        return values;
    }

    private void rolledBack() {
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

    /**
     * Voids a call that has returned, because an enclosing call is rolled back. The enclosing call ends only when the
     * abort record is durable.
     */
    private void abort(Journal journal) {
        try {
            position = journal.abort(position);
        } catch (StoreException ended) {
            return; // The store has already reported the failure, and rejects every call from now on.
        }
        long aborted = position;
        Durability durability = Objects.requireNonNull(method).durability();
        Objects.requireNonNull(log).afterwards(() -> awaitMark(journal, aborted, durability));
    }

    private static void awaitMark(Journal journal, long position, Durability durability) {
        try {
            journal.log().await(position, durability);
        } catch (StoreException ended) {
            // The store has already reported the failure.
        }
    }

    private static class CallUndo extends Undo {
        @Override
        protected void undo(UndoLog log) {
            CommandCall call = (CommandCall) Objects.requireNonNull(log.takeReference());
            call.rolledBack();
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
