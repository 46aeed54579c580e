package dev.reknit.runtime.journal.commands;

import dev.reknit.Durability;
import dev.reknit.runtime.encoding.types.StateWriter;
import dev.reknit.runtime.encoding.write.WrittenHash;
import dev.reknit.runtime.journal.records.JournaledMethod;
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
 *
 * <p>The woven method calls {@link #arguments} and, unless that returns null, {@link #written}. It then runs the body,
 * and calls {@link #succeeded} or {@link #failed}. What these do depends on which fields are set:
 *
 * <ul>
 *   <li>A <i>new call</i> has {@code journal} and {@code newInputs}. It encodes its arguments before the body, and
 *       afterwards hashes its effects and appends its entry.
 *   <li>A <i>replay</i> has only {@code journal}. It hashes its effects for comparison, and appends nothing.
 *   <li>A call on a <i>standby replica</i> has only {@code newInputs}, which it supplies to the body.
 *   <li>A call that is <i>nested</i> in another on the same object has neither, and only ends its scope.
 *   <li>A call that is <i>sent to a cluster</i> has {@code clusterCall}. {@link #answer} replaces its body.
 * </ul>
 *
 * <p>The first two kinds add themselves to the undo log, so that {@link #rolledBack} runs if their own scope or an
 * enclosing one is rolled back.
 *
 * @hidden Internal; not part of the API.
 */
public final class CommandCall extends JournalGate.JournaledCall {
    private static final int BODY_NOT_BEGUN = -1;

    private static final Undo CALL = new CallUndo();

    private static final Undo CALL_WITH_OBJECTS = new CallWithObjectsUndo();

    private final @Nullable UndoLog log;

    /** The owner of the journal; set only in a new call or a replay, as are {@link #log} and {@link #journal}. */
    private final @Nullable JournalOwner owner;

    private final @Nullable Journal journal;

    /** The thread's state, through which the body gets its time and randomness; null for a nested or sent call. */
    private final @Nullable CurrentCall current;

    /**
     * Whether the call itself waits until its entry is durable. If false, {@link JournalGate#awaitSafe} does the
     * waiting.
     */
    private final boolean waits;

    /** The call as it is sent to a cluster, all of whose members apply it; null for a local call. */
    private OrderedCalls.@Nullable Sent clusterCall;

    // The following fields belong to one use of the instance; reset and beginBody initialize them.

    private @Nullable JournaledMethod method;

    /** The call's time and randomness; null for a replayed, nested or sent call. */
    private @Nullable RecordedInputs newInputs;

    /** The index in the undo log of the first copy that was made when the scope was opened. */
    private int copiesStart;

    /**
     * The objects reachable from the arguments. The call may have stored them, so the checkpoint that replaces its
     * entry must consider them.
     */
    private List<Object> argumentObjects = List.of();

    /**
     * The position to wait for: the position of the call's entry or of its abort record; 0 before either is appended.
     */
    private long position;

    /** Where the call's changes begin in the undo log; set only by a new call or a replay. */
    private int changesStart = BODY_NOT_BEGUN;

    /** The journal's hash before this call. */
    private long hashBefore;
    /** The journal's hash with this call; 0 until the body has returned. */
    private long hashAfter;

    /**
     * The hash of the values that the call writes. Null before the body runs, and if a replay will not compare the
     * written values.
     */
    private @Nullable WrittenHash writtenHash;

    /** Creates a call that has neither a journal nor inputs. */
    private CommandCall(Scope scope) {
        this(scope, /* log= */ null, /* owner= */ null, /* newInputs= */ null, /* current= */ null, /* waits= */ true);
    }

    private CommandCall(
            Scope scope,
            @Nullable UndoLog log,
            @Nullable JournalOwner owner,
            @Nullable RecordedInputs newInputs,
            @Nullable CurrentCall current,
            boolean waits) {
        super(scope);
        this.log = log;
        this.owner = owner;
        this.journal = owner == null ? null : owner.journal();
        this.newInputs = newInputs;
        this.current = current;
        this.waits = waits;
    }

    // ---- opening

    /** Opens a call in the given scope. The scope's entries in the undo log begin at index {@code from}. */
    public static CommandCall open(
            JournalOwner owner, JournaledMethod method, Scope scope, UndoLog log, int from, boolean waits) {
        Journal journal = owner.journal();
        CurrentCall current = currentCall(journal.outermost(), scope);

        // There are no new inputs if this thread is already in the journal: in an enclosing call, or for a replay.
        RecordedInputs newInputs = journal.enter(current, method);
        boolean isReplay = newInputs == null && journal.takeReplaying();
        if (newInputs == null && !isReplay) {
            // Nested in another call on this object, whose entry covers it.
            return new CommandCall(scope);
        }
        if (newInputs != null && current.isOnStandby(journal)) {
            current.enter(journal, newInputs);
            // A standby replica repeats the primary's call with the same inputs, and writes no entry.
            return new CommandCall(scope, /* log= */ null, /* owner= */ null, newInputs, current, waits);
        }

        // A new call or a replay. Only the instance of an outermost call is reused, since the undo log still refers to
        // any other after it has ended. The field waits is final, so the one kept instance serves only calls that wait.
        boolean isReused = waits && log.depth() == 1;
        CommandCall call = isReused ? journal.outermost() : null;
        if (call == null || call.scope() != scope) {
            call = new CommandCall(scope, log, owner, newInputs, current, waits);
            if (isReused) {
                journal.outermost(call);
            }
        }
        call.reset(method, newInputs, from);
        if (newInputs == null) {
            // A replay encodes no arguments, so written() is not called, and the body begins here.
            journal.reachReplayed(log); // Makes the same copies for a rollback as encoding the arguments did.
            call.beginBody();
        } else {
            owner.beforeCall(log, from); // Logs the changes since the last call, which the replay will need.
            current.enter(journal, newInputs);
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
        call.clusterCall = sent;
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
        if (newInputs != now) {
            newInputs = now;
        }
        if (!argumentObjects.isEmpty()) {
            argumentObjects = List.of();
        }
        copiesStart = from;
        position = 0;
        changesStart = BODY_NOT_BEGUN;
        hashAfter = 0;
    }

    // ---- before the body

    @Override
    public @Nullable StateWriter arguments() {
        if (clusterCall != null) {
            return clusterCall.arguments();
        }
        if (newInputs == null || journal == null) { // Only a new call stores its arguments.
            return null;
        }
        return journal.arguments(Objects.requireNonNull(method));
    }

    /** Prepares the entry of a new call, after the woven method has written the arguments and before the body runs. */
    @Override
    public void written() {
        if (clusterCall != null) {
            return;
        }
        Journal journal = Objects.requireNonNull(this.journal);
        journal.prepare(Objects.requireNonNull(method), Objects.requireNonNull(owner), Objects.requireNonNull(log));
        // The objects that the arguments lead to, except the parts of the state.
        List<Object> objects = journal.given();
        if (!objects.isEmpty()) {
            argumentObjects = objects;
        }
        if (method.isAwaitedByReaders()) {
            owner.beginsAwaited(); // A read without the lock is now reported as overlapping this call.
        }
        beginBody();
    }

    /** Adds an undo entry that cancels the call if any scope rolls it back, and starts to hash the written values. */
    private void beginBody() {
        UndoLog log = Objects.requireNonNull(this.log);
        hashBefore = Objects.requireNonNull(journal).hash();
        log.beginEntry(/* moreReferences= */ 1, /* moreNumbers= */ 0);
        log.put(this);
        log.endEntry(argumentObjects.isEmpty() ? CALL : CALL_WITH_OBJECTS);
        changesStart = log.endPosition();
        WrittenHash hash = Objects.requireNonNull(owner).writtenHash();
        if (writtenHash != hash) {
            writtenHash = hash;
        }
        if (hash != null) {
            hash.begin(/* isReplay= */ newInputs == null);
            log.beginReplayable(hash);
        }
    }

    @Override
    public boolean isAnswered() {
        return clusterCall != null;
    }

    @Override
    public @Nullable Object answer() throws Throwable {
        return Objects.requireNonNull(clusterCall).answer();
    }

    // ---- after the body

    @Override
    public void failed(Throwable failure) {
        leave();
        if (writtenHash != null) {
            writtenHash.end(); // Releases the written values. After a success, computing the hash does that.
        }
        if (owner != null) {
            owner.forgetReferred(); // No entry will refer to the durable objects among the arguments.
        }
        scope().failed(failure);
    }

    @Override
    public void succeeded(@Nullable Object result) {
        try {
            scope().bodyReturned();
        } catch (Throwable failure) {
            failed(failure);
            throw failure;
        }
        leave();
        if (changesStart != BODY_NOT_BEGUN) { // A new call or a replay.
            write(result);
        }
        // Copy the fields first: once the scope has ended, another call may reuse this instance.
        long entryPosition = position;
        JournaledMethod called = method;
        if (journal != null && newInputs == null) {
            scope().replayed(result);
        } else {
            scope().succeeded(result);
        }
        if (entryPosition == 0) { // Nothing was appended.
            return;
        }
        if (waits) {
            Objects.requireNonNull(journal).awaitCall(entryPosition, Objects.requireNonNull(called));
        } else {
            awaitLater(() -> Objects.requireNonNull(journal).awaitCall(entryPosition, Objects.requireNonNull(called)));
        }
    }

    /** Ends the body: stops hashing its writes, and unbinds the time and randomness of a new call. */
    private void leave() {
        if (writtenHash != null) {
            Objects.requireNonNull(log).endReplayable();
        }
        if (newInputs != null) {
            Objects.requireNonNull(current).leave();
        }
    }

    /** Hashes the call's effects, and appends its entry unless it is replayed. A failure rolls the call back. */
    private void write(@Nullable Object result) {
        Journal journal = Objects.requireNonNull(this.journal);
        boolean isReplay = newInputs == null;
        try {
            long resultHash = Digest.of(result);
            if (!isReplay && CopyRules.isCopied(result)) {
                // The result is untracked, and may be a part of the state that the caller can now change.
                Objects.requireNonNull(owner).handedOut(Objects.requireNonNull(result));
            }
            UndoLog log = Objects.requireNonNull(this.log);
            CallDigest digest = journal.lastDigest(); // The journal's reusable digest, which is overwritten here.
            if (journal.isOfFirstVersion()) {
                digest.digestAsFirstVersion(log, changesStart, hashBefore, resultHash);
            } else {
                digest.digest(log, copiesStart, changesStart, hashBefore, resultHash, comparableHash());
                // Recovery may restore an untracked collection as a tracked one, whose changes hash differently.
                if (!isReplay && log.hasChangedTouchedCollection()) {
                    digest.forgetCollections();
                }
            }
            hashAfter = digest.after();
            if (newInputs != null) {
                append(journal, newInputs);
            }
            journal.keepDone(); // Makes hashAfter the hash of the journal.
        } catch (Throwable unwritten) {
            scope().failed(unwritten);
            throw unwritten;
        }
    }

    private void append(Journal journal, RecordedInputs inputs) {
        JournalOwner object = Objects.requireNonNull(owner);
        JournaledMethod called = Objects.requireNonNull(method);
        object.saveReferred(); // The replay needs the durable objects among the arguments, so they are saved first.
        position = journal.append(called, inputs);
        if (called.isAwaitedByReaders()) {
            object.willAwait(position); // Until the entry is durable, readers wait for it or are reported.
        }
    }

    /**
     * Returns the hash of the written values, or null if another thread has written to the state meanwhile, since a
     * replay will lack that write.
     */
    private @Nullable WrittenHash comparableHash() {
        if (writtenHash != null
                && newInputs != null
                && Objects.requireNonNull(owner).isChangedOutside()) {
            writtenHash.end(); // Releases the written values.
            return null;
        }
        return writtenHash;
    }

    // ---- rollback

    /**
     * Takes the call out of the object's hash, unless it was never added or another call has built on it since. Then
     * cancels its entry if one was appended, or tells the replay that there is nothing to compare.
     */
    private void rolledBack() {
        Journal journal = Objects.requireNonNull(this.journal);
        if (journal.hash() == hashAfter) {
            journal.hash(hashBefore);
        }
        if (newInputs == null) { // A replay.
            journal.rolledBack();
        } else if (position != 0) {
            abort(journal);
        }
    }

    /**
     * Cancels a call that has returned, because an enclosing call is rolled back. The enclosing call ends only when the
     * abort record is durable.
     */
    private void abort(Journal journal) {
        try {
            position = journal.abort(position);
        } catch (StoreException storeFailed) {
            return; // The store has already reported the failure, and rejects every call from now on.
        }
        long aborted = position;
        Durability durability = Objects.requireNonNull(method).durability();
        Objects.requireNonNull(log).afterwards(() -> awaitAbort(journal, aborted, durability));
    }

    private static void awaitAbort(Journal journal, long position, Durability durability) {
        try {
            journal.log().await(position, durability);
        } catch (StoreException storeFailed) {
            // The store has already reported the failure.
        }
    }

    /** Enumerates the objects that the call's entry in the undo log covers. */
    @Override
    public void forEach(Consumer<Object> to) {
        argumentObjects.forEach(to);
    }

    /** The undo entry that calls {@link CommandCall#rolledBack}. */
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

    /** Also reports the objects of the arguments as changed, through the call's {@link CommandCall#forEach}. */
    private static final class CallWithObjectsUndo extends CallUndo {
        @Override
        protected boolean isAboutState() {
            return true;
        }

        @Override
        protected @Nullable Object changed(@Nullable Object first, @Nullable Object last) {
            return first; // The entry's only reference: the call, which enumerates those objects.
        }
    }
}
