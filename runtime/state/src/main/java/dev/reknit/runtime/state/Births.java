package dev.reknit.runtime.state;

import dev.reknit.runtime.state.births.CarriedObjects;
import dev.reknit.runtime.state.births.TransientFields;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Recognizes the objects that a running call has created. A rollback of that call makes them unreachable from the state,
 * so they log nothing for it. A tracked collection has a field for its <i>birth</i>, the epoch of its creation; a woven
 * object begins with its birth as its stamp.
 *
 * <p>An inner call does log its writes to such an object. Its entries are dropped when it returns to the creating call,
 * which goes on to write without entries. So the entries of an object always cover its latest writes without a gap.
 *
 * <p>A new object logs like any other in these cases. A rollback then spares it only if the exception carries it:
 *
 * <ul>
 *   <li>Recovery may replay the call, whose stored hash includes the entries.
 *   <li>The call may keep the object in a transient field, where it must not outlast the rollback with its contents.
 *   <li>A nested call on a new object has written it. That receiver may outlast the rollback in a repository.
 *   <li>A store may have saved the object, and must learn of further writes.
 * </ul>
 *
 * @hidden Linkage for woven code; not part of the API.
 */
public final class Births {
    /** Distinguishes a birth from the stamp of a saved object. */
    private static final long BORN = 1L << 62;

    /** The flag of a birth whose object logs its writes nevertheless. */
    private static final long LOGGED = 1L << 61;

    private final UndoLog log;

    /** The birth of objects that are created while the log's stamp is {@code knownFor}, at {@code depth}. */
    private long current;

    private long knownFor;
    private int depth;
    private boolean mayBeReplayed;
    private boolean usesTransients;

    /** The epoch of the newest scope whose {@link TransientFields} were searched. */
    private long searchedUpTo;

    /** Whether the log may have entries or copies of a new object. */
    private boolean hasLogged;

    /** The locks of the durable objects that the call has constructed, and the parts that calls on them have written. */
    private @Nullable Set<Object> lasting;

    /** The new receivers of nested calls, and the new objects that those calls have written. */
    private @Nullable Set<Object> called;

    Births(UndoLog log) {
        this.log = log;
    }

    // ---- barriers

    /** Returns the birth of an object that this thread creates; 0 outside of calls. */
    public static long now() {
        UndoLog log = UndoLog.current();
        return log == null ? 0 : log.births.refreshed().current;
    }

    /** Returns whether a write to an object with this birth or stamp needs no entry. */
    public static boolean isNew(Marked object, long birth, UndoLog log) {
        ScopeSlot.checkWrite(object); // Every logged write asks this method first.
        return birth >= BORN && log.births.isNewElseNote(object, birth);
    }

    /** Returns whether a change of a tracked collection needs an entry. */
    public static boolean logs(Marked collection, UndoLog log) {
        return !isNew(collection, collection.reknit$birth(), log);
    }

    /** Like {@link #logs(Marked, UndoLog)}; true outside of calls. */
    public static boolean logs(Marked collection) {
        UndoLog log = UndoLog.current();
        return log == null || logs(collection, log);
    }

    /** Returns whether a collection ends with the call that is being rolled back, so that it can have no conflict. */
    public static boolean isTemporary(Marked collection, UndoLog log) {
        return log.births.isTemporary(collection, collection.reknit$birth());
    }

    /** Like {@link #isTemporary(Marked, UndoLog)}, for any object and the birth that the call has recorded. */
    public boolean isTemporary(@Nullable Object object, long birth) {
        return isBornSince(log.scopeEpoch(), birth)
                && object instanceof Marked marked
                && !isLasting(marked)
                && !isCalled(marked);
    }

    /** Called by the code of a class that has a transient field for mutable objects. */
    public static void usingTransients(UndoLog log) {
        log.births.usesTransients = true;
    }

    private Births refreshed() {
        if (knownFor != log.epoch() || depth != log.depth()) {
            mayBeReplayed = log.scopes().mayBeReplayed() || log.isInRepeatable();
            long birth = log.epoch() | BORN | (mayBeReplayed ? LOGGED : 0);
            // Code without use barriers does not report its transient fields.
            current = log.scopes().innermost().hasUseBarriers() ? birth : 0;
            searchNewScopes();
            knownFor = log.epoch();
            depth = log.depth();
        }
        return this;
    }

    private void searchNewScopes() {
        long epoch = log.scopeEpoch();
        for (int i = log.depth() - 1; i >= 0 && epoch > searchedUpTo && !usesTransients; i--) {
            LogScope scope = log.scope(i);
            usesTransients = TransientFields.areReachable(
                    scope.receiver(),
                    Objects.requireNonNull(scope.plan()).method().method());
            epoch = scope.outerEpoch();
        }
        searchedUpTo = Math.max(searchedUpTo, log.scopeEpoch());
    }

    /** A cache of {@link OpenScopes#mayBeReplayed}. */
    public boolean mayBeReplayed() {
        return refreshed().mayBeReplayed;
    }

    private boolean isNewElseNote(Marked object, long birth) {
        if (isUnloggedSince(log.epoch(), object, birth)) {
            return true;
        }
        if (log.isOfOutermostCall(epochOf(birth))) {
            hasLogged = true;
            if ((birth & LOGGED) == 0 && !usesTransients && epochOf(birth) < log.scopeEpoch()) {
                log.scope(log.scopes().lastUpTo(epochOf(birth))).redundant.hasEntriesOfNew = true;
                noteIfCalled(object);
            }
        }
        return false;
    }

    /** Notes an inner call's write to an object of an outer call, if the inner call's receiver is new too. */
    private void noteIfCalled(Marked object) {
        if (log.scopes().innermost().receiver() instanceof Marked self
                && (isCalled(self) || isBornSince(log.scopes().epochOf(0), self.reknit$birth()))) {
            called = called != null ? called : Collections.newSetFromMap(new IdentityHashMap<>(4));
            called.add(self);
            called.add(object);
        }
    }

    private boolean isCalled(Marked object) {
        return called != null && called.contains(object);
    }

    private boolean isUnloggedSince(long epoch, Marked object, long birth) {
        return (birth & LOGGED) == 0
                && !usesTransients
                && isBornSince(epoch, birth)
                && !isLasting(object)
                && !isCalled(object);
    }

    public boolean isBornSince(long epoch, long birth) {
        return birth >= BORN && log.epochs().isWithin(epoch, epochOf(birth));
    }

    private boolean isLasting(Marked object) {
        return Keeper.hasNumber(object) || (lasting != null && lasting.contains(object));
    }

    /** Returns the epoch in a birth or a stamp. */
    static long epochOf(long stamp) {
        return Math.abs(stamp) & ~(BORN | LOGGED);
    }

    // ---- nested calls

    /** Notes a durable object that the call has constructed. It outlasts a rollback, and so do its parts. */
    void constructed(InstanceLock durable) {
        if (lasting == null) {
            lasting = Collections.newSetFromMap(new IdentityHashMap<>());
        }
        lasting.add(durable);
    }

    /** Called when a nested call returns. Drops its entries for the objects that its caller has created. */
    void handOver(LogScope scope, RedundantEntries outer) {
        Object self = scope.receiver();
        Set<Object> parts = lasting != null && self != null && lasting.contains(InstanceLock.of(self)) ? lasting : null;
        if (!outer.hasEntriesOfNew && parts == null) {
            return;
        }
        outer.hasEntriesOfNew = false;
        long outerStamp = log.stampOf(scope.outerEpoch());
        for (EntryCursor entry = new EntryCursor(log, scope.start()); entry.next(); ) {
            if (!(entry.target() instanceof Marked object)) {
                continue;
            }
            if (parts != null) {
                parts.add(object);
            } else if (isUnloggedSince(outerStamp, object, entry.birth())) {
                if (entry.select() == FieldsUndo.FIELDS) {
                    log.threads.restoreStamp();
                }
                entry.drop();
            }
        }
        scope.redundant.dropRedundant(); // Also the newer entries for those fields, which do not show the birth.
    }

    // ---- rollback

    /** Has the rollback of the innermost scope spare the new objects that its exception carries. */
    void spareCarried(Throwable failure, LogScope scope) {
        // Within a replayed call, the exception must be that which an earlier release has produced.
        if (!(hasLogged || scope.touches != null || scope.copied != null)
                || log.scopes().isWithinReplayedCall(scope)) {
            return;
        }
        UndoLog paused = UndoLog.pause();
        try {
            Set<Object> carried = carriedBy(failure, scope);
            log.rollback().spared.addAll(carried);
            if (carried.stream().anyMatch(Tracked.class::isInstance)) {
                log.invalidateStamps(); // They must not outlive the entries that are not undone.
            }
        } catch (RuntimeException | LinkageError | VirtualMachineError unreadable) {
            // The rollback must run, and then restores those objects too.
        } finally {
            UndoLog.resume(paused);
        }
    }

    private Set<Object> carriedBy(Throwable failure, LogScope scope) {
        Set<Object> born = Collections.newSetFromMap(new IdentityHashMap<>());
        List<Object> carried = CarriedObjects.roots(failure);
        for (EntryCursor entry = new EntryCursor(log, scope.start()); !carried.isEmpty() && entry.next(); ) {
            if (entry.undo() == FieldsUndo.FIELDS && isBornSince(log.scopeEpoch(), entry.birth())) {
                born.add(entry.changed());
            }
        }
        return CarriedObjects.from(
                carried,
                each -> (born.contains(each) || isBornSince(log.scopeEpoch(), each.reknit$birth()))
                        && !isLasting(each)
                        && !InstanceLock.isDurable(each));
    }

    /** Resets this instance after the outermost scope. */
    void clear() {
        usesTransients = false;
        hasLogged = false;
        if (lasting != null || called != null) {
            lasting = null;
            called = null;
        }
    }
}
