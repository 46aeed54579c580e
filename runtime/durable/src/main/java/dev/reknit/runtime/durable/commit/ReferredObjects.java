package dev.reknit.runtime.durable.commit;

import dev.reknit.runtime.durable.lifecycle.DurableObject;
import dev.reknit.runtime.durable.lifecycle.DurableStore;
import dev.reknit.runtime.state.UndoLog;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The durable objects that one refers to in what it is about to save, and of which their stores have nothing yet. They are saved before it: from the key
 * alone, recovery would make them without what their constructors were given. Safe for use by several threads.
 */
public final class ReferredObjects {
    private final DurableObject from;

    /** With the objects themselves, which nobody else may refer to meanwhile. Null for none; each call asks for it. */
    private volatile @Nullable Map<DurableObject, Object> unsaved;

    public ReferredObjects(DurableObject from) {
        this.from = from;
    }

    /** A reference to a durable object is written. */
    public void add(Object object) {
        DurableObject durable = DurableObject.of(object);
        if (durable != null && durable != from && durable.isOnlyConstructed()) {
            add(durable, object);
        }
    }

    private synchronized void add(DurableObject durable, Object object) {
        Map<DurableObject, Object> all = unsaved == null ? new LinkedHashMap<>() : unsaved;
        all.put(durable, object);
        unsaved = all;
    }

    /** What was written is not saved after all. */
    public void forget() {
        if (unsaved != null) {
            Map<DurableObject, Object> unused = take();
        }
    }

    private synchronized Map<DurableObject, Object> take() {
        Map<DurableObject, Object> all = unsaved;
        unsaved = null;
        return all == null ? Map.of() : all;
    }

    /**
     * Saves them, and those that they refer to in turn.
     *
     * @param inOrder whether what refers to them goes into the log next, so that it cannot be safe before what is there already
     * @throws dev.reknit.runtime.store.StoreException if a log cannot be written
     */
    public void save(boolean inOrder) {
        if (unsaved != null) {
            save(take(), inOrder ? from.store() : null);
        }
    }

    private static void save(Map<DurableObject, Object> first, @Nullable DurableStore notAwaited) {
        Map<DurableStore, Long> positions = new HashMap<>();
        Map<DurableObject, Object> inCalls = new LinkedHashMap<>();
        Deque<Map.Entry<DurableObject, Object>> ahead = new ArrayDeque<>(first.entrySet());
        for (var next = ahead.poll(); next != null; next = ahead.poll()) {
            DurableObject each = next.getKey();
            if (each.saveConstructed()) {
                positions.merge(each.store(), each.log().last(), Math::max);
                ahead.addAll(each.referred().take().entrySet());
            } else {
                inCalls.put(each, next.getValue());
            }
        }
        positions.remove(notAwaited);
        positions.forEach((store, position) -> {
            if (position > 0) {
                store.store().awaitDurable(position);
            }
        });
        if (!inCalls.isEmpty()) {
            saveLater(inCalls);
        }
    }

    /** If the call is of this thread, before that returns; else as whatever is changed outside of calls. */
    private static void saveLater(Map<DurableObject, Object> inCalls) {
        UndoLog log = UndoLog.current();
        if (log == null) {
            inCalls.forEach((durable, object) -> durable.unsaved().written(object));
        } else {
            log.afterwards(() -> save(inCalls, null));
        }
    }
}
