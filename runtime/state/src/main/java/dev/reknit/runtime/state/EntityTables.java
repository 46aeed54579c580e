package dev.reknit.runtime.state;

import dev.reknit.runtime.state.codecs.FollowedFields;
import dev.reknit.runtime.state.codecs.PartLayout;
import dev.reknit.runtime.state.codecs.PartLayout.Role;
import java.lang.reflect.Field;
import java.lang.reflect.ParameterizedType;
import java.util.Collection;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The copies of the sets and maps in the fields of the entities that one outermost call may add to a shared store. A
 * failed commit restores the fields of new entities, on which the hash codes and order of keys may depend. So it must
 * restore these <i>tables</i> too, even one that seemed unchanged at the commit.
 *
 * <p>Each table is copied once, however many nested calls use its entity. A table whose keys are declared as values
 * needs no copy. Belongs to one thread.
 */
final class EntityTables {
    private static final ClassValue<Field[]> FIELDS = new ClassValue<>() {
        @Override
        protected Field[] computeValue(Class<?> type) {
            return Wrappers.FIELDS.get(type).stream()
                    .filter(each -> FollowedFields.isStateOf(type, each) && mayHaveMutableKeys(each))
                    .toArray(Field[]::new);
        }
    };

    /** Has null for a wrapper that was searched. */
    private final Map<Object, @Nullable Touch> copies = new IdentityHashMap<>(4);

    /** Returns whether an entity has a field that may hold a table which needs a copy. */
    static boolean mayBeIn(Object entity) {
        return FIELDS.get(entity.getClass()).length > 0;
    }

    private static boolean mayHaveMutableKeys(Field field) {
        Class<?> type = field.getType();
        if (type != Collection.class && !Set.class.isAssignableFrom(type) && !Map.class.isAssignableFrom(type)) {
            return false;
        }
        try {
            return !(field.getGenericType() instanceof ParameterizedType declared
                    && declared.getActualTypeArguments()[0] instanceof Class<?> key
                    && FollowedFields.isValue(key));
        } catch (TypeNotPresentException | LinkageError missing) {
            return true;
        }
    }

    /**
     * Copies the untracked tables of an entity, except those that have a copy or are parts already.
     *
     * @param states the locked durable objects, at least one
     */
    void copyFrom(Object entity, List<StateParts> states) {
        try {
            for (Field field : FIELDS.get(entity.getClass())) {
                copy(field.get(entity), states);
            }
        } catch (IllegalAccessException impossible) {
            throw new AssertionError(impossible);
        }
    }

    /** A wrapper, such as a synchronized set, is not copied itself: the table behind it may be tracked, or a part. */
    private void copy(@Nullable Object table, List<StateParts> states) {
        if (!(table instanceof Set || table instanceof Map)
                || copies.containsKey(table)
                || StateParts.isKnown(states, table)) {
            return;
        }
        PartLayout layout = PartLayout.of(table);
        if (layout.role() == Role.MUTABLE) {
            copies.put(table, new Touch(table, layout, /* certain= */ false, /* position= */ 0, /* claim= */ 0));
        } else if (layout.role() == Role.WRAPPER) {
            copies.put(table, null);
            wrappedBy(table, states.get(0)).forEach(each -> copy(each, states));
        }
    }

    private static List<Object> wrappedBy(Object wrapper, StateParts state) {
        try {
            return state.wrappedBy(wrapper);
        } catch (RuntimeException unreadable) {
            // The wrapper cannot be saved either, but a call that does not store the entity must not fail.
            return List.of();
        }
    }

    /** Returns the copies of the tables that have become parts. A rollback restores them after all log entries. */
    List<Touch> ofParts(Predicate<Object> isPart) {
        return copies.values().stream()
                .filter(Objects::nonNull)
                .filter(each -> isPart.test(each.object))
                .toList();
    }
}
