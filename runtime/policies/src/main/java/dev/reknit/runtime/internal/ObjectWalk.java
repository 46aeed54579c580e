package dev.reknit.runtime.internal;

import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.Iterator;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * A breadth-first walk of live objects, which returns each object once. Its user takes the {@link #next} object, and
 * passes it the references to follow. Not thread-safe.
 */
public class ObjectWalk implements Consumer<@Nullable Object> {
    private static final int USUAL_SIZE = 16;

    private final Set<Object> seen;
    private final Queue<Object> pending;

    /** The number of references that may still be examined. */
    private long budget = Long.MAX_VALUE;

    /** Creates a walk without a filter. */
    public ObjectWalk(int expectedSize) {
        seen = Collections.newSetFromMap(new IdentityHashMap<>(expectedSize));
        pending = new ArrayDeque<>(expectedSize);
    }

    /** Begins a walk at an object, and leaves out the objects that fail a test, which may include that one. */
    public static ObjectWalk from(@Nullable Object start, Predicate<Object> filter) {
        ObjectWalk walk = new ObjectWalk(USUAL_SIZE) {
            @Override
            protected boolean admits(Object object) {
                return filter.test(object);
            }
        };
        walk.accept(start);
        return walk;
    }

    /** Returns whether the walk visits an object. */
    protected boolean admits(Object object) {
        return true;
    }

    /** Ignores all but a number of further references. */
    public final void limit(int references) {
        budget = references;
    }

    /** Follows a reference. */
    @Override
    public final void accept(@Nullable Object object) {
        if (budget-- > 0 && object != null && admits(object) && seen.add(object)) {
            pending.add(object);
        }
    }

    /**
     * Follows the contents of an array, {@linkplain Holders holder}, entry, map or collection. The caller decides whether
     * their methods may be called.
     */
    public final void acceptContents(Object container) {
        if (container instanceof Object[] array) {
            acceptAll(Arrays.asList(array));
        } else if (container instanceof Map.Entry<?, ?> entry) {
            accept(entry.getKey());
            accept(entry.getValue());
        } else if (container instanceof Map<?, ?> map) {
            acceptAll(map.values());
            acceptAll(map.keySet());
        } else if (container instanceof Collection<?> all) {
            acceptAll(all);
        } else if (Holders.includes(container.getClass())) {
            accept(Holders.valueOf(container));
        }
    }

    private void acceptAll(Collection<?> all) {
        for (Iterator<?> each = all.iterator(); budget > 0 && each.hasNext(); ) {
            accept(each.next());
        }
    }

    /** Returns the next object; null if the walk has ended. */
    public final @Nullable Object next() {
        return pending.poll();
    }

    /** Returns the objects that the walk has admitted so far, compared by identity. */
    public final Set<Object> seen() {
        return seen;
    }
}
