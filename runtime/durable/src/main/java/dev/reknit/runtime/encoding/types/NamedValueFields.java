package dev.reknit.runtime.encoding.types;

import dev.reknit.runtime.encoding.types.ConstructorValues.Name;
import dev.reknit.runtime.encoding.types.ConstructorValues.Origin;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;

/**
 * Remembers the fields in which constructors have put comparators or clocks, and searches those fields of an object.
 * Thread-safe.
 *
 * <p>Such a value is often a lambda, which has no data to save. So it is saved as a {@link Name}: the class and field
 * that hold it, and its <i>index</i> among the comparators and clocks within that field. Recovery takes the value with
 * that name from a new run of the constructor. Woven constructors report their assignments to {@link
 * ConstructorValues}, which calls {@link #add}.
 *
 * <p>Each of the other methods visits the reported fields of each woven <i>level</i>, a class in the object's
 * hierarchy:
 *
 * <ul>
 *   <li>{@link #values}, before a load: finds the values that the stored names stand for.
 *   <li>{@link #tokens}, before a recovery: notes which comparators the durable object's own constructor has set. It
 *       skips the final fields whose initializer recovery can run without a constructor.
 *   <li>{@link #noteRecovered}, after a load: notes which field each loaded collection is in. That decides whether the
 *       comparator of a sorted collection is saved with the name of the field, or with that of a constant.
 *   <li>{@link #noteBeforeSave}: does the same for the collections that calls have assigned. It skips all final fields.
 * </ul>
 */
final class NamedValueFields {
    private static final ClassValue<Field[]> DECLARED_FIELDS = new ClassValue<>() {
        @Override
        protected Field[] computeValue(Class<?> type) {
            return Instances.fieldsOf(type).toArray(Field[]::new);
        }
    };

    /** The names of the reported fields of a class. */
    private static final ClassValue<Set<String>> NAMED_FIELDS = new ClassValue<>() {
        @Override
        protected Set<String> computeValue(Class<?> type) {
            return ConcurrentHashMap.newKeySet();
        }
    };

    private NamedValueFields() {}

    /** Notes that a constructor has reported an assignment to a field. */
    static void add(Class<?> owner, String field) {
        NAMED_FIELDS.get(owner).add(field);
    }

    // ---- the values that the constructor of a durable object has set

    /**
     * Returns the comparators and clocks in the fields of a durable object, each under all its names.
     *
     * @param origins returns the names that a value got when it was assigned, one for each field that has received it
     */
    static Map<Name, Object> values(Object root, StateTypes types, Function<Object, List<Origin>> origins) {
        Map<Name, Object> values = new HashMap<>();
        for (Class<?> level : FieldsSerializer.levels(root.getClass())) {
            if (!isWoven(level) || NAMED_FIELDS.get(level).isEmpty()) {
                continue;
            }
            for (Field field : Instances.fieldsOf(level)) {
                if (NAMED_FIELDS.get(level).contains(field.getName())) {
                    addValues(field, NamedValueLookup.indexed(Instances.get(field, root), types), origins, values);
                }
            }
        }
        return values;
    }

    /** Adds the values within one field, which {@code indexed} has by their current indexes. */
    private static void addValues(
            Field field, Map<Integer, Object> indexed, Function<Object, List<Origin>> origins, Map<Name, Object> to) {
        // The index at the time of the assignment comes first, since the constructor may have added more.
        for (Object value : indexed.values()) {
            for (Origin each : origins.apply(value)) {
                putIfOfField(each.name(), value, field, to);
            }
        }
        String owner = field.getDeclaringClass().getName();
        indexed.forEach((index, value) -> putIfOfField(new Name(owner, field.getName(), index), value, field, to));
    }

    /**
     * Enters a value under a name and the {@code @FormerNames} of its field, provided that the name is of that field.
     */
    private static void putIfOfField(Name name, Object value, Field field, Map<Name, Object> values) {
        if (name.field().equals(field.getName())
                && name.owner().equals(field.getDeclaringClass().getName())) {
            values.putIfAbsent(name, value);
            EnumSerializer.formerNames(field)
                    .forEach(former -> values.putIfAbsent(new Name(name.owner(), former, name.index()), value));
        }
    }

    /**
     * Returns a <i>token</i> for each comparator that recovery can take only from the constructed durable object. A
     * token stands for the identity of a comparator, without keeping it alive.
     */
    static Map<Name, Object> tokens(Object root) {
        Map<Name, Object> tokens = new HashMap<>();
        for (Class<?> level = root.getClass(); isWoven(level); level = level.getSuperclass()) {
            Set<String> named = NAMED_FIELDS.get(level);
            if (named.isEmpty()) {
                continue;
            }
            for (Field field : DECLARED_FIELDS.get(level)) {
                if (named.contains(field.getName()) && !FieldInitializers.hasFinal(level, field.getName())) {
                    WholeComparators.addTokens(Instances.get(field, root), level.getName(), field.getName(), tokens);
                }
            }
        }
        return Map.copyOf(tokens);
    }

    // ---- the collections that have replaced those of a constructor

    /**
     * Reports to {@link WholeComparators} the collections that recovery has put into the fields of an object.
     *
     * @param searches initially empty, and shared by all calls of one recovery, so that an object with many holders is
     *     searched only once for each field
     */
    static void noteRecovered(Object holder, Map<Name, StateWriter> searches) {
        for (Class<?> level = holder.getClass(); isWoven(level); level = level.getSuperclass()) {
            Set<String> named = NAMED_FIELDS.get(level);
            if (named.isEmpty()) {
                continue;
            }
            for (Field field : DECLARED_FIELDS.get(level)) {
                if (named.contains(field.getName())) {
                    WholeComparators.reassigned(
                            Instances.get(field, holder), level.getName(), field.getName(), searches);
                }
            }
        }
    }

    /**
     * Reports to {@link WholeComparators} the collections that calls have assigned to the fields of an object that is
     * about to be written. Final fields are skipped, since no call can have replaced their collections.
     */
    static void noteBeforeSave(Object holder) {
        for (Class<?> level = holder.getClass(); isWoven(level); level = level.getSuperclass()) {
            Set<String> named = NAMED_FIELDS.get(level);
            if (named.isEmpty()) {
                continue;
            }
            for (Field field : DECLARED_FIELDS.get(level)) {
                if (Modifier.isFinal(field.getModifiers()) || !named.contains(field.getName())) {
                    continue;
                }
                Object value = Instances.get(field, holder);
                if (WholeComparators.isUnassignedCollection(value)) { // No field is noted for the collection yet.
                    WholeComparators.reassigned(
                            value, level.getName(), field.getName(), /* searches= */ new HashMap<>());
                }
            }
        }
    }

    private static boolean isWoven(Class<?> level) {
        return Saveable.class.isAssignableFrom(level);
    }
}
