package dev.reknit.runtime.state.touches;

import dev.reknit.runtime.state.codecs.FollowedFields;
import dev.reknit.runtime.state.codecs.PartLayout;
import java.lang.reflect.Field;
import java.lang.reflect.ParameterizedType;
import java.util.Collection;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;

/**
 * The copies of the sets and maps in the fields of the entities that one outermost call may add to a shared store. A
 * failed commit restores the fields of new entities, on which the hash codes and order of keys may depend. So it must
 * restore these <i>tables</i> too, even one that seemed unchanged at the commit.
 *
 * <p>Each table is copied once, however many nested calls use its entity. A table whose keys are declared as values
 * needs no copy. Belongs to one thread.
 */
public final class EntityTables {
    private static final ClassValue<Field[]> FIELDS = new ClassValue<>() {
        @Override
        protected Field[] computeValue(Class<?> type) {
            return Wrappers.FIELDS.get(type).stream()
                    .filter(each -> FollowedFields.isStateOf(type, each) && mayHaveMutableKeys(each))
                    .toArray(Field[]::new);
        }
    };

    private final Map<Object, Touch> copies = new IdentityHashMap<>(4);

    /** Returns whether an entity has a field that may hold a table which needs a copy. */
    public static boolean mayBeIn(Object entity) {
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

    /** Copies the untracked tables of an entity, except those that have a copy or are parts already. */
    public void copyFrom(Object entity, Predicate<Object> isPart) {
        try {
            for (Field field : FIELDS.get(entity.getClass())) {
                Object table = field.get(entity);
                if ((table instanceof Set || table instanceof Map)
                        && PartLayout.of(table).role() == PartLayout.Role.MUTABLE
                        && !copies.containsKey(table)
                        && !isPart.test(table)) {
                    copies.put(
                            table,
                            new Touch(
                                    table,
                                    PartLayout.of(table),
                                    /* certain= */ false,
                                    /* position= */ 0,
                                    /* claim= */ 0));
                }
            }
        } catch (IllegalAccessException impossible) {
            throw new AssertionError(impossible);
        }
    }

    /** Returns the copies of the tables that have become parts. A rollback restores them after all log entries. */
    public List<Touch> ofParts(Predicate<Object> isPart) {
        return copies.values().stream().filter(each -> isPart.test(each.object)).toList();
    }
}
