package dev.reknit.runtime.state;

import dev.reknit.StateCaptureException;
import dev.reknit.runtime.internal.SourceProbe;
import dev.reknit.runtime.state.PartWalk.Depth;
import dev.reknit.runtime.state.StateParts.Membership;
import dev.reknit.runtime.state.codecs.ImageTypes;
import dev.reknit.runtime.state.codecs.Libraries;
import dev.reknit.runtime.state.codecs.PartLayout;
import dev.reknit.runtime.state.codecs.PartLayout.Role;
import dev.reknit.runtime.state.codecs.SavedContents;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Finds the changes that one thread makes to durable objects through code without write barriers: reflection,
 * libraries, and the JDK's mutable classes when they are reached through an index or a view. A <i>part</i> is an object
 * in the state of a durable object, and is <i>unlocked</i> if this thread does not hold that object's lock.
 *
 * <p><b>Idea.</b> Before such code receives an object, woven code <i>touches</i> the object ({@link TouchLog}), which
 * copies the parts that the code can reach. A commit compares the parts with their copies, and appends an entry to the
 * undo log for each part that differs. A rollback restores the copies and undoes the log entries in a single sequence,
 * newest first.
 *
 * <p><b>The copies are not entries.</b> The hash of a journaled call is computed from its entries, and the number of
 * entries decides which ones an inner scope drops. Touches are kept {@linkplain ScopeTouches outside the log}, so that
 * the hash is the same as for classes that were woven without touches.
 *
 * <p><b>Cost.</b> The cost of a touch is proportional to the size of the reachable objects. An object that is passed
 * again is walked again, since it may refer to other parts by then. Once the walks of a scope have cost as much as
 * walking the whole state, the whole state is copied, and later walks stop immediately.
 *
 * <p><b>Depth and role.</b> The {@link Depth} says how far the code may write: to the {@code OBJECT} itself, as a
 * method of the JDK does; also to the {@code UNTRACKED} objects behind it, as a library does to its receiver; or to
 * {@code ALL} that is reachable, as a mapper does to its argument. The {@link Role} classifies the object:
 *
 * <ul>
 *   <li>A {@code CONTAINER} (a tracked collection or a view) and a {@code CURSOR} (an iterator or a stream) need no
 *       copy themselves. Only their elements matter, and only at the depth {@code ALL}.
 *   <li>A {@code MUTABLE} object is an array, or of a mutable class of the JDK. It may be a part without being known.
 *   <li>An {@code UNWOVEN} object is of another class without barriers. Unless it is a known part, it is a service.
 * </ul>
 *
 * <p><b>Steps.</b> {@link #touch} returns early for an object that is already copied or cannot lead to a part.
 * Otherwise {@link #walk} copies the reachable parts of the durable objects that this thread has locked. An object
 * whose membership is unknown is copied too, as an <i>uncertain</i> touch; {@link #resolve} decides before a rollback
 * whether to restore it. Parts of unlocked objects go through {@link #touchUnlocked}. Writes that no walk can foresee,
 * such as those of another thread, need {@link #compareAllAtCommit}.
 */
final class Touches {
    /** A touch that visits this many references is reported as expensive. */
    private static final int EXPENSIVE = 10_000;

    private final UndoLog log;

    // ---- caches that spare repeated work within one scope
    // They are only shortcuts. The scope itself knows its snapshots (hasCopied) and its touches (hasTouched).

    /** The epoch (id) of the scope for which these caches are valid; 0 if they are unused. */
    private long skippedEpoch;

    /** A ring buffer of the objects that were most recently created or copied, and so need no further copy. */
    private final @Nullable Object[] skipped = new @Nullable Object[4];

    private int nextSkipped;

    /** The objects that {@link #touchKept} has searched; null if there are none. */
    private @Nullable Set<Object> searchedHolders;

    // ---- the running call

    /** The locked durable objects, as of the last touch. */
    private final List<StateParts> lockedStates = new ArrayList<>(0);

    private final Consumer<InstanceLock> addLockedState = lock -> addLockedState(lock.listener());

    /** Identifies the outermost call; null until it has touched something. */
    private @Nullable Object callToken;

    /** Whether the outermost call has handed work to another thread. */
    private boolean forked;

    /** Null until the outermost call has used a new entity that may have a table. */
    private @Nullable EntityTables entityTables;

    /** The views whose snapshots do not replace a touch; null until the outermost call has copied one. */
    private @Nullable Set<Object> copiedViews;

    /** How much the running {@link #walk} has copied, as measured by {@link SavedContents#sizeOf}. */
    private long copyCost;

    Touches(UndoLog log) {
        this.log = log;
    }

    // ---- touching the parts of locked objects

    /** Copies the parts that code without barriers could change, to the given depth, if it receives the target. */
    void touch(Object target, Depth depth) {
        Object object = StoredViews.storage(target);
        if (depth == Depth.OBJECT && isSkipped(object)) {
            return;
        }
        Role role = PartLayout.of(object).role();
        boolean onlyContentsMatter = role == Role.CONTAINER || role == Role.CURSOR;
        if (role == Role.IGNORED || (onlyContentsMatter && depth != Depth.ALL)) {
            return;
        }
        LogScope scope = innermostScope();
        touchUnlocked(object, /* unwraps= */ depth == Depth.ALL);
        touchNewEntity(object);
        // A library object is saved together with the untracked objects inside it, so they are copied with it.
        boolean withInternals =
                depth != Depth.ALL && role == Role.UNWOVEN && Libraries.hasLibraryState(object.getClass());
        // In other cases the object is walked again, since it may refer to other parts by now.
        boolean isCopiedOncePerScope = depth == Depth.OBJECT || withInternals;
        boolean reusesSnapshot = isCopiedOncePerScope && tryReuseSnapshot(scope, object);
        if (reusesSnapshot || (isCopiedOncePerScope && scope.hasTouched(object))) {
            skip(object);
            return;
        }
        refreshLockedStates();
        if (!lockedStates.isEmpty() && mayLeadToPart(object, role, depth)) {
            UndoLog paused = UndoLog.pause();
            try {
                walk(scope, object, withInternals ? Depth.UNTRACKED : depth);
            } finally {
                UndoLog.resume(paused);
            }
        }
    }

    /** Returns false for objects that cannot lead to a part, so that calls on services and caches need no traversal. */
    private boolean mayLeadToPart(Object object, Role role, Depth depth) {
        if (depth == Depth.ALL) {
            return true; // Even an object outside the state may refer to parts.
        }
        if (role == Role.MUTABLE) {
            return StateParts.membership(lockedStates, object) != Membership.OUTSIDE;
        }
        if (role == Role.UNWOVEN) {
            return StateParts.membership(lockedStates, object) == Membership.PART; // Otherwise it is a service.
        }
        return true; // The walk decides.
    }

    /**
     * Lets the scope's snapshot of an object serve instead of a touch, and notes the access. Returns false if there is
     * no snapshot, or the object is woven: its snapshot lacks the logged fields.
     */
    private boolean tryReuseSnapshot(LogScope scope, Object object) {
        if (object instanceof Marked || !scope.hasCopied(object) || isCopiedView(object)) {
            return false;
        }
        log.interim().accessedAgain(object);
        return true;
    }

    /** Has a write through one of these views still copy the part behind it, which a commit must find. */
    void distrustSnapshotsOf(List<Object> views) {
        if (!views.isEmpty()) {
            if (copiedViews == null) {
                copiedViews = Collections.newSetFromMap(new IdentityHashMap<>(2));
            }
            copiedViews.addAll(views);
        }
    }

    private boolean isCopiedView(Object object) {
        return copiedViews != null && copiedViews.contains(object);
    }

    /**
     * Copies the parts that an object leads to. The whole state is copied too if the walk meets a view that hides its
     * source, or if the earlier walks of this scope have together cost more than that. Once a walk has seen the whole
     * state, its objects are <i>covered</i>, and later walks do not enter them.
     */
    private void walk(LogScope scope, Object object, Depth depth) {
        ScopeTouches touches = scope.touches();
        // Empty again if the call has locked another durable object since the last walk of the whole state.
        Set<Object> covered = touches.covered(/* stateCount= */ lockedStates.size());
        copyCost = 0;
        // Copy each visited part. Copies of uncertain objects count towards a search that decides their membership.
        ReadLog reads = ReadLog.of(log);
        PartWalk.Visitor copy = (part, layout, certain) -> {
            // A copy would attribute the writes of its present owner's calls to this one.
            if (reads != null
                    && part instanceof Marked moved
                    && ChangeTracker.isShared(moved)
                    && reads.hasLeft(moved)) {
                return;
            }
            boolean isNewCopy = !tryReuseSnapshot(scope, part) && touches.add(part, layout, certain);
            if (isNewCopy) {
                copyCost += SavedContents.sizeOf(part);
                if (!certain && (part == object || depth == Depth.OBJECT)) {
                    charge(scope, part);
                }
            }
        };
        PartWalk walk = new PartWalk(lockedStates, depth, covered, copy);
        walk.from(object, /* isStartAPart= */ false);
        long work = walk.work();
        // Cover the whole state, if this walk has seen it anyway, or if a walk of all of it is needed or cheaper.
        if (covered.isEmpty()) {
            if (depth == Depth.ALL && hasSeenAllRoots(walk)) {
                touches.cover(walk.seen(), lockedStates.size());
            } else if (walk.hasFoundHiddenSource()) {
                work += walkWholeState(touches, covered, copy);
            } else if (depth == Depth.ALL) {
                long earlierWork = touches.work();
                touches.addWork(work);
                if (earlierWork > EXPENSIVE && earlierWork > costOfFullWalk()) {
                    work += walkWholeState(touches, covered, copy);
                }
            }
        }
        if (Math.max(work, copyCost) >= EXPENSIVE) {
            lockedStates.get(0).reportExpensive(callerFrame(), Math.max(work, copyCost));
        }
    }

    private boolean hasSeenAllRoots(PartWalk walk) {
        for (StateParts each : lockedStates) {
            if (!walk.seen().contains(each.root())) {
                return false;
            }
        }
        return true;
    }

    /** Copies and covers all parts of the locked objects. Returns the number of references that were followed. */
    private long walkWholeState(ScopeTouches touches, Set<Object> covered, PartWalk.Visitor copy) {
        PartWalk whole = new PartWalk(lockedStates, Depth.ALL, covered, copy);
        lockedStates.forEach(each -> whole.from(each.root(), /* isStartAPart= */ true));
        touches.cover(whole.seen(), lockedStates.size());
        return whole.work();
    }

    private long costOfFullWalk() {
        return lockedStates.stream().mapToLong(StateParts::cost).sum();
    }

    /** Describes the stack frame of the application code that called the barrier. */
    private static String callerFrame() {
        String runtime = Touches.class.getPackageName();
        return StackWalker.getInstance()
                .walk(frames -> frames.filter(each -> !each.getClassName().startsWith(runtime)
                                && !each.getClassName().startsWith("java."))
                        .findFirst())
                .map(each -> each.toStackTraceElement().toString().replace("reknit$scoped$", ""))
                .orElse("an unknown place");
    }

    /**
     * Copies an object that a call may add to a locked shared object, such as a new order, so that every rollback
     * restores it. If the order kept its id, a repetition could replace another order.
     */
    void touchNewEntity(Object object) {
        LogScope scope = innermostScope();
        if (log.completion == null || scope.isInReadOnly || scope.hasTouched(object) || scope.hasCopied(object)) {
            return;
        }
        if (mayJoinSharedState(object)) {
            Depth depth = object instanceof Marked ? Depth.OBJECT : Depth.UNTRACKED;
            PartWalk.Visitor copy = (part, layout, certain) -> copyIfUnowned(scope, part);
            new PartWalk(lockedStates, depth, Set.of(), copy).from(object, /* isStartAPart= */ true);
        }
    }

    private boolean mayJoinSharedState(Object entity) {
        refreshLockedStates();
        for (int i = 0; i < lockedStates.size(); i++) {
            Object root = lockedStates.get(i).root();
            CrossProcessLock owner = root == null ? null : InstanceLock.of(root).crossProcessLock();
            if (owner != null && owner.mayAdd(entity)) {
                return true;
            }
        }
        return false;
    }

    private void copyIfUnowned(LogScope scope, Object part) {
        if (ChangeTracker.of(part) == null && PartOwners.unlocked(part).isEmpty() && !scope.hasCopied(part)) {
            PartLayout layout = PartLayout.of(part).forWalk(part);
            scope.touches().add(part, layout, /* certain= */ true);
            if (layout.role() == Role.UNWOVEN && EntityTables.mayBeIn(part)) {
                copyTables(part);
            }
        }
    }

    private void copyTables(Object entity) {
        if (entityTables == null) {
            entityTables = new EntityTables();
        }
        UndoLog paused = UndoLog.pause();
        try {
            entityTables.copyFrom(entity, lockedStates);
        } finally {
            UndoLog.resume(paused);
        }
    }

    /** Adds the tables that a failed record has made parts to the touches that the outermost scope restores. */
    void addNewTables(List<Touch> restored) {
        if (entityTables != null) {
            restored.addAll(0, entityTables.ofParts(this::isKnownPart));
        }
    }

    // ---- touching the parts behind the views and services of libraries

    /**
     * Copies the part of the state that a library's collection may be a view of. A view that is an instance of an inner
     * class is restored together with that part.
     */
    void touchView(Object view) {
        Object outer = Libraries.outerOf(view);
        if (outer != null && (innermostScope().hasCopied(outer) || isKnownPart(outer))) {
            log.copy(view);
        } else {
            touchKept(view);
        }
    }

    private boolean isKnownPart(Object object) {
        refreshLockedStates();
        return StateParts.isKnown(lockedStates, object);
    }

    /** Copies the parts to which an unwoven object or class has retained references. */
    void touchKept(Object holder) {
        if (!RetainedParts.mayBeIn(holder)) {
            return;
        }
        refreshLockedStates();
        if (lockedStates.isEmpty() || StateParts.isKnown(lockedStates, holder)) {
            return;
        }
        boolean isFirstSearch = noteSearch(holder);
        if (!isFirstSearch) {
            return;
        }
        List<Object> parts;
        UndoLog paused = UndoLog.pause();
        try {
            parts = RetainedParts.in(holder, lockedStates);
        } finally {
            UndoLog.resume(paused);
        }
        for (Object each : parts) {
            touch(each, SourceProbe.IN_NATIVE_IMAGE && each == ImageTypes.ANY_PART ? Depth.ALL : Depth.OBJECT);
        }
        if (parts.size() >= EXPENSIVE) {
            lockedStates.get(0).reportExpensive(callerFrame(), parts.size());
        }
    }

    // ---- touching the parts of unlocked objects

    /**
     * Copies an unmarked part of a durable object that this thread has not locked, so that the commit finds its change.
     * This applies in a transaction and in a call on a durable object, but not in a call that recovery replays.
     *
     * @param unwraps whether the object may instead be a collection or another {@linkplain Wrappers wrapper} of such
     *     parts
     */
    void touchUnlocked(@Nullable Object object, boolean unwraps) {
        if (!PartOwners.isUsed() || object == null || !needsOwnerLookup(object)) {
            return;
        }
        UndoLog paused = UndoLog.pause();
        try {
            boolean isUnlockedPart = copyUnlocked(object);
            if (!isUnlockedPart && unwraps) {
                innermostScope().touches().wrappers().offer(object, Integer.MAX_VALUE, this::copyUnlocked);
            }
        } finally {
            UndoLog.resume(paused);
        }
    }

    private boolean needsOwnerLookup(Object object) {
        if (!Wrappers.mayHoldUntracked(object)) {
            return false;
        }
        refreshLockedStates();
        boolean isInDurableCallOrTransaction = !lockedStates.isEmpty() || log.transaction() != null;
        return isInDurableCallOrTransaction && !StateParts.isKnown(lockedStates, object) && !isInReplayableCall();
    }

    /** Copies an object and the unmarked ones behind it, if it has an unlocked owner. Returns whether it has one. */
    private boolean copyUnlocked(Object object) {
        List<StateParts> owners = PartOwners.unlocked(object);
        Object root = owners.isEmpty() ? null : owners.get(0).root();
        LogScope scope = innermostScope();
        ReadLog reads = ReadLog.of(log);
        if (reads != null && (root != null || PartOwners.mayHaveMoved(object))) {
            reads.use(object); // Usually locks the owners.
        }
        if (root == null) {
            return false;
        }
        if (!scope.hasCopied(object) && !scope.touches().hasAnyCopy(object)) {
            UnlockedUse use = new UnlockedUse(owners.get(0), InstanceLock.of(root));
            // The use must outlast the deferred tasks that report its changes. Deferring twice puts its end after them.
            log.afterwards(() -> log.afterwards(use::end));
            walkUnlocked(scope, object, owners, use);
        }
        return true;
    }

    private void walkUnlocked(LogScope scope, Object object, List<StateParts> owners, UnlockedUse use) {
        try {
            PartWalk.Visitor copy =
                    (part, layout, certain) -> scope.touches().addUnlocked(part, layout.forWalk(part), use);
            PartWalk walk = new PartWalk(owners, Depth.UNTRACKED, Set.of(), copy);
            walk.from(object, /* isStartAPart= */ true);
            if (walk.work() >= EXPENSIVE) {
                use.owner().reportExpensive(callerFrame(), walk.work());
            }
        } catch (StateCaptureException changing) {
            // Another thread is changing the part. A call that only reads it must not fail for that.
            log.afterwards(() -> use.owner().watch(object));
        }
    }

    // ---- work on other threads

    /** Notes that the call hands work to another thread, whose writes this log does not receive. */
    void forking() {
        forked = true;
    }

    /** Called before the call waits for another thread, which may be doing work that the call has forked. */
    void joining() {
        if (forked) {
            compareAllAtCommit();
        }
    }

    /** Notes that the call may change any part without a touch. */
    void compareAllAtCommit() {
        refreshLockedStates();
        for (StateParts each : lockedStates) {
            boolean isFirstRequest = each.noteJoined(); // Requests the comparison of the whole state.
            if (isFirstRequest && each.size() >= EXPENSIVE) {
                each.reportExpensive(callerFrame(), each.size());
            }
        }
    }

    // ---- deciding whether an object is a part

    /** Counts the cost of copying an object that may not be a part, and searches the state once that is cheaper. */
    private void charge(LogScope scope, Object object) {
        for (StateParts each : lockedStates) {
            if (each.membership(object) != Membership.UNKNOWN) {
                continue;
            }
            boolean isSearchCheaper = each.charge(object, SavedContents.sizeOf(object), callToken());
            if (isSearchCheaper) {
                each.search(new LoggedEntries(log).wovenObjectsSince(scope.start()), List.of(object), callToken());
            }
        }
    }

    /** Determines which of the objects that a scope has changed are parts of the state. Called before a rollback. */
    void resolve(LogScope scope) {
        List<Touch> uncertain = new ArrayList<>(scope.touches().all());
        uncertain.removeIf(each -> each.certain || !each.reported);
        if (uncertain.isEmpty()) {
            return;
        }
        refreshLockedStates();
        if (lockedStates.isEmpty()) {
            return;
        }
        // An object that the scope has copied for its rollback counts as a part. For the others, ask each state.
        uncertain.forEach(each -> each.certain = scope.hasCopied(each.object));
        for (StateParts owner : lockedStates) {
            List<Object> unknown = uncertain.stream()
                    .filter(each -> !each.certain && owner.membership(each.object) == Membership.UNKNOWN)
                    .map(each -> each.object)
                    .toList();
            if (!unknown.isEmpty()) {
                owner.search(new LoggedEntries(log).wovenObjectsSince(scope.start()), unknown, callToken());
            }
            uncertain.forEach(each -> each.certain |= owner.membership(each.object) == Membership.PART);
        }
    }

    // ---- the caches

    /** Notes that an object needs no copy in the innermost scope. */
    void skip(Object object) {
        resetIfNewEpoch();
        skipped[nextSkipped++ & (skipped.length - 1)] = object;
    }

    private boolean isSkipped(Object object) {
        for (Object each : skipped) {
            if (each == object) {
                return skippedEpoch == log.epoch();
            }
        }
        return false;
    }

    /** Notes that a holder is searched in this epoch. Returns false if it has been searched already. */
    private boolean noteSearch(Object holder) {
        resetIfNewEpoch();
        if (searchedHolders == null) {
            searchedHolders = Collections.newSetFromMap(new IdentityHashMap<>(2));
        }
        return searchedHolders.add(holder);
    }

    /**
     * Discards the search results. Called when code changes an untracked object, because the change may make a part
     * reachable from a service.
     */
    void forgetSearches() {
        searchedHolders = null;
    }

    private void resetIfNewEpoch() {
        if (skippedEpoch != log.epoch()) {
            clearSkipped();
            skippedEpoch = log.epoch();
        }
    }

    /** Forgets which objects need no copy, and which holders were searched. */
    void clearSkipped() {
        searchedHolders = null;
        Arrays.fill(skipped, null);
    }

    /** Resets the per-scope caches. Called when a scope has ended. */
    void closed() {
        forked &= log.depth() > 0;
        if ((entityTables != null || copiedViews != null) && log.depth() == 0) {
            entityTables = null;
            copiedViews = null;
        }
        if (skippedEpoch != 0) {
            clearSkipped();
            skippedEpoch = 0;
        }
        if (log.depth() == 0 && (callToken != null || !lockedStates.isEmpty())) {
            lockedStates.clear();
            callToken = null;
        }
    }

    // ---- queries about the running call

    /**
     * Returns whether this thread is within a call that is logged as a command, which recovery replays. The log knows
     * that only of a command whose written values are hashed. A nested scope therefore also asks a locked object; the
     * answer depends only on the thread, so any of them will do.
     */
    boolean isInReplayableCall() {
        if (log.isInRepeatable()) {
            return true;
        }
        if (log.depth() <= 1) {
            return false;
        }
        refreshLockedStates();
        return !lockedStates.isEmpty() && lockedStates.get(0).isInJournaledCall();
    }

    private LogScope innermostScope() {
        return log.scope(log.depth() - 1);
    }

    private Object callToken() {
        if (callToken == null) {
            callToken = new Object();
        }
        return callToken;
    }

    /** Refills {@code lockedStates}. Needed before use, since the call may have locked further objects. */
    private void refreshLockedStates() {
        lockedStates.clear();
        HeldLocks transaction = log.transaction();
        if (transaction != null) {
            transaction.forEachLock(addLockedState);
        }
        for (int i = 0; i < log.depth(); i++) {
            CommitListener listener = log.scope(i).listener();
            if (listener != null && !lockedStates.contains(listener.parts())) {
                addLockedState(listener);
            }
        }
    }

    private void addLockedState(@Nullable CommitListener listener) {
        StateParts parts = listener == null ? null : listener.parts();
        if (parts != null) {
            lockedStates.add(parts);
        }
    }
}
