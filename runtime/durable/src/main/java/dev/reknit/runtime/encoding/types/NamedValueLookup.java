package dev.reknit.runtime.encoding.types;

import dev.reknit.runtime.encoding.types.ConstructorValues.Name;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Finds the comparator or clock that a stored {@link Name} stands for: in a constant, in the constructed durable
 * object, or by running the initializer of the named field. Follows fields that were renamed or moved.
 *
 * <p>A lambda has no data to save, so the store has only its name. For example, the lambda in {@code orders = new
 * TreeSet<>(lambda)} of a class {@code Shop} has the name ({@code Shop}, {@code orders}, 0). The index is a position
 * among the values within that field, and its range says which values were counted:
 *
 * <ul>
 *   <li>From 0, the <i>unsaveable</i> ones: lambdas, and objects of unwoven classes that are not on the allowlist.
 *   <li>From {@link #AMONG_ALL}, the saveable ones too.
 *   <li>From {@link WholeComparators#FIRST}, the outermost comparators and their reverses.
 * </ul>
 *
 * @hidden Internal; not part of the API.
 */
public final class NamedValueLookup {
    /**
     * The first index that counts all comparators and clocks of a field. It is used if one of them has an unwoven
     * class, so that the index does not depend on which classes are woven or allowed.
     */
    public static final int AMONG_ALL = 1 << 16;

    private NamedValueLookup() {}

    /**
     * Returns the value with a name; null if no constructor sets it any more.
     *
     * @param setByRootConstructor the values in the fields of the constructed durable object, by name
     */
    public static @Nullable Object resolve(Name name, StateTypes types, Map<Name, Object> setByRootConstructor) {
        if (ComparatorConstants.isConstant(name)) {
            return ComparatorConstants.resolve(name, types);
        }
        Class<?> owner = types.named(name.owner());
        Object constructed =
                setByRootConstructor.get(owner == null ? name : new Name(owner.getName(), name.field(), name.index()));
        if (constructed != null) {
            return constructed;
        }
        for (Field each : successors(name, owner, types)) {
            Class<?> level = each.getDeclaringClass();
            Object ofSuccessor = setByRootConstructor.get(new Name(level.getName(), each.getName(), name.index()));
            if (ofSuccessor != null) {
                return ofSuccessor;
            }
            if (FieldInitializers.hasFinal(level, each.getName())) {
                Object evaluated = indexed(FieldInitializers.evaluateFinal(level, each.getName()), types)
                        .get(name.index());
                if (evaluated != null) {
                    return evaluated;
                }
            }
        }
        return null;
    }

    /**
     * Returns the current fields that a stored name may mean: those of its class, or else those that have it as a
     * qualified former name, or else the only match in a superclass or subclass.
     */
    private static List<Field> successors(Name name, @Nullable Class<?> owner, StateTypes types) {
        Predicate<Field> isNamed = each -> each.getName().equals(name.field())
                || EnumSerializer.formerNames(each).contains(name.field());
        List<Field> declaredByOwner = owner == null
                ? List.of()
                : Instances.fieldsOf(owner).stream().filter(isNamed).toList();
        if (!declaredByOwner.isEmpty()) {
            return declaredByOwner;
        }
        List<Field> all = types.wovenClasses().stream()
                .flatMap(each -> Instances.fieldsOf(each).stream())
                .toList();
        List<Field> qualified = all.stream()
                .filter(each -> EnumSerializer.formerNames(each).contains(name.owner() + '.' + name.field()))
                .toList();
        List<Field> moved = all.stream()
                .filter(each -> owner != null && isRelated(owner, each.getDeclaringClass()))
                .filter(isNamed)
                .toList();
        return qualified.isEmpty() && moved.size() == 1 ? moved : qualified;
    }

    private static boolean isRelated(Class<?> one, Class<?> other) {
        return one.isAssignableFrom(other) || other.isAssignableFrom(one);
    }

    /** Returns the comparators and clocks in a value, each under every index by which it may have been stored. */
    public static Map<Integer, Object> indexed(@Nullable Object value, StateTypes types) {
        Map<Integer, Object> indexed = WholeComparators.indexed(value);
        List<Object> all = ComparatorSearch.all(value);
        Predicate<Object> isExcluded = each ->
                ComparatorSearch.isUnwoven(each) && types.named(each.getClass().getName()) == null;
        List<Object> unsaveable = ComparatorSearch.find(value, isExcluded).stream()
                .filter(each -> ComparatorSearch.isUnsaveable(each) || isExcluded.test(each))
                .toList();
        // A value that was unsaveable when its index from 0 was written may be saveable now. Suppose that this is
        // possible for both A and B. Index 0 is then ambiguous: it means A, or B if only B was counted. Index 1 can
        // only mean B. So a saveable value gets an index from 0 only if it is the last of all values, and no saveable
        // value precedes an unsaveable one.
        boolean isUnshifted = IntStream.range(0, unsaveable.size()).allMatch(i -> unsaveable.get(i) == all.get(i));
        for (int i = 0; i < all.size(); i++) {
            indexed.put(AMONG_ALL + i, all.get(i));
            if (i < unsaveable.size()) {
                indexed.put(i, unsaveable.get(i));
            } else if (i == all.size() - 1 && isUnshifted && !wrapsAnother(all.get(i))) {
                indexed.put(i, all.get(i));
            }
        }
        return indexed;
    }

    /** Returns whether a comparator has a field for another one, which a stored name may stand for instead. */
    private static boolean wrapsAnother(Object value) {
        return FieldsSerializer.allFields(value.getClass())
                .anyMatch(each ->
                        !Modifier.isStatic(each.getModifiers()) && Comparator.class.isAssignableFrom(each.getType()));
    }
}
