package dev.reknit.runtime.durable.commit;

import dev.reknit.runtime.atomic.AtomicUnit;
import dev.reknit.runtime.durable.changes.CommitView;
import dev.reknit.runtime.durable.changes.WatchList;
import dev.reknit.runtime.durable.changes.WrittenObjects;
import dev.reknit.runtime.encoding.ObjectTable;
import dev.reknit.runtime.state.CopyRules;
import dev.reknit.runtime.state.InstanceLock;
import dev.reknit.runtime.state.UndoLog;
import dev.reknit.runtime.store.IoThread;
import java.util.ArrayList;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Rejects a transaction that has changed an {@linkplain dev.reknit.runtime.durable untracked part}, such as an array or
 * a date, of a durable object which it has not locked. Not thread-safe.
 */
final class UnlockedParts {
    private final UndoLog log;

    /** Created on demand, like {@code readOnlyTable}, because most units need neither field. */
    private @Nullable Set<Object> changed;

    private @Nullable ObjectTable readOnlyTable;

    private UnlockedParts(UndoLog log) {
        this.log = log;
    }

    /**
     * Checks the untracked parts that this thread has obtained or passed, according to the {@link WatchList}.
     *
     * @param savedSeparately the parts that their owners save by themselves
     * @throws dev.reknit.RefusedCallException if the unit has changed one without the lock
     */
    static void check(AtomicUnit unit, UndoLog log, List<CallJournal> locked, List<Object> savedSeparately) {
        if (!WatchList.isAnyHeldByThread()) {
            return;
        }
        UnlockedParts found = new UnlockedParts(log);
        savedSeparately.forEach(each -> found.changed().remove(each));
        WatchList.drainHeldByThread((handedOut, keeper) -> {
            CommitView unlocked = CommitView.of(keeper);
            if (unlocked != null && locked.stream().noneMatch(each -> each.object() == unlocked.object())) {
                found.changedWithin(handedOut).forEach(each -> refuseIfPart(unit, each, unlocked, locked));
            }
        });
    }

    private List<Object> changedWithin(Object handedOut) {
        if (changed().isEmpty()) {
            return List.of();
        }
        ObjectTable known = readOnlyTable;
        if (known == null) {
            known = ObjectTable.lookingOn();
            readOnlyTable = known;
        }
        List<Object> parts = new ArrayList<>();
        WatchList.forEachWithin(handedOut, known, parts::add);
        parts.retainAll(changed());
        return parts;
    }

    /**
     * Rejects the unit if a changed part still belongs to the unlocked object. Searches the object's state, since the
     * part may have left that state after it was handed out.
     */
    private static void refuseIfPart(AtomicUnit unit, Object part, CommitView unlocked, List<CallJournal> locked) {
        // A locked state lacks a part that the unit has dropped, and has no number yet for one that it has added.
        boolean hasLockedOwner = locked.stream()
                .map(CallJournal::forCommit)
                .anyMatch(each -> (!unlocked.isClosed() && each.table().isKnown(part)) || each.has(part));
        if (isIn(unlocked, part, unit, hasLockedOwner)) {
            throw UnitChanges.notLocked(unit, part, unlocked.object());
        }
    }

    /**
     * Returns whether a changed part is in the state of an object that a unit has not locked. Without a locked owner,
     * the unit locks that object now.
     *
     * @param hasLockedOwner whether a locked object contains or owns the part, and so commits the change. The unlocked
     *     object has then most likely given the part away, and waiting for its lock could deadlock a correct program.
     *     While a call runs on the unlocked object, it is assumed not to contain the part; if it does, it saves the
     *     change by itself, as after a journaled call
     */
    static boolean isIn(CommitView state, Object part, AtomicUnit unit, boolean hasLockedOwner) {
        if (hasLockedOwner) {
            return !state.isClosed() && isInIdle(state, part, unit);
        }
        Object self = state.object().object();
        if (self != null) {
            unit.lock(self, unit.site());
        }
        return state.has(part);
    }

    /**
     * Returns whether an object's state has a part, if no call holds its lock; otherwise false. Waits for the store's
     * background work, such as a checkpoint, but never for a call.
     */
    private static boolean isInIdle(CommitView state, Object part, AtomicUnit unit) {
        InstanceLock lock = state.object().lock();
        if (!unit.borrow(lock, IoThread.class::isInstance, state.object())) {
            return false;
        }
        try {
            return !state.isClosed() && state.watchList().suspend(() -> state.has(part));
        } finally {
            lock.unlock();
        }
    }

    /** Returns the untracked objects that the unit has changed. */
    private Set<Object> changed() {
        Set<Object> known = changed;
        if (known == null) {
            known = Collections.newSetFromMap(new IdentityHashMap<>());
            WrittenObjects.since(log, 0).stream().filter(CopyRules::isCopied).forEach(known::add);
            changed = known;
        }
        return known;
    }
}
