package dev.reknit.runtime.state;

import java.util.ArrayDeque;
import java.util.Collections;
import java.util.Deque;
import java.util.IdentityHashMap;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Finds the shortest path from an object to one of its parts. Not thread-safe. */
final class PathSearch implements Codec.References {
    private static final int MAX_SEARCHED = 100_000;

    private final Deque<Reached> pending = new ArrayDeque<>();
    private final Set<Object> seen = Collections.newSetFromMap(new IdentityHashMap<>());
    private final Predicate<Object> target;
    private @Nullable ObjectPath current;
    private @Nullable ObjectPath found;

    /** Whether the search has met objects whose contents it could not follow. */
    private boolean isIncomplete;

    private record Reached(Object object, ObjectPath path) {}

    private PathSearch(Predicate<Object> target) {
        this.target = target;
    }

    /** Returns the path; null if the target is not among the nearest {@link #MAX_SEARCHED} objects. */
    static @Nullable ObjectPath find(Object root, Object target) {
        return search(root, each -> each == target).found;
    }

    /** Returns false only if none of the objects in a set is the root or one of its parts. */
    static boolean mayReach(Object root, Set<Object> targets) {
        PathSearch search = search(root, targets::contains);
        return search.found != null || search.isIncomplete || search.seen.size() >= MAX_SEARCHED;
    }

    private static PathSearch search(Object root, Predicate<Object> target) {
        PathSearch search = new PathSearch(target);
        UndoLog paused = UndoLog.pause();
        try {
            search.reach(root, root.getClass());
            while (search.found == null && !search.pending.isEmpty()) {
                search.visit(search.pending.remove());
            }
        } finally {
            UndoLog.resume(paused);
        }
        return search;
    }

    private void visit(Reached next) {
        current = next.path();
        isIncomplete |= PartLayout.hidesTarget(next.object());
        for (Codec<?, ?> each : PartLayout.of(next.object()).codecs()) {
            follow(each, next.object());
        }
    }

    @SuppressWarnings("unchecked") // The codec is that of the object's class.
    private <T, S> void follow(Codec<T, S> codec, Object object) {
        try {
            codec.references(codec.read((T) object), this);
        } catch (Error fatal) {
            throw fatal;
        } catch (Throwable changing) {
            // Another thread is changing the object, so the search continues without it.
            isIncomplete = true;
        }
    }

    private void reach(@Nullable Object object, Object step) {
        if (object != null && found == null && target.test(object)) {
            found = new ObjectPath(current, step);
        } else if (object != null
                && seen.size() < MAX_SEARCHED
                && !PartLayout.of(object).codecs().isEmpty()
                && seen.add(object)) {
            pending.add(new Reached(object, new ObjectPath(current, step)));
        }
    }

    @Override
    public void field(@Nullable Object value, String name) {
        reach(value, name);
    }

    @Override
    public void element(@Nullable Object value, int index) {
        reach(value, index);
    }

    @Override
    public void entry(@Nullable Object key, @Nullable Object value) {
        reach(key, new ObjectPath.Key(key));
        reach(value, new ObjectPath.Value(key));
    }
}
