package dev.reknit.microprofile;

import java.lang.invoke.MethodType;
import java.lang.reflect.GenericArrayType;
import java.lang.reflect.Method;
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

/** Compares generic types, with the type variables of supertypes replaced by the arguments that subtypes give. */
final class Generics {
    /**
     * The type arguments by variable. They are resolved when they are added, so that no variable is ever replaced
     * twice.
     */
    private final Map<Type, Resolved> variables = new HashMap<>();

    /** Each class precedes its superclass, and all classes precede the interfaces. */
    private final List<Class<?>> hierarchy = new ArrayList<>();

    /**
     * A type after substitution.
     *
     * @param open whether it is a wildcard or an unbound variable, of which {@code raw} is the upper bound
     */
    private record Resolved(String name, Class<?> raw, List<Resolved> arguments, boolean open) {}

    Generics(Class<?>... subtypes) {
        Stream.of(subtypes).map(this::resolve).forEach(this::bind);
    }

    private void bind(Resolved type) {
        hierarchy.add(type.raw);
        for (int i = 0; i < type.arguments.size(); i++) {
            variables.put(type.raw.getTypeParameters()[i], type.arguments.get(i));
        }
        Stream.concat(Stream.ofNullable(type.raw.getGenericSuperclass()), Stream.of(type.raw.getGenericInterfaces()))
                .forEach(each -> bind(resolve(each)));
    }

    /**
     * Returns the method that a bridge calls: the nearest implementation of the method whose erased signature equals
     * that of the bridge.
     */
    static Method bridged(Method bridge) {
        Generics generics = new Generics(bridge.getDeclaringClass());
        List<Method> named = generics.hierarchy.stream()
                .flatMap(each -> Stream.of(each.getDeclaredMethods()))
                .filter(each -> !each.isBridge() && each.getName().equals(bridge.getName()))
                .toList();
        return named.stream()
                .filter(each -> Arrays.equals(each.getParameterTypes(), bridge.getParameterTypes()))
                .flatMap(erased -> named.stream().filter(each -> generics.haveSameParameters(each, erased)))
                .findFirst()
                .orElse(bridge);
    }

    static Class<?> boxed(Class<?> type) {
        return MethodType.methodType(type).wrap().returnType();
    }

    boolean haveSameParameters(Method one, Method other) {
        return names(one.getGenericParameterTypes()).equals(names(other.getGenericParameterTypes()));
    }

    /** Returns whether a value can be returned as another type. Raw types and open type arguments pass unchecked. */
    boolean accepts(Type required, Type given) {
        return accepts(resolve(required), resolve(given));
    }

    private static boolean accepts(Resolved required, Resolved given) {
        if (!boxed(required.raw).isAssignableFrom(boxed(given.raw))) {
            return given.open && given.raw.isAssignableFrom(boxed(required.raw));
        }
        Generics supertypes = new Generics();
        supertypes.bind(given);
        for (int i = 0; i < required.arguments.size(); i++) {
            if (!accepts(
                    required.arguments.get(i), supertypes.resolve(required.raw.getTypeParameters()[i]))) {
                return false;
            }
        }
        return true;
    }

    String name(Type type) {
        return resolve(type).name;
    }

    String names(Type[] types) {
        return Stream.of(types).map(this::name).collect(Collectors.joining(", "));
    }

    private Resolved resolve(Type type) {
        if (type instanceof ParameterizedType generic) {
            Type[] arguments = generic.getActualTypeArguments();
            String name = name(generic.getRawType()) + "<" + names(arguments) + ">";
            return new Resolved(
                    name, erase(type), Stream.of(arguments).map(this::resolve).toList(), false);
        }
        if (type instanceof GenericArrayType array) {
            Resolved element = resolve(array.getGenericComponentType());
            return new Resolved(element.name + "[]", element.raw.arrayType(), List.of(), element.open);
        }
        if (type instanceof WildcardType wildcard) {
            Resolved upper = resolve(wildcard.getUpperBounds()[0]);
            Type[] lower = wildcard.getLowerBounds();
            String name = lower.length > 0 ? "? super " + names(lower) : "? extends " + upper.name;
            return new Resolved(name, upper.raw, upper.arguments, true);
        }
        if (type instanceof TypeVariable<?> variable) {
            // Two generic methods may call the same variable by different names.
            String name = variable.getGenericDeclaration() instanceof Method method
                    ? "T" + List.of(method.getTypeParameters()).indexOf(variable) + " extends " + name(erase(type))
                    : variable.getName();
            return variables.getOrDefault(type, new Resolved(name, erase(type), List.of(), true));
        }
        return new Resolved(type.getTypeName(), erase(type), List.of(), false);
    }

    private static Class<?> erase(Type type) {
        if (type instanceof TypeVariable<?> variable) {
            return erase(variable.getBounds()[0]);
        }
        return (Class<?>) (type instanceof ParameterizedType generic ? generic.getRawType() : type);
    }
}
