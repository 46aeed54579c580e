package dev.reknit.runtime.encoding.types;

import java.lang.reflect.GenericArrayType;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.lang.reflect.TypeVariable;
import java.lang.reflect.WildcardType;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A declared type in which type variables are replaced by their actual types.
 *
 * @param arguments the type arguments; for an array, its element type
 * @hidden Internal; not part of the API.
 */
public record ResolvedType(Class<?> raw, List<ResolvedType> arguments) {
    private static final ResolvedType ANY = new ResolvedType(Object.class, List.of());

    /** Resolves a type. Unbound variables resolve to {@code Object}. */
    public static ResolvedType of(Type type, Map<Type, ResolvedType> bound) {
        if (type instanceof Class<?> raw) {
            return new ResolvedType(raw, List.of());
        } else if (type instanceof ParameterizedType generic) {
            return new ResolvedType(
                    (Class<?>) generic.getRawType(),
                    Arrays.stream(generic.getActualTypeArguments())
                            .map(each -> of(each, bound))
                            .toList());
        } else if (type instanceof GenericArrayType array) {
            return new ResolvedType(Object[].class, List.of(of(array.getGenericComponentType(), bound)));
        } else if (type instanceof WildcardType wildcard) {
            return of(wildcard.getUpperBounds()[0], bound);
        }
        return bound.getOrDefault(type, ANY);
    }

    /** Returns the type's name, such as {@code java.util.List<java.lang.Long>}. */
    public String text() {
        return arguments.isEmpty()
                ? raw.getName()
                : arguments.stream().map(ResolvedType::text).collect(Collectors.joining(",", raw.getName() + '<', ">"));
    }

    /**
     * Returns the type arguments that this type passes to a generic JDK container, such as the key and value types of
     * {@code Map}. The list is empty if this type has no arguments, is no subtype of the container, or extends it raw.
     */
    public List<ResolvedType> argumentsAs(Class<?> container) {
        return arguments.isEmpty() ? arguments : passedTo(container);
    }

    private List<ResolvedType> passedTo(Class<?> container) {
        if (!container.isAssignableFrom(raw)) {
            return List.of();
        }
        if (raw.getClassLoader() == null) {
            return arguments; // The JDK's generic containers pass their parameters on unchanged.
        }
        Map<Type, ResolvedType> bound = new HashMap<>();
        bindParameters(bound);
        try {
            return Stream.concat(Stream.ofNullable(raw.getGenericSuperclass()), Stream.of(raw.getGenericInterfaces()))
                    .map(each -> of(each, bound).passedTo(container))
                    .filter(each -> !each.isEmpty())
                    .findFirst()
                    .orElse(List.of());
        } catch (TypeNotPresentException missing) {
            return List.of();
        }
    }

    /**
     * Returns the bindings of the type variables of a subtype and its superclasses, for an object declared with this
     * type.
     */
    public Map<Type, ResolvedType> variablesOf(Class<?> subtype) {
        Map<Type, ResolvedType> bound = new HashMap<>();
        try {
            bindDown(subtype, bound);
            for (Class<?> each = subtype; each != null; each = each.getSuperclass()) {
                if (each.getGenericSuperclass() instanceof ParameterizedType above) {
                    of(above, bound).bindParameters(bound);
                }
            }
        } catch (TypeNotPresentException missing) {
            // A class can be used even if classes that appear only in the type arguments of its supertypes are missing.
            return Map.of();
        }
        return bound;
    }

    private void bindParameters(Map<Type, ResolvedType> bound) {
        TypeVariable<?>[] variables = raw.getTypeParameters();
        for (int i = 0; i < variables.length && i < arguments.size(); i++) {
            bound.put(variables[i], arguments.get(i));
        }
    }

    /**
     * Binds the type variables of each class from this type down to the subtype, by following the variables that each
     * class passes to its supertypes.
     */
    private void bindDown(Class<?> subtype, Map<Type, ResolvedType> bound) {
        if (subtype == raw) {
            bindParameters(bound);
            return;
        }
        List<Type> supertypes = new ArrayList<>(Arrays.asList(subtype.getGenericInterfaces()));
        supertypes.add(subtype.getGenericSuperclass());
        for (Type each : supertypes) {
            if (each instanceof ParameterizedType generic
                    && generic.getRawType() instanceof Class<?> above
                    && raw.isAssignableFrom(above)) {
                bindDown(above, bound);
                Type[] passed = generic.getActualTypeArguments();
                for (int i = 0; i < passed.length; i++) {
                    bound.put(passed[i], of(above.getTypeParameters()[i], bound));
                }
                return;
            }
        }
    }

    // Implemented by hand, since the generated methods take 20 ms to link.
    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof ResolvedType that && raw == that.raw && arguments.equals(that.arguments);
    }

    @Override
    public int hashCode() {
        return 31 * raw.hashCode() + arguments.hashCode();
    }
}
