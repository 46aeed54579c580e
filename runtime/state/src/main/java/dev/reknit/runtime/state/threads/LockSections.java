package dev.reknit.runtime.state.threads;

import dev.reknit.runtime.state.HeldLocks;
import dev.reknit.runtime.state.InstanceLock;
import dev.reknit.runtime.state.LogScope;
import dev.reknit.runtime.state.Tracked;
import dev.reknit.runtime.state.UndoLog;
import dev.reknit.runtime.state.copy.Declarations;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The ranges of one thread's undo log that were written under a lock which the thread has released since: that of a
 * nested call's object, or a monitor or lock of woven code. Other threads may have built on these writes. So each such
 * <i>section</i> is registered in the {@link WriteHistory} of the lock's object until the outermost call ends.
 */
public final class LockSections {
    private static final int MAX_RETAINED = 64;

    private final UndoLog log;

    /** The ended sections, in the order of their ends. Those from {@code count} on are retained for reuse. */
    private final List<Section> ended = new ArrayList<>(0);

    private int count;

    /** The application's locks that the thread holds, each followed by its owner, and the log position of each. */
    private final List<Object> held = new ArrayList<>(0);

    private int[] heldFrom = new int[2];

    /** The changed copies of the empty sections that have stayed, by lock; null if there are none. */
    private @Nullable Map<@Nullable Object, Set<Object>> covered;

    /** One range of the log. The fields from {@code version} on are guarded by its history. */
    static final class Section {
        int from;
        int to;

        @Nullable
        Object lock;

        /** The receiver of a nested call that has held its monitor too; otherwise null. */
        @Nullable
        Object monitor;

        /** The receiver of a nested call that {@linkplain OwnedState owns its state}; otherwise null. */
        @Nullable
        Object owner;

        @Nullable
        WriteHistory history;

        /** The copied objects that have changed under the lock. */
        List<Object> changedCopies = List.of();

        /** Whether these are listed in {@link LockSections#covered}. */
        boolean covers;

        /** The number of releases in the history when this section ended. */
        long version;

        /** The writes of this section; null if no other thread needed them. */
        WriteHistory.@Nullable Release release;

        @Nullable
        Section older;

        @Nullable
        Section newer;
    }

    LockSections(UndoLog log) {
        this.log = log;
    }

    // ---- the application's locks

    public void locking(Object lock, Object owner) {
        unlockReleased();
        if (held.size() / 2 == heldFrom.length) {
            heldFrom = Arrays.copyOf(heldFrom, held.size());
        }
        // The section of the outer acquisition covers a reentrant one.
        boolean isReentrant = !held.isEmpty() && held.get(held.size() - 2) == lock;
        heldFrom[held.size() / 2] = isReentrant ? Integer.MAX_VALUE : log.endPosition();
        held.add(lock);
        held.add(lock instanceof Tracked || !(owner instanceof Tracked) ? lock : owner);
    }

    /** Ends the sections of the locks that an exception has released, or that {@code tryLock} has not acquired. */
    public void unlockReleased() {
        while (!held.isEmpty() && !RollbackLocks.isHeld(held.get(held.size() - 2))) {
            unlockLast();
        }
    }

    public void unlocking(Object lock) {
        for (int i = held.size() - 2; i >= 0; i -= 2) {
            if (held.get(i) == lock) {
                unlockFrom(i);
                return;
            }
        }
    }

    /** Returns whether another thread must learn of each write under the application's locks that this one holds. */
    boolean isRecorded() {
        for (int i = 1; i < held.size(); i += 2) {
            if (InstanceLock.of(held.get(i)).history().hasOtherThread()) {
                return true;
            }
        }
        return false;
    }

    /** Returns a value for {@link #unlockFrom}. */
    int heldCount() {
        return held.size();
    }

    /** Ends the sections of the locks that were taken since {@link #heldCount} returned a value. */
    void unlockFrom(int heldBefore) {
        while (held.size() > heldBefore) {
            unlockLast();
        }
    }

    private void unlockLast() {
        Object owner = held.removeLast();
        Object lock = held.removeLast();
        int from = heldFrom[held.size() / 2];
        if (log.endPosition() > from && Separation.IS_ON) {
            // The other calls on the outermost receiver wait for its lock, so it needs no history.
            release(
                    lock,
                    owner == log.scope(0).receiver()
                            ? null
                            : InstanceLock.of(owner).history(),
                    from,
                    log.scopes().innermost().copied != null);
        }
    }

    // ---- sections

    /** Makes the writes under the locks that an ending call releases known to the rollbacks of all threads. */
    void ending(LogScope scope, @Nullable InstanceLock held) {

        HeldLocks transaction = log.transaction();
        if (log.endPosition() == scope.start() || !Separation.IS_ON) {
            return;
        }
        if (scope.depth > 0 && held != null && scope.heldBefore == 0 && transaction == null) {
            releaseCall(held, scope.receiver(), scope.start(), scope.copied != null);
        } else if (scope.depth == 0 && held != null) {
            held.recordWrites(log);
        } else if (scope.depth == 0 && transaction != null) {
            transaction.recordWrites(log);
        }
    }

    /** Ends the section of a nested call, which a synchronized method has made under its monitor too. */
    private void releaseCall(InstanceLock lock, @Nullable Object self, int from, boolean hasCopies) {
        release(lock, lock.history(), from, hasCopies);
        if (self != null && ThreadTraits.of(self.getClass()).isConcurrent() && Thread.holdsLock(self)) {
            ended.get(count - 1).monitor = self;
        }
        if (Declarations.ownsAny(self)) {
            ended.get(count - 1).owner = self;
        }
    }

    /** Ends a section that began at a position. Called while the lock is still held. */
    private void release(Object lock, @Nullable WriteHistory history, int from, boolean hasCopies) {
        if (count == ended.size()) {
            ended.add(new Section());
        }
        Section section = ended.get(count);
        section.changedCopies = hasCopies ? LoggedWrite.changedCopies(log, from) : List.of();
        section.from = from;
        section.to = log.endPosition();
        section.lock = lock;
        if (history != null) {
            history.join(section, log);
            section.history = history;
        }
        count++;
    }

    /** Shortens the sections after the log has shrunk, and removes the empty ones beyond a count. */
    void limitPositions(int minCount) {
        for (int i = count - 1; i >= 0 && ended.get(i).to > log.endPosition(); i--) {
            ended.get(i).to = log.endPosition();
            ended.get(i).from = Math.min(ended.get(i).from, log.endPosition());
        }
        while (count > minCount
                && ended.get(count - 1).from == ended.get(count - 1).to
                && isCovered(ended.get(count - 1))) {
            leave(ended.get(--count), /* isUndone= */ false);
        }
    }

    /**
     * Returns whether earlier empty sections on the same lock have all changed copies of the last one. If not, it
     * stays.
     */
    private boolean isCovered(Section last) {
        if (last.changedCopies.isEmpty() || last.covers) {
            return !last.covers;
        }
        covered = covered == null ? new IdentityHashMap<>() : covered;
        last.covers = covered.computeIfAbsent(last.lock, _ -> Collections.newSetFromMap(new IdentityHashMap<>(2)))
                .addAll(last.changedCopies);
        return !last.covers;
    }

    int count() {
        return count;
    }

    /** Returns the sections that have ended since {@link #count} returned a value. */
    List<Section> since(int countBefore) {
        return count <= countBefore ? List.of() : ended.subList(countBefore, count);
    }

    /** Removes the sections of a scope that was rolled back, and withdraws their writes unless they have stayed. */
    void rolledBack(int countBefore, Set<Section> kept) {
        while (count > countBefore) {
            Section section = ended.get(--count);
            leave(section, !kept.contains(section));
        }
    }

    /** Removes all sections after the outermost scope. */
    void clear() {
        if (covered != null) {
            covered = null;
        }
        while (count > 0) {
            leave(ended.get(--count), /* isUndone= */ false);
        }
        while (ended.size() > MAX_RETAINED) {
            ended.removeLast();
        }
        if (!held.isEmpty()) {
            held.clear();
        }
    }

    private void leave(Section section, boolean isUndone) {
        Set<Object> copies = section.covers && covered != null ? covered.get(section.lock) : null;
        if (copies != null) {
            section.changedCopies.forEach(copies::remove);
        }
        section.covers = false;
        if (section.history != null) {
            section.history.leave(section, isUndone);
            section.history = null;
        }
        section.lock = null;
        section.monitor = null;
        section.owner = null;
        if (!section.changedCopies.isEmpty()) {
            section.changedCopies = List.of();
        }
    }
}
