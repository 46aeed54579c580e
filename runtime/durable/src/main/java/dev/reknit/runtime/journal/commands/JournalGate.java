package dev.reknit.runtime.journal.commands;

import dev.reknit.RefusedCallException;
import dev.reknit.runtime.encoding.types.StateWriter;
import dev.reknit.runtime.journal.records.JournaledMethod;
import dev.reknit.runtime.journal.records.JournaledMethods;
import dev.reknit.runtime.state.CheckpointGate;
import dev.reknit.runtime.state.Scope;
import dev.reknit.runtime.state.UndoGroup;
import dev.reknit.runtime.state.UndoLog;
import dev.reknit.runtime.store.StoreException;
import java.lang.invoke.MethodHandles;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The gate of one {@link dev.reknit.Journaled} method: a constant of the woven class, in place of its checkpoint gate.
 * The woven method corresponds to this code:
 *
 * <pre>{@code
 * JournaledCall call = GATE.begin(this);         // locks the object and opens a scope
 * R result;
 * try {
 *     StateWriter arguments = call.arguments();
 *     if (arguments != null) {                   // null if they are not stored
 *         arguments.putInt(count);
 *         arguments.putReference(order);
 *         call.written();                        // checks that they can be stored
 *         if (call.isAnswered()) {               // in a cluster, another thread applies the call
 *             return (R) call.answer();
 *         }
 *     }
 *     result = reknit$place(count, order);       // the body; see CheckpointGate
 * } catch (Throwable failure) {
 *     call.failed(failure);
 *     throw failure;
 * }
 * call.succeeded(result);                        // appends the record, and waits until it is durable
 * return result;
 * }</pre>
 *
 * <p>There are two implementations: {@link EffectLogging} writes the changes of a call, and {@link CommandCall} its
 * arguments. Both append their record after the body has returned, so a call that threw leaves nothing in the journal.
 *
 * <p>A call on an object that is not durable, or not yet, is only a checkpointed call. So is one within a transaction,
 * which commits as a whole. Thread-safe.
 *
 * <p>{@link #begin} sends a call to its cluster, or else continues with {@link #open(Object)}. A synchronized method
 * enters by {@link #openWithMonitor} instead. Both lead to {@code openScope}, which locks the object, and then to the
 * private {@code open}, which chooses the implementation.
 *
 * @hidden Linkage for woven code; not part of the API.
 */
public final class JournalGate {
    /** The wait for the fsync that a call has left to {@link #awaitSafe}; null if there is none. */
    private static final ThreadLocal<@Nullable Runnable> DEFERRED_WAIT = new ThreadLocal<>();

    private final CheckpointGate gate;
    private final String name;
    private final String descriptor;
    private final Class<?> declaringClass;

    /** Caches the method for the class of the object that was called last. */
    private @Nullable CachedMethod cached;

    private record CachedMethod(JournaledMethods methods, JournaledMethod method) {}

    private JournalGate(MethodHandles.Lookup lookup, String name, String descriptor) {
        this.gate = CheckpointGate.create(lookup, name, descriptor);
        this.declaringClass = lookup.lookupClass();
        this.name = name;
        this.descriptor = descriptor;
    }

    /** Creates the guard of a method. Called by the initializer of a woven class. */
    public static JournalGate create(MethodHandles.Lookup lookup, String name, String descriptor) {
        return new JournalGate(lookup, name, descriptor);
    }

    /**
     * Opens a call; for an object in a cluster, one that all members will apply. Throws what {@link #open} throws.
     *
     * @throws IllegalStateException also if the object is in a cluster, and this thread is in another call
     */
    public JournaledCall begin(Object self) {
        JournalOwner owner = OrderedCalls.isUsed() ? JournalOwner.of(self) : null;
        OrderedCalls ordered = owner == null ? null : owner.ordered();
        if (owner == null || ordered == null) { // The object is in no cluster.
            return open(self);
        }
        if (owner.journal() == CurrentCall.journalOfThread()) { // This thread applies a call that the cluster ordered.
            return open(self);
        }
        WorkflowBody.beforeDurableCall(gate);
        return CommandCall.ordered(
                gate.open(/* self= */ null, /* arguments= */ null), // Locks nothing: the body does not run here.
                ordered.begin(self, method(owner.journal().methods())));
    }

    /**
     * Opens a call whose body runs on this thread.
     *
     * @throws dev.reknit.StateCaptureException if a part cannot be captured
     * @throws dev.reknit.CheckpointDeadlockException if waiting for the object's lock would deadlock
     * @throws IllegalStateException if this thread is in a journaled call on another object, or the object was not
     *     recovered; nothing has changed in either case, and the body must not run
     */
    public JournaledCall open(Object self) {
        return openScope(self, /* waits= */ true);
    }

    /**
     * Locks the object and opens a scope. If {@code waits} is false, the call leaves its wait to {@link #awaitSafe}.
     */
    private JournaledCall openScope(Object self, boolean waits) {
        WorkflowBody.beforeDurableCall(gate);
        UndoLog enclosingLog = UndoLog.current();
        if (enclosingLog != null && getsOwnRecord(self, enclosingLog)) {
            enclosingLog.beforeReplayable(); // Makes the open scopes report their changes so far.
        }
        int scopeStart = enclosingLog == null ? 0 : enclosingLog.endPosition();
        Scope scope = gate.open(self, /* arguments= */ null);
        UndoLog log = scope.log();
        JournalOwner owner = log == null ? null : JournalOwner.of(self);
        try {
            return owner == null || log == null ? new JournaledCall(scope) : open(owner, scope, log, scopeStart, waits);
        } catch (Throwable refused) {
            scope.succeeded(); // Only closes the scope: the body has not run.
            throw refused;
        }
    }

    /** Returns whether a call within other scopes gets a record of its own. */
    private static boolean getsOwnRecord(Object self, UndoLog enclosingLog) {
        return enclosingLog.transaction() == null && !JournalOwner.isInCall() && JournalOwner.of(self) != null;
    }

    /** Called before {@link #openWithMonitor}, as {@link CheckpointGate#approach}. */
    public void approach(Object self) {
        gate.approach(self);
    }

    /**
     * As {@link #open}, for a thread that holds the object's monitor, and releases it before it {@linkplain #awaitSafe
     * waits} for the fsync.
     */
    public JournaledCall openWithMonitor(Object self) {
        return openScope(self, /* waits= */ false);
    }

    /**
     * Waits until the call that was opened with the monitor, and has returned, is durable.
     *
     * @throws StoreException as {@link JournaledCall#succeeded}
     */
    public void awaitSafe() {
        Runnable wait = DEFERRED_WAIT.get();
        if (wait != null) {
            DEFERRED_WAIT.set(null);
            wait.run();
        }
    }

    /**
     * Chooses how a call on a durable object is logged. In a transaction, or in another journaled call on the same
     * object, it needs no record of its own. In a journaled call on another object, it is rejected. Otherwise it is
     * logged as effects or as a command, as the object prescribes.
     */
    private JournaledCall open(JournalOwner owner, Scope scope, UndoLog log, int scopeStart, boolean waits) {
        Journal journal = owner.journal();
        JournaledMethod method = method(journal.methods());
        if (log.transaction() != null) {
            journal.log().checkOpen(method); // The transaction commits the changes.
            owner.calledIn(Objects.requireNonNull(log.transaction()));
            return new JournaledCall(scope);
        }
        EffectLogging effects = owner.effects();
        // What logs the enclosing journaled call, if there is one: an EffectLogging, or a Journal for a command.
        Object enclosing = log.redo() != null ? log.redo() : CurrentCall.journalOfThread();
        if (enclosing == null) { // The outermost journaled call.
            return effects == null
                    ? CommandCall.open(owner, method, scope, log, scopeStart, waits)
                    : effects.open(method, scope, log, waits);
        }
        if (enclosing == journal) {
            // This is a nested command or a replay, which enters the journal before it invokes the method. So an object
            // that logs effects also takes this path while it replays older commands.
            return CommandCall.open(owner, method, scope, log, scopeStart, waits);
        }
        if (enclosing == effects) { // The enclosing call on this object logs the effects.
            return new JournaledCall(scope);
        }
        throw new RefusedCallException(
                method + " on " + journal + " is called by a journaled call on " + enclosing
                        + ". The two would commit separately. Call both from an @Atomic method, or make them one durable object");
    }

    private JournaledMethod method(JournaledMethods methods) {
        CachedMethod last = cached;
        if (last == null || last.methods != methods) {
            last = new CachedMethod(methods, methods.of(declaringClass, name, descriptor));
            cached = last;
        }
        return last.method;
    }

    /**
     * One call of a journaled method, for one thread. This class itself only ends the scope, as needed for a call that
     * writes no record of its own.
     *
     * <p>It extends {@code UndoGroup}, a group of objects in the undo log, because a command puts itself into that log
     * to report the objects among its arguments.
     */
    public static class JournaledCall extends UndoGroup {
        private final Scope scope;

        /** Creates a call that ends a scope. */
        protected JournaledCall(Scope scope) {
            this.scope = scope;
        }

        /** Returns the scope of the call. */
        protected final Scope scope() {
            return scope;
        }

        /** Returns the writer that takes the arguments in their order; null if they are not stored. */
        public @Nullable StateWriter arguments() {
            return null;
        }

        /**
         * Notes that all arguments were written. After an exception, the body must not run.
         *
         * @throws dev.reknit.StateCaptureException if an argument cannot be saved
         * @throws StoreException if the store has failed
         */
        public void written() {}

        /** Returns whether the body is to be skipped, because {@link #answer} has the outcome. */
        public boolean isAnswered() {
            return false;
        }

        /** Waits until a cluster has applied the call; returns its boxed result, or throws its exception. */
        public @Nullable Object answer() throws Throwable {
            throw new IllegalStateException("the call is not replicated");
        }

        /** Returns the undo log for the body; null if the call is not guarded. */
        public @Nullable UndoLog log() {
            return scope.log();
        }

        /** Enumerates the objects that the call's entry in the undo log covers. This class has no such entry. */
        @Override
        public void forEach(Consumer<Object> to) {}

        /** Rolls back after the body has thrown. The caller rethrows the failure. */
        public void failed(Throwable failure) {
            scope.failed(failure);
        }

        /**
         * Commits after the body has returned.
         *
         * @throws dev.reknit.StateCaptureException if a change cannot be saved; the call was rolled back
         * @throws StoreException if the record could not be appended, and the call was rolled back; or if the store
         *     failed before the record was durable, and the outcome is unknown. The message says which
         */
        public void succeeded(@Nullable Object result) {
            scope.succeeded(result);
        }

        /** Leaves the wait for the fsync to {@link JournalGate#awaitSafe}, which runs without the monitor. */
        protected static void awaitLater(Runnable wait) {
            DEFERRED_WAIT.set(wait);
        }
    }
}
