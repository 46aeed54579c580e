package dev.reknit.runtime.durable.shared;

import static java.util.function.Predicate.not;

import dev.reknit.RefusedCallException;
import dev.reknit.runtime.durable.changes.ForeignChanges;
import dev.reknit.runtime.durable.changes.UnsavedState;
import dev.reknit.runtime.durable.changes.WrittenObjects;
import dev.reknit.runtime.durable.commit.PossibleOwners;
import dev.reknit.runtime.encoding.write.Elements;
import dev.reknit.runtime.encoding.write.GraphWalk;
import dev.reknit.runtime.encoding.write.ObjectTable;
import dev.reknit.runtime.event.StoreCode;
import dev.reknit.runtime.internal.Holders;
import dev.reknit.runtime.state.CopyRules;
import dev.reknit.runtime.state.CrossProcessLock;
import dev.reknit.runtime.state.Marked;
import dev.reknit.runtime.state.UndoLog;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Ensures that only the thread that has locked a shared object changes its parts. Guarded by the object's lock, except
 * for {@link #check}.
 *
 * <p>Barriers reject a write to a tracked part. All other parts are compared when the object is locked or updated, and
 * when a call commits. An <i>edit</i>, a change without the lock, is always undone in the same way: the image is
 * discarded, and the reload restores the stored state. It replaces a part that a comparison has found, so the editor
 * keeps an outdated one, which no call can store.
 *
 * <p>Reflection bypasses the barriers, and an {@linkplain dev.reknit.runtime.encoding.write.ReflectiveWriteScan audit}
 * of all woven parts is too expensive for each call. So a part is compared whenever it could reach the store: before a
 * call first changes or copies it, and before a checkpoint. To undo an edit early, each lock also audits a small state,
 * or else the last result that a query has returned.
 */
final class ExactParts {
    /** The work of an audit that is cheap compared with locking a row: about a hundred parts. */
    private static final long MAX_AUDIT_WORK = 1 << 14;

    private final ObjectCopy copy;

    /** The checks of the current state and of the one before, which the barriers refer to weakly. */
    private final @Nullable Object[] checks = new Object[2];

    /** False while the object's factory runs. */
    private volatile boolean isInitialized;

    /** Whether the edit that the next reload undoes has caused an exception or an event. */
    private boolean isReported;

    /** A part whose edit was discarded, until a call has thrown for it. */
    private @Nullable Object discarded;

    /** The woven parts that the running call has used; see {@link #examine}. */
    private Set<Object> examined = Collections.emptySet();

    /** One of them that was edited before the call. */
    private @Nullable Object editedBeforeCall;

    /** The last woven result of a method, until the next lock. Written by any thread. */
    private volatile @Nullable Marked lastResult;

    /** Whether the last audit of the state has left out parts. If so, only a checkpoint causes another. */
    private boolean isLarge;

    /** Whether the object is being locked for a checkpoint. */
    private boolean auditsAll;

    ExactParts(ObjectCopy copy) {
        this.copy = copy;
    }

    /** Guards the state that is about to be loaded. */
    void guard() {
        CrossProcessLock.Guard check = new CrossProcessLock.Guard() {
            @Override
            public @Nullable Object owner() {
                return isInitialized && !copy.hasEnded() ? copy.self : null;
            }

            @Override
            public void checkWrite(Object part) {
                check(part);
            }

            @Override
            public void beforeUse(Marked part) {
                examine(part);
            }
        };
        checks[1] = checks[0];
        checks[0] = check;
        CrossProcessLock.guardWrites(state().table().changeTracker(), check);
    }

    private void check(Object part) {
        if (isInitialized
                && !state().object().isLocked()
                && !copy.hasEnded()
                && !PossibleOwners.isInLocked(part)
                && mayHave(part)) {
            throw refusal(part);
        }
    }

    /** A removed part keeps its mark, so only a search shows that it has left. */
    private boolean mayHave(Object part) {
        boolean[] isFound = {false};
        boolean isSearched = copy.durable().calls().betweenCalls(() -> {
            isFound[0] = state().has(part);
            return true;
        });
        if (isSearched) {
            return isFound[0];
        }
        // The lock is busy, and its holder may be waiting for this thread.
        GraphWalk walk = new GraphWalk(ObjectTable.lookingOn(), copy.self);
        return copy.isUpdating() || UndoLog.readPaused(() -> walk.reaches(part)) || walk.isIncomplete();
    }

    /**
     * Compares a woven part at its first use by a call, whose commit would store an earlier edit along with its own.
     */
    private void examine(Marked part) {
        // Any other state was audited completely when it was locked.
        if (isLarge && isInitialized && state().object().isLocked() && !copy.isUpdating()) {
            if (examined.isEmpty()) {
                examined = Collections.newSetFromMap(new IdentityHashMap<>(4));
            }
            if (examined.add(part)
                    && editedBeforeCall == null
                    && copy.foreignChanges().isChangedUnnoticed(part)) {
                editedBeforeCall = part;
                isReported = true;
                state().object().store().report(StoreCode.SHARED_EDIT_DISCARDED, state(), SharedCall.typeOf(part));
            }
        }
    }

    /** Notes the result of a method, which the caller may edit. Needs no lock. */
    void returned(@Nullable Object result) {
        if ((result != null && Holders.includes(result.getClass()) ? Holders.valueOf(result) : result)
                instanceof Marked part) {
            lastResult = part;
        }
    }

    /** Makes the next {@link #findEdits} audit the whole state. */
    void beforeCheckpoint() {
        auditsAll = true;
    }

    /** Returns the edits of all untracked parts, and of those woven parts that are due for an audit. */
    private Set<Object> compare() {
        ForeignChanges changes = copy.foreignChanges();
        Set<Object> edits = changes.compareAll();
        Marked result = lastResult;
        boolean isBeforeCheckpoint = auditsAll;
        lastResult = null;
        auditsAll = false;
        if (copy.image().isDiscarded()) {
            return edits; // A failed call may have left changes, which are no edits. The reload overwrites both kinds.
        }
        if (isBeforeCheckpoint || state().isAlwaysAudited()) {
            isLarge = !changes.audit(copy.self, Long.MAX_VALUE);
        } else if (!isLarge) {
            isLarge = !changes.audit(copy.self, MAX_AUDIT_WORK);
        }
        // Listing the elements of a larger collection would use up the budget before any of them is compared.
        if (isLarge
                && result != null
                && Elements.count(result) < MAX_AUDIT_WORK / 8
                && state().table().isKnown(result)) {
            boolean _ = changes.audit(result, MAX_AUDIT_WORK);
        }
        return edits;
    }

    /** Accepts the changes that a factory, a recovery or a failed call has made. */
    void acceptChanges() {
        Set<Object> edits = copy.foreignChanges().compareAll();
        edits.forEach(state().table()::watch);
        edits.removeIf(_ -> !isReported); // The reload must still replace a rejected part.
        isInitialized = true;
    }

    /** Discards the image if a part is edited. No call may be running. */
    void findEdits() {
        boolean isReady = isInitialized && state().object().isReady();
        if (editedBeforeCall != null) { // The reload replaces it.
            copy.foreignChanges().edits().add(editedBeforeCall);
        }
        editedBeforeCall = null;
        examined = Collections.emptySet();
        Object part = isReady ? firstPart(compare()) : null;
        if (part != null && !isReported) {
            isReported = true;
            discarded = part;
            state().object().store().report(StoreCode.SHARED_EDIT_DISCARDED, state(), SharedCall.typeOf(part));
        }
        if (isReported) {
            copy.image().discard();
        }
    }

    void reloaded() {
        isReported = false;
        if (copy.foreignChanges().classes().stream().anyMatch(ConstructedState::hasAfterRecovery)) {
            acceptChanges();
        }
    }

    /** Throws if an edit was discarded since the last call, which would have stored it. */
    void beforeCall() {
        Object part = discarded;
        discarded = null;
        if (part != null) {
            throw refusal(part);
        }
    }

    /** Throws if the call's records may have a change to an untracked part that the call itself has not obtained. */
    void beforeCommit(@Nullable UndoLog log) {
        if (editedBeforeCall != null) {
            throw refusal(editedBeforeCall);
        }
        Set<Object> edits = copy.foreignChanges().edits();
        edits.removeIf(not(CopyRules::isCopied).or(not(copy.foreignChanges()::isCommitted)));
        if (log != null && !edits.isEmpty()) {
            WrittenObjects.orCopiedSince(log, 0).forEach(edits::remove);
        }
        Object part = firstPart(edits);
        if (part != null && isInitialized) {
            isReported = true;
            throw refusal(part);
        }
    }

    /** Returns a hash of the parts that a transaction has changed so far. */
    long hashOfChanges(UndoLog log) {
        log.beforeReplayable(); // Adds the entries for the writes of unwoven code.
        List<Object> parts = state().having(WrittenObjects.since(log, 0));
        return parts.stream().mapToLong(state().table()::fingerprint).sum();
    }

    /** Returns an edited part among some suspects. If there is none, dismisses them all. */
    private @Nullable Object firstPart(Set<Object> objects) {
        List<Object> parts = copy.foreignChanges().confirm(objects);
        objects.forEach(state().table()::watch);
        if (parts.isEmpty()) {
            objects.forEach(state().table()::expect);
            objects.clear();
        }
        return parts.isEmpty() ? null : parts.get(0);
    }

    private RefusedCallException refusal(Object part) {
        return new RefusedCallException("A change to a " + SharedCall.typeOf(part) + " of " + state()
                + " is not stored: in a shared store, it needs the lock of that object. Get and change the part in"
                + " one @Journaled or @Atomic method or transaction, or change a copy");
    }

    private UnsavedState state() {
        return copy.durable().unsaved();
    }
}
