package dev.reknit.runtime.encoding.types;

import dev.reknit.runtime.OpenPackages;
import dev.reknit.runtime.encoding.types.ConstructorValues.Name;
import dev.reknit.runtime.internal.ClassFields;
import dev.reknit.runtime.state.collections.ViewAccess;
import java.io.Serializable;
import java.lang.invoke.SerializedLambda;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Finds the static final field that holds a comparator, so that the comparator can be saved by the name of that field.
 * The search covers the classes that contain its lambdas, then the classes of the state, each with its nest. A field
 * matches only if it holds the very object. Thread-safe.
 *
 * @hidden Internal; not part of the API.
 */
public final class ComparatorConstants {
    /** The {@link Name#index} of a comparator that the named field holds itself. */
    private static final int CONSTANT = -1;

    /** The {@link Name#index} of a comparator whose reverse the named field holds. */
    private static final int REVERSED = -2;

    private static final Class<?> REVERSING =
            Collections.reverseOrder(String.CASE_INSENSITIVE_ORDER).getClass();

    /** The accessible static final fields of a class that are declared as comparators. */
    private static final ClassValue<List<Field>> FIELDS = new ClassValue<>() {
        @Override
        protected List<Field> computeValue(Class<?> type) {
            List<Field> fields = new ArrayList<>();
            try {
                for (Field each : ClassFields.declaredBy(type)) {
                    if (Modifier.isStatic(each.getModifiers())
                            && Modifier.isFinal(each.getModifiers())
                            && Comparator.class.isAssignableFrom(each.getType())) {
                        OpenPackages.share(type);
                        if (each.trySetAccessible()) {
                            fields.add(each);
                        }
                    }
                }
            } catch (LinkageError missing) {
                // The type of a field belongs to an optional dependency that is missing.
            }
            return fields;
        }
    };

    private ComparatorConstants() {}

    /** Returns whether a name is that of a constant, rather than that of a value which a constructor sets. */
    public static boolean isConstant(Name name) {
        return name.index() < 0;
    }

    /** Returns whether a comparator is the JDK's wrapper that reverses another. */
    public static boolean isReversing(Object order) {
        return order.getClass() == REVERSING;
    }

    /** Returns whether the constant that names a comparator holds its reverse. */
    static boolean isReversedByConstant(Object order) {
        Name name = find(order, /* types= */ null);
        return name != null && name.index() == REVERSED;
    }

    /**
     * Returns the name of a comparator; null if no constant holds it or its reverse. {@code types} has the classes of
     * the state, and is null to search only those that define the comparator.
     */
    public static @Nullable Name find(Object comparator, @Nullable StateTypes types) {
        Set<Class<?>> candidates = new LinkedHashSet<>();
        addDefiningClasses(comparator, candidates);
        for (Class<?> each : types == null ? List.<Class<?>>of() : types.classes()) {
            addNest(each, candidates);
        }
        for (Class<?> owner : candidates) {
            for (Field field : FIELDS.get(owner)) {
                for (int index : new int[] {CONSTANT, REVERSED}) {
                    if (value(field, index) == comparator) {
                        return new Name(owner.getName(), field.getName(), index);
                    }
                }
            }
        }
        return null;
    }

    /**
     * Adds the classes whose code has created a comparator, or the lambdas that the JDK has composed it of. It descends
     * into captured arguments, into arrays by one level, and into the fields of the JDK's comparators.
     */
    private static void addDefiningClasses(@Nullable Object part, Set<Class<?>> candidates) {
        if (part instanceof SerializedLambda lambda) {
            for (int i = 0; i < lambda.getCapturedArgCount(); i++) {
                addDefiningClasses(lambda.getCapturedArg(i), candidates);
            }
        } else if (part instanceof Object[] captured) {
            for (Object each : captured) {
                if (!(each instanceof Object[])) {
                    addDefiningClasses(each, candidates);
                }
            }
        } else if (part != null && !StateTypes.isPlatform(part.getClass())) {
            // A class from outside the JDK, such as that of a lambda or a comparator, ends the descent.
            Class<?> outer = part.getClass().getEnclosingClass();
            addNest(outer == null ? part.getClass() : outer, candidates);
        } else if (part instanceof Comparator && part instanceof Serializable) {
            // Serialization reveals the fields of a JDK comparator, which reflection cannot access.
            ViewAccess.by(part).forEach(each -> addDefiningClasses(each, candidates));
        }
    }

    private static void addNest(Class<?> member, Set<Class<?>> candidates) {
        if (!candidates.contains(member)) {
            Collections.addAll(candidates, member.getNestMembers());
        }
    }

    /** Returns the comparator with a name; null if its field no longer exists. */
    public static @Nullable Object resolve(Name name, StateTypes types) {
        try {
            for (Field each : FIELDS.get(types.load(name.owner(), Object.class))) {
                if (each.getName().equals(name.field())
                        || EnumSerializer.formerNames(each).contains(name.field())) {
                    Comparator<?> order = (Comparator<?>) value(each, CONSTANT);
                    return order == null || name.index() == CONSTANT ? order : order.reversed();
                }
            }
            return null;
        } catch (ClassNotFoundException gone) {
            return null;
        }
    }

    /** Returns the comparator in a field, or for {@link #REVERSED} the one that it reverses; null if there is none. */
    private static @Nullable Object value(Field field, int index) {
        try {
            Comparator<?> order = (Comparator<?>) field.get(null);
            if (order == null || index == CONSTANT) {
                return order;
            }
            return isReversing(order) ? order.reversed() : null;
        } catch (IllegalAccessException impossible) {
            throw new AssertionError(impossible);
        }
    }
}
