package dev.reknit.runtime.state;

import dev.reknit.runtime.state.codecs.Libraries;
import dev.reknit.runtime.state.codecs.TypeRules;
import dev.reknit.runtime.state.wrappers.WrappedObjects;
import java.io.Serializable;
import java.lang.reflect.Field;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap.KeySetView;

/**
 * Finds the collections of durable objects that an atomic call can use without passing a barrier. These are:
 *
 * <ul>
 *   <li>a library's collection, which the call may read through an interface of the JDK or through a view;
 *   <li>a concurrent map behind its key set, whose class belongs to the JDK, and iterates without calling the map.
 * </ul>
 *
 * @hidden Internal; not part of the API.
 */
public final class HeldCollections {
    private HeldCollections() {}

    /** Returns the collections that an object is, or wraps. */
    public static List<Object> in(Object start) {
        List<Object> found = new ArrayList<>(0);
        UndoLog paused = UndoLog.pause();
        try {
            Wrappers wrappers = new Wrappers();
            wrappers.offer(start, each -> examine(each, wrappers, found));
        } finally {
            UndoLog.resume(paused);
        }
        return found;
    }

    /** Returns whether an object is a view of the JDK, whose copy does not lead to its source. */
    public static boolean hidesSource(Object object) {
        return object instanceof KeySetView || isJdkView(object);
    }

    /** Adds a part to the list, or has the search continue behind a view. Returns false if the object is neither. */
    private static boolean examine(Object object, Wrappers wrappers, List<Object> found) {
        if (!isCollection(object)) {
            return false;
        }
        if (object instanceof KeySetView<?, ?> keys && keys.getMap() instanceof Marked map) {
            found.add(map);
        } else if (PartOwners.newest(object) != null) {
            found.add(object);
        } else if (isJdkView(object)) {
            sourcesOf(object).forEach(wrappers);
        } else if (Libraries.hasLibraryState(object.getClass())) {
            for (Field each : Wrappers.FIELDS.get(object.getClass())) {
                wrappers.accept(Libraries.valueOf(each, object));
            }
        } else {
            return !TypeRules.isJdk(object.getClass()); // The views of tracked collections have barriers.
        }
        return true;
    }

    private static boolean isCollection(Object object) {
        return object instanceof Iterable || object instanceof Map;
    }

    private static boolean isJdkView(Object object) {
        return (object instanceof Collection || object instanceof Map)
                && object instanceof Serializable
                && object.getClass().getName().startsWith("java.util.Collections$");
    }

    private static List<Object> sourcesOf(Object view) {
        try {
            return WrappedObjects.of(view);
        } catch (RuntimeException unreadable) {
            return List.of(); // The source has a serialized form that fails, so it is not saved as a part.
        }
    }
}
