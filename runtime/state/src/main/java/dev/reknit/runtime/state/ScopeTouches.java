package dev.reknit.runtime.state;

import dev.reknit.runtime.state.codecs.PartLayout;
import dev.reknit.runtime.state.codecs.SavedContents;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collection;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The copies that one checkpointed call has made of objects before passing them to code that does not log its writes.
 * Each copy is a {@link Touch}; {@link Touches} explains the mechanism. A commit compares the objects with them, and a
 * rollback restores them. Each object has at most one touch that is not stale.
 *
 * <p>A <i>replayable</i> call is a journaled call that is logged as a command, so that recovery runs it again. To
 * <i>report</i> a touch is to append an entry for its object to the undo log, by which a commit finds the change. A
 * touch passes from scope to scope, and does not update itself. The instance that has it maintains these fields:
 *
 * <ul>
 *   <li>{@code before} is the first copy, which a rollback restores when it has undone the log down to
 *       {@code position}.
 *   <li>{@code recent} is the copy from the first use since the last nested journaled call, and null until that use. It
 *       shows which changes the next such call needs in the journal. Initially it is the same copy as {@code before}.
 *   <li>{@code certain} is set if the object is known to be a part. Only then is it restored.
 *   <li>{@code reported} is set once the touch has been reported.
 *   <li>{@code unlocked} is set if the copy was made without the lock of the part's owner. Such a touch becomes
 *       <i>stale</i> if another call may have changed the object since. It is then still reported, but not restored.
 * </ul>
 *
 * <p>The methods are called in this order:
 *
 * <ol>
 *   <li>While the body runs: {@link #add} or {@link #addUnlocked} for each touched object, and
 *       {@link #reportRecent} before a nested journaled call, whose record must follow the changes so far.
 *   <li>For a commit: {@link #report}, and outside a transaction {@link #retainReported}.
 *   <li>For a rollback: {@link #report} and {@link #toRestore} before it, and in a nested scope {@link #rolledBack}
 *       after it.
 *   <li>At the end of a nested scope: {@link #adopt} of the enclosing scope.
 * </ol>
 *
 * <p>Steps 2 and 3 follow the body, and step 4 reads only the list {@code all}. So they do not update the two indexes
 * of step 1, {@code byObject} and {@code recentTouches}; the enclosing scope builds its own.
 *
 * <p>Each report first calls {@link MarkRepair#restoreIdentity}, because reflection may have overwritten the object's
 * mark and lock along with its other fields.
 */
final class ScopeTouches {
    private final UndoLog log;

    // These three collections are created with the first touch.

    /** Ordered by {@link Touch#listedAt}. */
    private List<Touch> all = Collections.emptyList();

    /** The newest touch of each object. */
    private Map<Object, Touch> byObject = Collections.emptyMap();

    /** The touches that have a {@code recent} copy, so that {@link #reportRecent} need not compare all. */
    private List<Touch> recentTouches = Collections.emptyList();

    // ---- the progress of traversals: only Touches uses it, but it must end with the scope

    /**
     * The objects seen by a traversal of the entire state of each locked durable object; {@code coveredStateCount} is
     * the number of those durable objects. Later traversals stop at these objects.
     */
    private Set<Object> covered = Set.of();

    private int coveredStateCount;

    /** The total of {@link #addWork} since the last nested journaled call. */
    private long referencesFollowed;

    private @Nullable Wrappers wrappers;

    ScopeTouches(CopyingScope scope) {
        this.log = scope.log;
    }

    // ---- copying

    /** Copies an object unless it has a recent copy. Returns whether a copy was made. */
    boolean add(Object object, PartLayout layout, boolean certain) {
        Touch touch = findUnlessStale(object);
        if (touch == null) {
            if (ScopeSlot.hasWriteGuards) {
                WriteGuard.beforeUse(object);
            }
            touch = new Touch(object, layout, certain, log.endPosition(), MarkRepair.callersClaim(object));
            append(touch);
            setRecent(touch, touch.before);
            return true;
        }
        touch.certain |= certain;
        if (touch.recent != null) {
            return false;
        }
        setRecent(touch, touch.currentContents()); // The first use since a nested journaled call.
        return true;
    }

    /** Copies a part of a durable object that is not locked, unless it has a copy. */
    void addUnlocked(Object part, PartLayout layout, UnlockedUse use) {
        if (!hasAnyCopy(part)) {
            use.add(part);
            Touch touch =
                    new Touch(part, layout, /* certain= */ true, log.endPosition(), MarkRepair.callersClaim(part));
            touch.unlocked = use;
            append(touch);
            setRecent(touch, touch.before);
        }
    }

    private void append(Touch touch) {
        if (byObject.isEmpty()) {
            all = new ArrayList<>(4);
            recentTouches = new ArrayList<>(4);
            byObject = new IdentityHashMap<>(4);
        }
        touch.listedAt = log.endPosition();
        all.add(touch);
        byObject.put(touch.object, touch);
    }

    private void setRecent(Touch touch, List<SavedContents<?, ?>> contents) {
        touch.recent = contents;
        recentTouches.add(touch);
    }

    // ---- reporting changes

    /** Reports the changes made since the last nested journaled call. Called before the next one. */
    void reportRecent() {
        for (Touch each : recentTouches) {
            MarkRepair.restoreIdentity(each);
            if (each.recent != null && SavedContents.differs(each.recent)) {
                TouchUndo.append(each, log);
            }
            each.recent = null;
        }
        recentTouches.clear();
        covered = Set.of(); // Later traversals must reach these objects again, to make new recent copies.
        referencesFollowed = 0;
    }

    /**
     * Reports each object that differs from its first copy. One that was reported earlier is reported again even if it
     * matches, because its intermediate contents may have been saved.
     */
    void report() {
        for (Touch each : all) {
            MarkRepair.restoreIdentity(each);
            if (each.reported || SavedContents.differs(each.before)) {
                UnlockedUse use = each.unlocked;
                if (use == null) {
                    StateParts.usedUnderLock(each.object); // Notifies calls that use the part without the lock.
                } else if (!each.reported) {
                    // The owner is not locked, so it is asked to compare the part itself after this call.
                    log.afterwards(() -> use.owner().watch(each.object));
                }
                TouchUndo.append(each, log);
            }
        }
    }

    /**
     * Withholds the unchanged objects from {@link #adopt}. Other threads may change them once the lock is released, and
     * the rollback of an enclosing scope must not undo those changes. The scope is ending, so its indexes stay as they
     * are.
     */
    void retainReported() {
        all.removeIf(each -> !each.reported);
        all.forEach(each -> each.recent = null); // The changes so far are reported.
    }

    /** Withholds the unchanged objects from {@link #adopt} after a rollback, except for the given ones. */
    void retainReportedAnd(Set<Object> objects) {
        all.removeIf(each -> !each.reported && !objects.contains(each.object));
    }

    // ---- rollback, and the end of a nested scope

    /**
     * Returns the touches that a rollback restores, the oldest first.
     *
     * <p>There is an exception for a call that fails within a replayable call: its changes to touched objects stay.
     * Earlier releases could not roll such changes back, and a replay of their commands must reach the state that they
     * acknowledged. Only if the undo log has an older entry for the object, which restores it in any case, is its touch
     * restored too.
     *
     * @param from the position in the undo log down to which the rollback undoes entries
     */
    List<Touch> toRestore(int from) {
        List<Touch> restored = new ArrayList<>(all);
        restored.removeIf(each -> !mayRestoreElseWarn(each));
        if (log.touches().isInReplayableCall()) {
            Map<Object, Integer> oldest = new LoggedEntries(log).oldestPositions(from);
            restored.removeIf(each -> !hasOlderEntry(each, oldest));
        }
        return restored;
    }

    private static boolean hasOlderEntry(Touch touch, Map<Object, Integer> oldestPositions) {
        return oldestPositions.getOrDefault(touch.object, Integer.MAX_VALUE) < touch.position;
    }

    /** Returns whether a touch is restored. If a changed part is skipped because it is stale, a warning is logged. */
    private static boolean mayRestoreElseWarn(Touch touch) {
        if (!touch.certain) {
            return false;
        }
        UnlockedUse use = touch.unlocked;
        if (use == null) {
            return true;
        }
        if (!touch.reported) {
            return false; // Restoring an unchanged part without its lock would undo a call that begins at this moment.
        }
        if (touch.isStale()) {
            use.warnNotRestored(touch.object);
            return false;
        }
        return true;
    }

    /**
     * Makes the restored touches like new ones, for {@link #adopt}, which lists them in the {@code recentTouches} of
     * the enclosing scope. The objects are copied again, since the rollback may have undone changes older than the
     * touches.
     */
    void rolledBack(List<Touch> restored) {
        for (Touch each : restored) {
            each.before = each.currentContents();
            each.recent = each.before;
            each.reported = false;
        }
        limitPositions();
    }

    /**
     * Limits the position of each touch to the end of the log, after the log has shrunk, so that new entries count as
     * newer than all touches.
     */
    void limitPositions() {
        for (int i = all.size() - 1; i >= 0 && all.get(i).listedAt > log.endPosition(); i--) {
            Touch each = all.get(i);
            each.listedAt = log.endPosition();
            each.position = Math.min(each.position, log.endPosition());
        }
    }

    /** Takes over the touches of an inner scope, except for objects of which this scope has an older copy. */
    void adopt(ScopeTouches inner) {
        for (Touch each : inner.all) {
            List<SavedContents<?, ?>> innerRecent = each.recent;
            Touch own = findUnlessStale(each.object);
            if (own == null) { // The inner touch moves to this scope, at first without a recent copy.
                own = each;
                own.recent = null;
                append(own);
            }
            // This scope keeps its older copies, and adds what the inner scope has learned.
            own.certain |= each.certain;
            own.reported |= each.reported;
            if (own.recent == null && innerRecent != null) {
                setRecent(own, innerRecent);
            }
        }
    }

    // ---- queries

    List<Touch> all() {
        return all;
    }

    /** Returns whether an object needs no further copy, because it has a recent one that is not stale. */
    boolean hasRecentCopy(Object object) {
        Touch touch = byObject.get(object);
        return touch != null && touch.recent != null && !touch.isStale();
    }

    /** Returns whether an object has any copy, even a stale one. */
    boolean hasAnyCopy(Object object) {
        return byObject.containsKey(object);
    }

    boolean hasOnlyStaleCopy(Object object) {
        return hasAnyCopy(object) && findUnlessStale(object) == null;
    }

    /** Returns the touch of an object, unless it is stale. A stale one still reports changes, beside its successor. */
    private @Nullable Touch findUnlessStale(Object object) {
        Touch touch = byObject.get(object);
        return touch == null || touch.isStale() ? null : touch;
    }

    boolean hasChangedCollection() {
        return anyPart(each -> isCollection(each.object) && SavedContents.differs(each.before));
    }

    boolean hasChangedPart() {
        return anyPart(each -> SavedContents.differs(each.before));
    }

    private boolean anyPart(Predicate<Touch> test) {
        UndoLog paused = UndoLog.pause();
        try {
            for (Touch each : all) {
                if (each.certain && test.test(each)) {
                    return true;
                }
            }
            return false;
        } finally {
            UndoLog.resume(paused);
        }
    }

    private static boolean isCollection(Object object) {
        return object instanceof Collection || object instanceof Map || object instanceof BitSet;
    }

    // ---- the progress of this scope's traversals, which Touches uses to avoid repeating them

    /** Returns the objects at which a traversal may stop; none if the number of locked durable objects has changed. */
    Set<Object> covered(int stateCount) {
        return stateCount == coveredStateCount ? covered : Set.of();
    }

    /** Records the objects that a traversal of the entire state of {@code stateCount} durable objects has seen. */
    void cover(Set<Object> seen, int stateCount) {
        covered = seen;
        coveredStateCount = stateCount;
    }

    /** Returns the number of references that this scope's traversals have followed. */
    long work() {
        return referencesFollowed;
    }

    void addWork(long more) {
        referencesFollowed += more;
    }

    /** Returns the search for unlocked parts, which examines each wrapper once. */
    Wrappers wrappers() {
        if (wrappers == null) {
            wrappers = new Wrappers();
        }
        return wrappers;
    }
}
