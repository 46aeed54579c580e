package dev.reknit.runtime.state;

import dev.reknit.runtime.state.changes.PartOwners;
import dev.reknit.runtime.state.codecs.Libraries;
import dev.reknit.runtime.state.codecs.TypeRules;
import dev.reknit.runtime.state.touches.Wrappers;
import dev.reknit.runtime.state.wrappers.WrappedObjects;
import java.io.Serializable;
import java.lang.reflect.Field;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap.KeySetView;
import org.jspecify.annotations.Nullable;

/**
 * Reports to the {@link ReadLog} the parts that an atomic call has received without their owners, and can use without
 * passing a barrier. These are:
 *
 * <ul>
 *   <li>a library's collection, which the call may read through an interface of the JDK or through a view;
 *   <li>the key set of a concurrent map, whose class belongs to the JDK, and iterates without calling the map;
 *   <li>any unwoven part that the call copies for a rollback. Its owner must be locked before that copy is made.
 * </ul>
 *
 * @hidden Internal; not part of the API.
 */
public final class HeldParts {
    private HeldParts() {}

    /** Searches an argument of an atomic call for collections. Other parts are reported when the call uses them. */
    static void inArgument(@Nullable Object argument, UndoLog log) {
        ReadLog reads = readsIfNeeded(log);
        if (reads != null
                && argument != null
                && Wrappers.mayHoldUntracked(argument)
                && !CopyRules.isRecordOfValues(argument)) {
            search(argument, reads, log);
        }
    }

    /** Called before a scope copies an object. */
    public static void beforeCopy(Object object, UndoLog log) {
        ReadLog reads = readsIfNeeded(log);
        if (reads == null) {
            return;
        }
        List<StateParts> owners = PartOwners.unlocked(object);
        Object root = owners.isEmpty() ? null : owners.get(0).root();
        if (root != null) {
            reads.use(object, root);
        } else if ((object instanceof KeySetView || isJdkView(object)) && PartOwners.newest(object) == null) {
            search(object, reads, log); // The copy reaches the source of any other view by itself.
        }
    }

    private static @Nullable ReadLog readsIfNeeded(UndoLog log) {
        return ScopeSlot.hasKeySetViews || PartOwners.isUsed() ? ReadLog.of(log) : null;
    }

    private static void search(Object start, ReadLog reads, UndoLog log) {
        List<Object> found = new ArrayList<>(0);
        UndoLog paused = UndoLog.pause();
        try {
            Wrappers wrappers = new Wrappers();
            wrappers.offer(start, each -> examine(each, wrappers, found));
        } finally {
            UndoLog.resume(paused);
        }
        for (Object each : found) {
            if (each instanceof Marked map) {
                reads.read(map);
            } else {
                log.touches().touchUnlocked(each, /* unwraps= */ false);
            }
        }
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
            sourcesOf(object).forEach(wrappers::add);
        } else if (Libraries.hasLibraryState(object.getClass())) {
            for (Field each : Wrappers.FIELDS.get(object.getClass())) {
                wrappers.add(Libraries.valueOf(each, object));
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
