package dev.reknit.runtime.state;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The undo log of one thread. While a checkpointed call runs, woven code and {@linkplain TrackedCollection tracked collections} write
 * the old value to this log before they change anything. So a rollback costs what was changed, and beginning a call costs nothing
 * that grows with the state.
 *
 * <h2>Entries</h2>
 *
 * <p>An {@linkplain EntryStack entry} has the old value, not the change, and is written before the change. Undoing an entry twice does
 * no harm, nor does undoing a change that never happened. So a rollback may run out of stack or memory, and go on later. Entries are
 * undone from the newest to the oldest.
 *
 * <h2>Scopes</h2>
 *
 * <p>Each checkpointed call opens a {@linkplain LogScope scope}. If the call fails, the entries of its scope are undone. If it returns, they
 * belong to the enclosing scope. A scope undoes everything that its thread changed, not only what is reachable from its object:
 * finding that out would take a walk over the state.
 *
 * <p>When an inner scope ends, entries are dropped if the enclosing scope has an older one for the same place. So a call with a million
 * short ones in it does not log a field a million times. Only the directly enclosing scope decides which entries are dropped: the hash of
 * a journaled call is made of its entries, and has to be the same when recovery runs the call alone.
 *
 * <h2>Epochs</h2>
 *
 * <p>An object is saved once in a scope. It then has the number of that scope, the <i>epoch</i>, as its <i>stamp</i>. Epochs are never used
 * twice in a process, not even after a rollback, and an inner scope has a higher one than those around it. So the stamp of an
 * inner scope that has returned counts in the enclosing one, though nothing is written when a scope ends. A stamp must not outlive its entry:
 * undoing the entry restores the stamp from before. Stamps of other threads mean nothing here. The object is saved again, which is
 * harmless, since the oldest entry is undone last. For {@link InterimChanges}, open scopes may get a higher stamp than their numbers.
 *
 * <h2>Arrays and copies</h2>
 *
 * <p>{@link ArrayMarks} logs elements one by one, until that would take as much memory as a copy of the array. Objects that cannot log their changes
 * are copied as {@link GraphSnapshot}s: when the scope opens, if the checkpointed object refers to them itself, or else when woven
 * code reads them or a tracked collection hands them out. Copying all of them at the beginning would cost a walk over the whole state
 * for one {@code Date} in a corner of it.
 *
 * <p>{@link Touches} finds the changes that code without barriers makes to durable objects.
 *
 * <p>Belongs to one thread.
 *
 * @hidden Linkage for woven code; not part of the API.
 */
public final class UndoLog extends EntryStack {
    private static final UndoLog NONE = new UndoLog(ScopeSlot.ofNobody());
    private static final ThreadLocal<UndoLog> LOGS = ThreadLocal.withInitial(() -> NONE);

    /** The number of the innermost scope. */
    private long epoch;

    /** What objects are stamped with: that, or the renewed one if it is higher. */
    private long stamping;

    private long renewed;

    /** The mark of objects that are created now; 0 if nothing keeps them. */
    private long newborn;

    private final ScopeIds epochs = new ScopeIds();

    /** The class of the object that was met last and need not be copied. */
    private @Nullable Class<?> notCopied;

    /** Has this while there is a scope, but not while one is rolled back. */
    private final ScopeSlot slot;

    /** While the state is read or put back, methods of the application that this calls open no scopes. */
    private boolean busy;

    /** Since looking for needless entries failed for want of stack. */
    private boolean keepsAll;

    /** What the atomic unit has locked that this thread is in; null outside of one. */
    private @Nullable HeldLocks unit;

    /** Null outside of a {@linkplain #beginRepeatable repeatable} call. */
    private @Nullable WrittenValues written;

    /** The mark of objects that this call creates. */
    private long repeatedNewborn;

    /** The journal of the running call that logs effects; null outside of one. */
    private @Nullable RedoListener redo;

    /** The log that the thread had when the initializer of a class began, which has this one; null for others. */
    private @Nullable UndoLog suspended;

    /** How many more initializers run within that one. */
    private int initializers;

    private final OpenScopes scopes = new OpenScopes(this);
    private final ArrayList<Runnable> afterwards = new ArrayList<>(0);
    private final Rollback rollback = new Rollback();
    private final InterimChanges interim = new InterimChanges(this);
    private final ArrayMarks arrays = new ArrayMarks(this);
    private final Touches touches = new Touches(this);

    private UndoLog(ScopeSlot slot) {
        this.slot = slot;
    }

    /** The log to write to; null where this thread is in no scope. */
    public static @Nullable UndoLog current() {
        return ScopeSlot.current();
    }

    /**
     * 0 if this thread is in no scope; else {@link #current} has to tell. Does not test the flag, so that the compiler learns of each woven method by itself
     * whether it is called in scopes, and leaves out of the others all that it takes to find the log.
     */
    public static int flag() {
        return ScopeSlot.flag();
    }

    /** Whether this thread is in no scope, not even one that is rolled back. */
    public static boolean isOutside() {
        return LOGS.get().depth() == 0;
    }

    /** The same, by the thread's locals. */
    static @Nullable UndoLog ofLocals() {
        return LOGS.get().slot.active;
    }

    /** The log of this thread, made if need be. */
    static UndoLog ofThread() {
        UndoLog log = LOGS.get();
        if (log == NONE) {
            log = new UndoLog(ScopeSlot.ofThread());
            LOGS.set(log);
        }
        return log;
    }

    /** Whether a scope is open on an object of which a kind of listener is told. */
    public boolean isWithin(Class<? extends CommitListener> kind) {
        for (int i = 0; i < depth(); i++) {
            if (kind.isInstance(scope(i).listener())) {
                return true;
            }
        }
        return false;
    }

    /** Runs a task as if this thread were in no scope. */
    public static void apart(Runnable task) {
        UndoLog before = LOGS.get();
        if (before == NONE) {
            task.run();
            return;
        }
        LOGS.set(new UndoLog(ScopeSlot.ofThread()));
        try {
            task.run();
        } finally {
            LOGS.set(before);
            before.slot.enter();
        }
    }

    /** The initializer of a woven class begins: up to {@link #endInitializer}, this thread is in none of the scopes that it has open. */
    public static void beginInitializer() {
        UndoLog log = LOGS.get();
        if (log.depth() > 0) {
            UndoLog apart = new UndoLog(ScopeSlot.ofThread());
            apart.suspended = log;
            LOGS.set(apart);
        } else if (log.suspended != null) {
            log.initializers++;
        }
    }

    /** It has ended, in whichever way. */
    public static void endInitializer() {
        UndoLog log = LOGS.get();
        UndoLog before = log.suspended;
        if (before != null && log.initializers-- == 0) {
            LOGS.set(before);
            before.slot.enter();
        }
    }

    /** The stamp of an object that is saved now. */
    public long epoch() {
        return stamping;
    }

    /** The number of the innermost scope. */
    long scopeEpoch() {
        return epoch;
    }

    /** Objects are saved again when they are written next, in all scopes that are open. */
    void renewEpoch() {
        renewed = epochs.next();
        stamping = renewed;
    }

    Touches touches() {
        return touches;
    }

    /** Whether the innermost scope has changed an untracked collection of the state that it has only touched. */
    public boolean hasChangedTouchedCollection() {
        return scopes.innermost().hasChangedTouchedCollection();
    }

    InterimChanges interim() {
        return interim;
    }

    /** The scope of a {@linkplain #beginRepeatable repeatable} call is about to be opened: those around it {@linkplain InterimChanges tell} what they have changed. */
    public void beforeRepeatable() {
        for (int i = 0; i < depth(); i++) {
            scope(i).reportRecentTouches();
        }
        interim.beforeRepeatable();
    }

    /**
     * The mark that an object begins with which this thread creates; 0 for none. What a call on a durable object creates may become part of its state,
     * so it is watched from the beginning.
     */
    public static long newborn() {
        UndoLog log = current();
        return log == null ? 0 : log.newborn;
    }

    /**
     * The innermost scope is of a call that recovery will make again, up to {@link #endRepeatable} or the end of the outermost scope.
     *
     * @param to is told what this thread gives to collections
     */
    public void beginRepeatable(WrittenValues to) {
        written = to;
        repeatedNewborn = newborn;
        scopes.innermost().beginRepeatable();
    }

    boolean isInRepeatable() {
        return written != null;
    }

    /** Marks the innermost scope as that of a journaled call that logs effects, up to {@link #endRedo}. */
    public void beginRedo(RedoListener journal) {
        // A call with an entry is never overtaken while it waits on its monitor.
        begin(0, 0);
        end(NOTHING);
        redo = journal;
        scopes.innermost().beginRepeatable();
    }

    /** Notes that the body of that call has ended. */
    public void endRedo() {
        redo = null;
    }

    /** Returns the journal of the running call that logs effects, or null. */
    public @Nullable RedoListener redo() {
        return redo;
    }

    /** Returns whether the changes of the innermost scope, which is ending, are in a redo record. */
    public boolean isCommitted() {
        return scopes.innermost().isCommitted();
    }

    /** That call has ended. */
    public void endRepeatable() {
        written = null;
    }

    /**
     * Whether nobody has to be told of a write that is not logged, such as that of a constructor: recovery makes it again, and the next checkpoint has
     * the object as a whole, since none has it yet.
     */
    boolean repeatsWritesOf(Marked object) {
        return written != null && object.reknit$mark() == repeatedNewborn;
    }

    /** What is told of the repeatable call that this thread is in; null outside of one, and while nothing is logged. */
    public static @Nullable WrittenValues repeatable() {
        UndoLog log = current();
        return log == null ? null : log.written;
    }

    /** A collection gets an element, a key or a value. */
    public static void given(@Nullable Object value) {
        WrittenValues to = repeatable();
        if (to != null) {
            to.given(value);
        }
    }

    /** A map gets a key and a value. */
    public static void given(@Nullable Object key, @Nullable Object value) {
        WrittenValues to = repeatable();
        if (to != null) {
            to.given(key);
            to.mapped(key, value);
        }
    }

    /** A map gets a value for a key that it has, or that is told of by itself. */
    public static void mapped(@Nullable Object key, @Nullable Object value) {
        WrittenValues to = repeatable();
        if (to != null) {
            to.mapped(key, value);
        }
    }

    // ---- objects whose fields woven code saves

    /** Whether an object was saved in the innermost scope, or in one that has ended within it. */
    public boolean isSaved(long stamp) {
        return epochs.isWithin(stamping, stamp);
    }

    /**
     * Ends the entry of an object's fields; called by woven code, which then has it bear the epoch.
     *
     * @param level of which of its classes
     * @param stamp what it bore
     */
    public void end(Tracked object, int level, long stamp) {
        // The last reference that was announced is for the object.
        put(object);
        put((long) level);
        put(stamp);
        int before = mark();
        end(FieldsUndo.FIELDS);
        if (scopes.depth() > 1 && epochs.isWithin(scopes.epochOf(0), stamp)) {
            scopes.at(scopes.lastUpTo(stamp)).savedAgain(mark() - before);
        }
    }

    /** The numbers of this thread's scopes. */
    ScopeIds epochs() {
        return epochs;
    }

    // ---- taking back

    /**
     * Takes back all entries down to a mark. Where there is no stack or memory left, what is taken
     * back is gone from the log, and the rest can be taken back by another call.
     *
     * @param damages takes what could not be put back
     * @param taken takes what had been copied, the last first
     * @param touched copies to restore in turn with the entries, the oldest first
     * @return how many objects and changes were put back
     */
    int undoTo(int toReferences, List<RestoreFailure> damages, List<GraphSnapshot> taken, List<Touch> touched) {
        UndoLog before = slot.active;
        boolean busyBefore = busy;
        slot.active = null;
        busy = true;
        rollback.begin(damages, taken);
        try {
            int left = rollback.restore(touched, touched.size(), mark());
            while (mark() > toReferences) {
                undoLast();
                rollback.count();
                left = rollback.restore(touched, left, mark());
            }
            rollback.settle();
        } catch (VirtualMachineError exhausted) {
            // What is known of arrays may be about entries that are gone.
            keepsAll = true;
            throw exhausted;
        } finally {
            slot.active = before;
            busy = busyBefore;
            rollback.end();
        }
        return rollback.restored();
    }

    /** An entry that is being taken back still matters to the scope around: a task logs it anew, once all of its scope are gone. */
    public void logAgain(Runnable task) {
        rollback.logAgain(task);
    }

    /** The rollback that is going on. */
    Rollback rollback() {
        return rollback;
    }

    private void undoLast() {
        long start = read(mark(), numbersDone());
        Undo how = takeHow();
        try {
            how.undo(this);
        } catch (VirtualMachineError exhausted) {
            throw exhausted;
        } catch (Throwable failure) {
            rollback.failed(how, failure);
        }
        drop(start, mark());
    }

    /**
     * Drops what the innermost scope logged, which ends and keeps its changes, where the scope around
     * it has an older entry that puts the same back. So a long call with many short ones in it has
     * one copy of what they all use.
     */
    void dropNeedless(int toReferences, LogScope ending) {
        if (keepsAll) {
            return;
        }
        try {
            int references = mark();
            int numbers = numbersDone();
            while (references > toReferences) {
                long start = read(references, numbers);
                if (takeHow().isNeedless(this, ending)) {
                    drop(start, references);
                }
                references = references(start);
                numbers = numbers(start);
            }
            ending.entriesDropped();
            arrays.saveSpent();
        } catch (VirtualMachineError exhausted) {
            // Entries too many do no harm.
            keepsAll = true;
        }
    }

    // ---- scopes

    /** Opens a scope within those that this thread has open. */
    LogScope open(CheckpointPlan plan, @Nullable Object self, @Nullable InstanceLock lock) {
        slot.opening();
        LogScope scope = scopes.next();
        scope.begin(plan, self, lock, epoch, newborn);
        Keeper keeper = lock == null ? null : lock.keeper();
        if (keeper != null) {
            newborn = keeper.unnumbered();
        }
        epoch = scopes.depth() == 0 ? epochs.outermost() : epochs.next();
        stamping = epoch;
        slot.active = this;
        scopes.opened();
        return scope;
    }

    /** How many scopes are open. */
    public int depth() {
        return scopes.depth();
    }

    /** An open scope; 0 is the outermost. */
    LogScope scope(int at) {
        return scopes.at(at);
    }

    /** Ends the innermost scope; what it logged is the next outer one's. */
    void close(long outerEpoch, long outerNewborn) {
        scopes.closed();
        touches.closed();
        epoch = outerEpoch;
        stamping = Math.max(outerEpoch, renewed);
        newborn = outerNewborn;
        if (scopes.depth() == 0) {
            slot.active = null;
            slot.patience = ScopeSlot.PATIENCE;
            keepsAll = false;
            written = null;
            redo = null;
            arrays.clear();
            interim.clear();
            clear();
        }
    }

    // ---- atomic units

    /** That of this thread; null outside of one. */
    static @Nullable HeldLocks unitOfThread() {
        return LOGS.get().unit;
    }

    /** What the atomic unit has locked that this thread is in; null outside of one. */
    public @Nullable HeldLocks unit() {
        return unit;
    }

    /** A unit begins, which ends with the outermost scope. Its locks are given up before all else that is done then. */
    void begin(HeldLocks begun) {
        afterwards.add(0, this::endUnit);
        unit = begun;
    }

    private void endUnit() {
        HeldLocks ended = unit;
        unit = null;
        if (ended != null) {
            ended.release();
        }
    }

    /** A call within others gives up a lock, or leaves it to the unit. */
    void leave(InstanceLock lock, int heldBefore) {
        HeldLocks around = unit;
        if (around == null) {
            lock.leave(heldBefore);
        } else {
            around.keep(lock, heldBefore);
        }
    }

    // ---- what the scopes are for

    /** Has something done when the outermost scope has ended and its lock is given up; not if there is no memory for that. */
    public void afterwards(Runnable task) {
        afterwards.add(task);
    }

    /** As {@link #afterwards}, for this thread, whose last scope may have been closed a moment ago. */
    public static void afterScopes(Runnable task) {
        ofThread().afterwards(task);
    }

    /** No scope is open any more. The end of a unit, which is one of the tasks, may add others. */
    void ended() {
        while (!afterwards.isEmpty()) {
            List<Runnable> tasks = List.copyOf(afterwards);
            afterwards.clear();
            tasks.forEach(Runnable::run);
        }
    }

    /** Whether a scope with this number is open around the innermost one. */
    boolean isOpen(long number) {
        return scopes.depth() > 1 && scopes.epochOf(scopes.lastUpTo(number)) == number;
    }

    /** Whether this thread takes back what it did in a call on the object that a keeper is for: that is no change then. */
    static boolean isTakingBack(Keeper keeper) {
        UndoLog log = LOGS.get();
        return log.busy && log.isIn(keeper);
    }

    /** Whether this thread makes a call on the object that a keeper is for. */
    boolean isIn(Keeper keeper) {
        for (int i = 0; i < scopes.depth(); i++) {
            if (scopes.at(i).isOf(keeper)) {
                return true;
            }
        }
        HeldLocks around = unit;
        return around != null && around.holds(keeper);
    }

    /** Whether this thread makes a call on the object that a lock is for. */
    static boolean isThreadIn(InstanceLock lock) {
        UndoLog log = current();
        return log != null && log.outermostOn(lock) != null;
    }

    /**
     * Prepares a thread's call on an object to be overtaken by another call. Returns false if it has changed or logged
     * anything. The thread must be blocked on a monitor that the caller holds.
     */
    static boolean tryOvertake(Thread thread, InstanceLock lock) {
        UndoLog log = ScopeSlot.of(thread);
        LogScope call = log == null ? null : log.outermostOn(lock);
        return log != null
                && log.unit == null
                && call != null
                && call.start() == log.mark()
                && call.discardUnchangedTouches();
    }

    @Nullable
    LogScope outermostOn(InstanceLock lock) {
        for (int i = 0; i < scopes.depth(); i++) {
            if (scopes.at(i).isOn(lock)) {
                return scopes.at(i);
            }
        }
        return null;
    }

    /** Whether the state is being read or put back. */
    boolean isBusy() {
        return busy;
    }

    /** Reads the state, which may call methods of the application and tracked collections: these log nothing meanwhile. */
    GraphSnapshot read(Capture capture) {
        boolean busyBefore = busy;
        UndoLog before = slot.active;
        busy = true;
        slot.active = null;
        try {
            return capture.finish();
        } finally {
            slot.active = before;
            busy = busyBefore;
        }
    }

    /**
     * The same for whoever saves or compares the state in a scope, up to {@link #resume}. What a call logs must not depend on that: recovery compares
     * it, and saves nothing.
     *
     * @return null if this thread is in no scope, or has paused already
     */
    public static @Nullable UndoLog pause() {
        UndoLog log = current();
        if (log != null) {
            log.busy = true;
            log.slot.active = null;
        }
        return log;
    }

    /** Takes what {@link #pause} has returned. */
    public static void resume(@Nullable UndoLog paused) {
        if (paused != null) {
            paused.slot.active = paused;
            paused.busy = false;
        }
    }

    /** Whether this thread is in a scope, and reads or puts back the state for the runtime. */
    public static boolean isPaused() {
        return LOGS.get().busy;
    }

    /** Which arrays were written in this scope. */
    ArrayMarks arrays() {
        return arrays;
    }

    /**
     * Copies what an object holds, and all that is reachable from it and cannot be tracked, if the
     * innermost scope has not done so yet.
     *
     * @throws dev.reknit.StateCaptureException if there is something that cannot be copied, and the outermost scope
     *     is being opened
     */
    public void copy(Object object) {
        scopes.innermost().copy(object);
    }

    /** What woven code takes out of an array; arrays themselves are logged element by element. */
    public static void reachElement(@Nullable Object element, UndoLog log) {
        if (element != null && !element.getClass().isArray()) {
            reach(element, log);
        }
    }

    /** The same for what woven code or a collection is about to hand out, if it is of a kind that is copied. */
    public static void reach(@Nullable Object object, UndoLog log) {
        if (object != null && object.getClass() != log.notCopied) {
            log.look(object);
        }
    }

    /**
     * What woven code gets as a parameter, and may change without coming upon it in any other way. It is copied if it is known to be
     * state: because a call around has copied it, or a durable object knows it as its part.
     */
    public static void meet(@Nullable Object parameter, UndoLog log) {
        if (parameter != null) {
            LogScope innermost = log.scopes.innermost();
            if (parameter.getClass() != log.notCopied && innermost.isCopiedAround(parameter)) {
                innermost.copy(parameter);
            } else {
                innermost.copyParts(parameter);
            }
        }
    }

    private void look(Object object) {
        if (!CopyRules.isCopied(object)) {
            notCopied = object.getClass();
        } else if (SynchronizedViews.unwrap(object) == object || mayBeReplayed()) {
            copy(object);
        }
    }

    /** The hash of a command covers its copies, and must not change between releases. */
    private boolean mayBeReplayed() {
        for (int i = 0; i < depth(); i++) {
            CommitListener listener = scope(i).listener();
            StateParts parts = listener == null ? null : listener.parts();
            if (listener != null && (parts == null || parts.replaysCalls())) {
                return true;
            }
        }
        return false;
    }

    /** The same where the log is not at hand, as in constructors. */
    public static void reach(@Nullable Object object) {
        UndoLog log = current();
        if (log != null) {
            reach(object, log);
        }
    }

    /** What a constructor takes out of an array. */
    public static void reachElement(@Nullable Object element) {
        UndoLog log = current();
        if (log != null) {
            reachElement(element, log);
        }
    }
}
