package dev.reknit.runtime.state;

import java.lang.ref.WeakReference;
import java.util.ArrayList;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The tracked collections that a call with a timeout has created. Such a collection becomes state only by a write to an
 * older object, so a call that has written to nothing else has changed no state.
 *
 * <p>The first few are held directly, so that a short call allocates nothing. The others are held weakly, so that a
 * long call does not retain its garbage. A scope reuses its instance. Not thread-safe.
 */
final class CreatedCollections {
    private static final int MAX_STRONG = 8;
    private static final int MIN_PURGED = 1_024;

    private final ArrayList<Object> strong = new ArrayList<>(MAX_STRONG);
    private @Nullable ArrayList<WeakReference<Object>> weak;

    /** The size of {@code weak} at which its cleared references are removed. */
    private int purgeAt = MIN_PURGED;

    void add(Object collection) {
        if (strong.size() < MAX_STRONG) {
            strong.add(collection);
        } else {
            addWeak(new WeakReference<>(collection));
        }
    }

    private void addWeak(WeakReference<Object> collection) {
        if (weak == null) {
            weak = new ArrayList<>();
        } else if (weak.size() >= purgeAt) {
            weak.removeIf(each -> each.refersTo(null));
            purgeAt = Math.max(MIN_PURGED, 2 * weak.size());
        }
        weak.add(collection);
    }

    void passTo(CreatedCollections enclosing) {
        for (int i = 0; i < strong.size(); i++) {
            enclosing.add(strong.get(i));
        }
        if (weak != null) {
            weak.forEach(enclosing::addWeak);
        }
    }

    boolean containsAll(Set<Object> objects) {
        Set<Object> all = Collections.newSetFromMap(new IdentityHashMap<>());
        all.addAll(strong);
        if (weak != null) {
            weak.forEach(each -> all.add(each.get()));
        }
        return all.containsAll(objects);
    }

    void clear() {
        strong.clear();
        weak = null;
        purgeAt = MIN_PURGED;
    }
}
