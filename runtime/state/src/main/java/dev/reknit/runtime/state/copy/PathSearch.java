package dev.reknit.runtime.state.copy;

import dev.reknit.runtime.state.UndoLog;
import dev.reknit.runtime.state.codecs.Codec;
import dev.reknit.runtime.state.codecs.ObjectPath;
import dev.reknit.runtime.state.codecs.PartLayout;
import dev.reknit.runtime.state.codecs.ReflectedFields;
import dev.reknit.runtime.state.wrappers.TrackedDelegate;
import dev.reknit.runtime.state.wrappers.WrappedObjects;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Finds the shortest path from an object to one of its parts. Not thread-safe. */
public final class PathSearch implements Codec.References {
    private static final int MAX_SEARCHED = 100_000;
    private static final int MAX_SEARCHED_BY_FIELDS = 1_000;

    private final Deque<Reached> pending = new ArrayDeque<>();
    private final Set<Object> seen = Collections.newSetFromMap(new IdentityHashMap<>());
    private final Predicate<Object> target;

    /** Whether the search also follows a view to the collection that it writes to. */
    private final boolean unwraps;

    private @Nullable Reached current;
    private @Nullable ObjectPath found;

    /** Whether the search has met objects whose contents it could not follow. */
    private boolean isIncomplete;

    private record Reached(
            Object object, ObjectPath path, @Nullable Reached holder) {}

    private PathSearch(Predicate<Object> target, boolean unwraps) {
        this.target = target;
        this.unwraps = unwraps;
    }

    /** Returns the path; null if the target is not among the nearest {@link #MAX_SEARCHED} objects. */
    static @Nullable ObjectPath find(Object root, Object target) {
        return search(root, each -> each == target, /* unwraps= */ false).found;
    }

    /** Returns the objects on that path, from the target's holder back to the root; empty if there is no path. */
    static List<Object> holdersOf(Object target, Object root) {
        PathSearch search = search(root, each -> each == target, /* unwraps= */ false);
        List<Object> holders = new ArrayList<>();
        for (Reached each = search.found == null ? null : search.current; each != null; each = each.holder()) {
            holders.add(each.object());
        }
        return holders;
    }

    /** Like {@link #find}, but only through the fields of the nearest objects, so it takes no lock of a collection. */
    public static @Nullable ObjectPath findByFields(Object root, Object target) {
        PathSearch search = new PathSearch(each -> each == target, /* unwraps= */ false);
        search.reach(root, root.getClass());
        while (search.found == null && !search.pending.isEmpty() && search.seen.size() < MAX_SEARCHED_BY_FIELDS) {
            Reached next = search.pending.remove();
            search.current = next;
            PartLayout.of(next.object()).codecs().stream()
                    .filter(ReflectedFields.class::isInstance)
                    .forEach(each -> search.follow(each, next.object()));
        }
        return search.found;
    }

    /** Returns false only if none of the objects in a set is the root or one of its parts. */
    public static boolean mayReach(Object root, Set<Object> targets) {
        return !Boolean.FALSE.equals(reaches(root, targets::contains));
    }

    /** Returns whether the root or one of its parts is a target; null if the search cannot tell. */
    public static @Nullable Boolean reaches(Object root, Predicate<Object> target) {
        PathSearch search = search(root, target, /* unwraps= */ true);
        if (search.found != null) {
            return true;
        }
        return search.isIncomplete || search.seen.size() >= MAX_SEARCHED ? null : false;
    }

    private static PathSearch search(Object root, Predicate<Object> target, boolean unwraps) {
        PathSearch search = new PathSearch(target, unwraps);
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
        current = next;
        if (unwraps && PartLayout.hidesTarget(next.object())) {
            unwrap(next.object());
        }
        for (Codec<?, ?> each : PartLayout.of(next.object()).codecs()) {
            follow(each, next.object());
        }
    }

    private void unwrap(Object view) {
        try {
            if (view instanceof TrackedDelegate || PartLayout.of(view).role() == PartLayout.Role.WRAPPER) {
                WrappedObjects.of(view).forEach(each -> reach(each, "wrapped"));
            } else {
                isIncomplete = true;
            }
        } catch (RuntimeException unreadable) {
            isIncomplete = true;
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
            found = new ObjectPath(current == null ? null : current.path(), step);
        } else if (object != null
                && seen.size() < MAX_SEARCHED
                && !PartLayout.of(object).codecs().isEmpty()
                && seen.add(object)) {
            pending.add(new Reached(object, new ObjectPath(current == null ? null : current.path(), step), current));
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
