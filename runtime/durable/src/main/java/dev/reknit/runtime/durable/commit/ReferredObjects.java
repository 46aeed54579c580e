package dev.reknit.runtime.durable.commit;

import dev.reknit.runtime.durable.context.ObjectContext;
import dev.reknit.runtime.durable.context.StoreContext;
import dev.reknit.runtime.journal.commands.JournalOwner;
import dev.reknit.runtime.state.UndoLog;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Tracks the durable objects that an encoded state refers to, and that have never been saved. They are saved before the
 * encoded state, because recovery would otherwise construct them from their keys alone, without the other constructor
 * arguments. Thread-safe.
 */
public final class ReferredObjects {
    private final ObjectContext referrer;

    /**
     * Maps the journal of each unsaved object to that object, keeping it reachable. Null when empty, so that checking
     * needs no lock.
     */
    private volatile @Nullable Map<CallJournal, Object> unsaved;

    ReferredObjects(ObjectContext referrer) {
        this.referrer = referrer;
    }

    /** Notes that a reference to a durable object is being encoded. */
    public void add(Object object) {
        if (JournalOwner.of(object) instanceof CommitTarget target
                && target.calls().object() != referrer
                && target.calls().isOnlyConstructed()) {
            add(target.calls(), object);
        }
    }

    private synchronized void add(CallJournal journal, Object object) {
        Map<CallJournal, Object> all = unsaved == null ? new LinkedHashMap<>() : unsaved;
        all.put(journal, object);
        unsaved = all;
    }

    /** Discards the collected objects, because the encoded state that refers to them will not be saved. */
    public void forget() {
        if (unsaved != null) {
            take();
        }
    }

    private synchronized Map<CallJournal, Object> take() {
        Map<CallJournal, Object> all = unsaved;
        unsaved = null;
        return all == null ? Map.of() : all;
    }

    /**
     * Saves the collected objects, and the objects that they refer to in turn.
     *
     * @param inOrder whether the encoded state is appended to the journal next. If so, this method does not wait for
     *     records in the same store, since they become durable before any later record
     * @throws dev.reknit.runtime.store.StoreException if a journal cannot be written
     */
    public void save(boolean inOrder) {
        if (unsaved != null) {
            save(take(), inOrder ? referrer.store() : null);
        }
    }

    private static void save(Map<CallJournal, Object> first, @Nullable StoreContext notAwaited) {
        Map<StoreContext, Long> positions = new HashMap<>();
        Map<CallJournal, Object> busy = new LinkedHashMap<>();
        Deque<Map.Entry<CallJournal, Object>> queue = new ArrayDeque<>(first.entrySet());
        for (var next = queue.poll(); next != null; next = queue.poll()) {
            CallJournal each = next.getKey();
            if (each.trySaveConstructed()) {
                positions.merge(each.object().store(), each.object().log().last(), Math::max);
                queue.addAll(each.referred().take().entrySet());
            } else {
                busy.put(each, next.getValue());
            }
        }
        positions.remove(notAwaited);
        positions.forEach((store, position) -> {
            if (position > 0) {
                store.storage().awaitDurable(position);
            }
        });
        if (!busy.isEmpty()) {
            saveLater(busy);
        }
    }

    /**
     * Saves objects on which a call is running. They are saved before this thread's outermost call returns or, if this
     * thread is in no call, marked as changed for their next commit or checkpoint.
     */
    private static void saveLater(Map<CallJournal, Object> busy) {
        UndoLog log = UndoLog.current();
        if (log == null) {
            busy.forEach((journal, object) -> journal.forCommit().written(object));
        } else {
            log.afterwards(() -> save(busy, /* notAwaited= */ null));
        }
    }
}
