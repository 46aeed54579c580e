package dev.reknit.runtime.state;

import dev.reknit.runtime.internal.ClassCache;
import dev.reknit.runtime.state.codecs.Libraries;
import dev.reknit.runtime.state.codecs.PartLayout;
import dev.reknit.runtime.state.codecs.TypeRules;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Searches for objects that belong to the state now, or have belonged to it during the outermost call. It therefore
 * follows the present references of each object, and the old ones in the undo log. Used once, while the log is paused.
 */
final class StateSearch {
    private static final Set<String> PACKAGES_OF_ENTRIES =
            Set.of(UndoLog.class.getPackageName() + ".collections", UndoLog.class.getPackageName() + ".keys");

    /** The fields that are rolled back but not saved, which the codecs of parts leave out. */
    private static final ClassValue<List<Field>> TRANSIENT_FIELDS = new ClassCache<>() {
        @Override
        protected List<Field> computeValue(Class<?> type) {
            return Stream.<Class<?>>iterate(
                            type, each -> !each.isArray() && !TypeRules.isJdk(each), Class::getSuperclass)
                    .filter(each -> TypeRules.find(type) == null && !TrackedCollection.class.isAssignableFrom(type))
                    .flatMap(each -> Libraries.referenceFields(each).stream())
                    .filter(each -> Libraries.role(each, type).isOnlyRolledBack())
                    .toList();
        }
    };

    /** By changed object, the values of its entries and copies. */
    private final Map<Object, List<@Nullable Object>> oldValues = new IdentityHashMap<>();

    private final Set<Object> seen = Collections.newSetFromMap(new IdentityHashMap<>());
    private final Deque<Object> pending = new ArrayDeque<>();

    /** The objects that have not been found so far. */
    private final Set<Object> sought;

    StateSearch(Set<Object> sought) {
        this.sought = sought;
    }

    /** Returns the list to which the caller adds the old values of an object. */
    List<@Nullable Object> oldValuesOf(Object changed) {
        return oldValues.computeIfAbsent(changed, _ -> new ArrayList<>());
    }

    /**
     * Removes the sought objects that the roots lead to. Ends as soon as it has found all of them.
     *
     * @throws IllegalStateException if an object cannot be read
     */
    void removeReachable(Set<? extends @Nullable Object> roots) {
        roots.forEach(this::add);
        for (Object next = pending.poll(); next != null && !sought.isEmpty(); next = pending.poll()) {
            oldValues.getOrDefault(next, List.of()).forEach(this::add);
            for (Field each : TRANSIENT_FIELDS.get(next.getClass())) {
                add(Libraries.valueOf(each, next));
            }
            if (isOfEntry(next)) {
                addFields(next);
            } else if (!CarriedObjects.forEachReferenced(next, this::add)) {
                throw new IllegalStateException(
                        "cannot read a " + next.getClass().getName());
            }
        }
    }

    private void add(@Nullable Object object) {
        if (object == null || object instanceof String) {
            return;
        }
        sought.remove(object);
        if ((object instanceof Marked || !PartLayout.of(object).codecs().isEmpty() || isOfEntry(object))
                && seen.add(object)) {
            pending.add(object);
        }
    }

    /** Returns whether an object is internal to a tracked collection, and may hold the old values of an entry. */
    private static boolean isOfEntry(Object object) {
        return !(object instanceof Marked)
                && !object.getClass().isArray()
                && PACKAGES_OF_ENTRIES.contains(object.getClass().getPackageName());
    }

    private void addFields(Object object) {
        for (Class<?> each = object.getClass(); each != null; each = each.getSuperclass()) {
            for (Field field : each.getDeclaredFields()) {
                if (!Modifier.isStatic(field.getModifiers()) && field.trySetAccessible()) {
                    add(Libraries.valueOf(field, object));
                }
            }
        }
    }
}
