package dev.reknit.runtime.durable.shared;

import static java.util.function.Predicate.not;

import dev.reknit.RefusedCallException;
import dev.reknit.runtime.durable.changes.UnsavedState;
import dev.reknit.runtime.durable.changes.WrittenObjects;
import dev.reknit.runtime.encoding.ObjectTable;
import dev.reknit.runtime.encoding.write.GraphWalk;
import dev.reknit.runtime.event.StoreCode;
import dev.reknit.runtime.state.CopyRules;
import dev.reknit.runtime.state.Residence;
import dev.reknit.runtime.state.UndoLog;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Ensures that only the thread that has locked a shared object changes its parts. Guarded by the object's lock, except
 * for {@link #check}.
 *
 * <p>Barriers reject a write to a tracked part. All other parts are compared when the object is locked or updated, and
 * when a call commits. An <i>edit</i>, a change without the lock, is always undone in the same way: the image is
 * discarded, and the reload restores the stored state. It replaces a part that a comparison has found, so the editor
 * keeps an outdated one, which no call can store.
 */
final class ExactParts {
    private final ObjectCopy copy;

    /** The checks of the current state and of the one before, which the barriers refer to weakly. */
    private final @Nullable Object[] checks = new Object[2];

    /** False while the object's factory runs. */
    private volatile boolean isInitialized;

    /** Whether the edit that the next reload undoes has caused an exception or an event. */
    private boolean isReported;

    /** A part whose edit was discarded, until a call has thrown for it. */
    private @Nullable Object discarded;

    ExactParts(ObjectCopy copy) {
        this.copy = copy;
    }

    /** Guards the state that is about to be loaded. */
    void guard() {
        Consumer<Object> check = this::check;
        checks[1] = checks[0];
        checks[0] = check;
        Residence.guardWrites(state().table().keeper(), check);
    }

    private void check(Object part) {
        if (isInitialized && !state().object().isLocked() && !copy.hasEnded() && mayHave(part)) {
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

    /** Accepts the changes that a factory, a recovery or a failed call has made. */
    void acceptChanges() {
        Set<Object> edits = copy.foreignChanges().compareAll();
        edits.forEach(state().table()::watch);
        edits.removeIf(any -> !isReported); // The reload must still replace a rejected part.
        isInitialized = true;
    }

    /** Discards the image if a part is edited. No call may be running. */
    void findEdits() {
        boolean isReady = isInitialized && state().object().isReady();
        Object part = isReady ? firstPart(copy.foreignChanges().compareAll()) : null;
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
        log.beforeRepeatable(); // Adds the entries for the writes of unwoven code.
        List<Object> parts = state().having(WrittenObjects.since(log, 0));
        return parts.stream().mapToLong(state().table()::print).sum();
    }

    /** Returns an edited part among some suspects. If there is none, dismisses them all. */
    private @Nullable Object firstPart(Set<Object> objects) {
        List<Object> parts = copy.foreignChanges().confirm(objects);
        objects.forEach(state().table()::watch);
        objects.removeIf(any -> parts.isEmpty());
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
