package dev.reknit.runtime.durable.commit;

import dev.reknit.runtime.atomic.AtomicUnit;
import dev.reknit.runtime.durable.changes.CommitView;
import dev.reknit.runtime.durable.changes.WatchList;
import dev.reknit.runtime.durable.changes.WrittenObjects;
import dev.reknit.runtime.durable.context.ObjectContext;
import dev.reknit.runtime.encoding.write.ObjectTable;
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
 *
 * <p>Such a part does not name its owner. But the {@link WatchList} remembers which parts were handed to this thread,
 * and by which object; it calls them <i>held</i>, which has nothing to do with locks. {@link #check} looks for the
 * transaction's changes among those parts, and within them.
 */
final class UnlockedParts {
    private final UndoLog log;

    /**
     * The result of {@link #changed()}. Like the next field, it is created on demand, because most transactions need
     * neither.
     */
    private @Nullable Set<Object> changed;

    /** Serves to walk a part. The owner's own table cannot be used without its lock. */
    private @Nullable ObjectTable readOnlyTable;

    private UnlockedParts(UndoLog log) {
        this.log = log;
    }

    /**
     * Checks the untracked parts that this thread has obtained or passed, according to the {@link WatchList}.
     *
     * @param savedSeparately the parts that their owners save by themselves
     * @throws dev.reknit.RefusedCallException if the transaction has changed one without the lock
     */
    static void check(AtomicUnit unit, UndoLog log, List<CallJournal> locked, List<Object> savedSeparately) {
        if (!WatchList.isAnyHeldByThread()) {
            return;
        }
        UnlockedParts search = new UnlockedParts(log);
        savedSeparately.forEach(each -> search.changed().remove(each));
        WatchList.drainHeldByThread((handedOut, tracker) -> {
            CommitView unlocked = CommitView.of(tracker);
            if (unlocked != null && locked.stream().noneMatch(each -> each.object() == unlocked.object())) {
                search.changedWithin(handedOut).forEach(each -> refuseIfPart(unit, each, unlocked, locked));
            }
        });
    }

    /**
     * Returns the objects that the transaction has changed, among a handed-out part and the untracked parts within it.
     */
    private List<Object> changedWithin(Object handedOut) {
        if (changed().isEmpty()) {
            return List.of();
        }
        if (readOnlyTable == null) {
            readOnlyTable = ObjectTable.lookingOn();
        }
        List<Object> parts = new ArrayList<>();
        WatchList.forEachWithin(handedOut, readOnlyTable, parts::add);
        parts.retainAll(changed());
        return parts;
    }

    /**
     * Rejects the transaction if a changed part still belongs to the unlocked object. Searches the object's state,
     * since the part may have left that state after it was handed out.
     */
    private static void refuseIfPart(AtomicUnit unit, Object part, CommitView unlocked, List<CallJournal> locked) {
        boolean hasLockedOwner =
                locked.stream().map(CallJournal::forCommit).anyMatch(each -> owns(each, part, unlocked));
        if (lockAndSearch(unlocked, part, unit, hasLockedOwner)) {
            throw TransactionChanges.notLocked(unit, part, unlocked.object());
        }
    }

    /**
     * Returns whether a locked state counts as the owner of a part. A search misses a part that the transaction has
     * dropped from that state, and the table has no number yet for one that the transaction has added, so either is
     * enough. If the unlocked object is closed, only the search counts.
     */
    private static boolean owns(CommitView locked, Object part, CommitView unlocked) {
        return (!unlocked.isClosed() && locked.table().isKnown(part)) || locked.has(part);
    }

    /**
     * Returns whether a changed part is in the state of an object that the transaction has not locked. The search needs
     * that object's lock, which is obtained in one of two ways:
     *
     * <ul>
     *   <li>If no locked object commits the change, the transaction locks the object now, and waits if necessary.
     *   <li>With {@code hasLockedOwner}, the object has most likely given the part away, and waiting could deadlock a
     *       correct program. So a busy object is assumed not to contain the part. If it does, it saves the change by
     *       itself, as after a journaled call.
     * </ul>
     */
    static boolean lockAndSearch(CommitView state, Object part, AtomicUnit unit, boolean hasLockedOwner) {
        if (hasLockedOwner) {
            return !state.isClosed() && searchIfIdle(state, part, unit);
        }
        ObjectContext context = state.object();
        Object self = context.object(); // Null if the application's object was garbage collected.
        if (self != null) {
            unit.lock(self, unit.site());
        }
        return state.has(part);
    }

    private static boolean searchIfIdle(CommitView state, Object part, AtomicUnit unit) {
        boolean[] isFound = {false};
        runIfIdle(state, unit, () -> isFound[0] = state.has(part));
        return isFound[0];
    }

    /** Runs a search with an object's lock, unless a call holds it. Waits for the store's background work. */
    static void runIfIdle(CommitView state, AtomicUnit unit, Runnable search) {
        InstanceLock lock = state.object().lock();
        if (unit.borrow(lock, /* isBackground= */ IoThread.class::isInstance, state.object())) {
            try {
                // The parts that the search reads must not count as handed out.
                boolean _ = !state.isClosed()
                        && state.watchList().suspend(() -> {
                            search.run();
                            return true;
                        });
            } finally {
                lock.unlock();
            }
        }
    }

    /** Returns the untracked objects that the transaction has changed. */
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
