package dev.reknit.runtime.state;

import dev.reknit.runtime.state.copy.GraphSnapshot;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Recognizes the objects that a running call has created. A rollback of that call makes them unreachable from the
 * state, so they log nothing for it. A tracked collection has a field for its <i>creation</i>, the epoch of its creation;
 * a woven object begins with its creation as its stamp.
 *
 * <p>An inner call does log its writes to such an object. Its entries are dropped when it returns to the creating call,
 * which goes on to write without entries. So the entries of an object always cover its latest writes without a gap.
 *
 * <p>A new object also logs if recovery may replay the call, whose stored hash includes the entries, and after a nested
 * journaled call. The rollback then spares it, except within a replayable call. It is restored in these cases:
 *
 * <ul>
 *   <li>A nested call on a new object has written it. That receiver may outlast the rollback in a repository.
 *       It is spared only if the exception carries it.
 *   <li>A store may have saved the object, and must learn of further writes.
 * </ul>
 *
 * @hidden Linkage for woven code; not part of the API.
 */
public final class NewObjects {
    /** Distinguishes a creation from the stamp of a saved object. */
    private static final long BORN = 1L << 62;

    /** The flag of a creation whose object logs its writes nevertheless. */
    private static final long LOGGED = 1L << 61;

    private final UndoLog log;

    /** The creation of objects that are created while the log's stamp is {@code knownFor}, at {@code depth}. */
    private long current;

    private long knownFor;
    private int depth;
    private boolean mayBeReplayed;

    /** Whether the log may have entries or copies of a new object. */
    private boolean hasLogged;

    /**
     * The locks of the durable objects that the call has constructed, and the parts that calls on them have written.
     */
    private @Nullable Set<Object> lasting;

    /** The new receivers of nested calls, and the new objects that those calls have written. */
    private @Nullable Set<Object> called;

    NewObjects(UndoLog log) {
        this.log = log;
    }

    // ---- barriers

    /** Returns the creation of an object that this thread creates; 0 outside of calls. */
    public static long now() {
        UndoLog log = UndoLog.current();
        return log == null ? 0 : log.newObjects.refreshed().current;
    }

    /** Returns whether a write to an object with this creation or stamp needs no entry. */
    public static boolean isNew(Marked object, long creation, UndoLog log) {
        ScopeSlot.checkWrite(object); // Every logged write asks this method first.
        return creation >= BORN && log.newObjects.isNewElseNote(object, creation);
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
        return log.newObjects.isTemporary(collection, collection.reknit$birth());
    }

    /** Like {@link #isTemporary(Marked, UndoLog)}, for any object and the creation that the call has recorded. */
    public boolean isTemporary(@Nullable Object object, long creation) {
        return isBornSince(log.scopeEpoch(), creation)
                && object instanceof Marked marked
                && !isLasting(marked)
                && !isCalled(marked);
    }

    private NewObjects refreshed() {
        if (knownFor != log.epoch() || depth != log.depth()) {
            mayBeReplayed = log.scopes().mayBeReplayed() || log.isInRepeatable();
            long creation = log.epoch() | BORN | (mayBeReplayed ? LOGGED : 0);
            // Without use barriers, a rollback restores all that the call has written.
            current = log.scopes().innermost().hasUseBarriers() ? creation : 0;
            knownFor = log.epoch();
            depth = log.depth();
        }
        return this;
    }

    /** A cache of {@link OpenScopes#mayBeReplayed}. */
    public boolean mayBeReplayed() {
        return refreshed().mayBeReplayed;
    }

    /** Like {@link #isNew}, for a write that the owner of the object cannot forbid. */
    boolean isNewElseNote(Marked object) {
        long creation = object.reknit$birth();
        return creation >= BORN && isNewElseNote(object, creation);
    }

    private boolean isNewElseNote(Marked object, long creation) {
        if (isUnloggedSince(log.epoch(), object, creation)) {
            return true;
        }
        if (log.isOfOutermostCall(epochOf(creation))) {
            hasLogged = true;
            if (epochOf(creation) < log.scopeEpoch()) {
                log.scope(log.scopes().lastUpTo(epochOf(creation))).redundant.hasEntriesOfNew |=
                        (creation & LOGGED) == 0;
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

    private boolean isUnloggedSince(long epoch, Marked object, long creation) {
        return (creation & LOGGED) == 0 && isBornSince(epoch, creation) && !isLasting(object) && !isCalled(object);
    }

    public boolean isBornSince(long epoch, long creation) {
        return creation >= BORN && log.epochs().isWithin(epoch, epochOf(creation));
    }

    boolean isBornInOutermostCall(long creation) {
        return creation >= BORN && log.isOfOutermostCall(epochOf(creation));
    }

    private boolean isLasting(Marked object) {
        return ChangeTracker.hasNumber(object) || (lasting != null && lasting.contains(object));
    }

    /** Returns the epoch in a creation or a stamp. */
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
        log.arrays().forgetNew();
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
            } else if (isUnloggedSince(outerStamp, object, entry.creation())) {
                if (entry.select() == FieldsUndo.FIELDS) {
                    log.threads.restoreStamp();
                }
                entry.drop();
            }
        }
        for (EntryCursor entry = new EntryCursor(log, scope.start());
                entry.next(); ) { // The stamps show creations again.
            if (entry.undo() == TransientLog.FIELD
                    && entry.target() instanceof Marked holder
                    && isUnloggedSince(outerStamp, holder, holder.reknit$birth())) {
                entry.drop();
            }
        }
        scope.redundant.dropRedundant(); // Also the newer entries for those fields, which do not show the creation.
    }

    // ---- rollback

    /** Has the rollback of the innermost scope spare the new objects that have entries. */
    void spareNew(Throwable failure, LogScope scope) {
        // Within a replayed call, the exception must be that which an earlier release has produced.
        if (!(hasLogged || scope.touches != null || scope.copied != null)
                || log.scopes().isWithinReplayedCall(scope)) {
            return;
        }
        UndoLog paused = UndoLog.pause();
        try {
            Set<Object> spared = findSpared(failure, scope);
            log.rollback().spared.addAll(spared);
            if (spared.stream().anyMatch(Tracked.class::isInstance)) {
                log.invalidateStamps(); // They must not outlive the entries that are not undone.
            }
        } catch (RuntimeException | LinkageError | VirtualMachineError unreadable) {
            // The rollback must run, and then restores those objects too.
        } finally {
            UndoLog.resume(paused);
        }
    }

    private Set<Object> findSpared(Throwable failure, LogScope scope) {
        Set<Object> born = Collections.newSetFromMap(new IdentityHashMap<>(2));
        for (EntryCursor entry = new EntryCursor(log, scope.start()); entry.next(); ) {
            Object changed = entry.target() instanceof GraphSnapshot copy ? copy.root() : entry.target();
            if (changed instanceof Marked marked
                    && isBornSince(log.scopeEpoch(), entry.isOfFields() ? entry.creation() : marked.reknit$birth())) {
                born.add(marked);
            }
        }
        Predicate<Marked> isNew = each -> (born.contains(each) || isBornSince(log.scopeEpoch(), each.reknit$birth()))
                && !isLasting(each)
                && !InstanceLock.isDurable(each);
        Set<Object> spared = CarriedObjects.from(CarriedObjects.roots(failure), isNew);
        for (Object each : born) {
            if (isNew.test((Marked) each) && !isCalled((Marked) each)) {
                spared.add(each);
            }
        }
        return spared;
    }

    /** Resets this instance after the outermost scope. */
    void clear() {
        hasLogged = false;
        if (lasting != null || called != null) {
            lasting = null;
            called = null;
        }
    }
}
