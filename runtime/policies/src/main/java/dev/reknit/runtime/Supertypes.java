package dev.reknit.runtime;

import java.lang.reflect.Array;
import java.lang.reflect.GenericArrayType;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.lang.reflect.TypeVariable;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Collections;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Finds the interfaces of a class and the methods that a method implements, with type variables resolved. */
final class Supertypes {
    /** The type arguments of all supertypes. */
    private final Map<TypeVariable<?>, Type> bound = new HashMap<>();

    private Supertypes(Class<?> subclass) {
        bind(subclass);
    }

    /** Returns all interfaces of a class and its superclasses, nearest first. */
    static Set<Class<?>> interfaces(Class<?> type) {
        Set<Class<?>> found = new LinkedHashSet<>();
        for (Class<?> each = type; each != null; each = each.getSuperclass()) {
            Deque<Class<?>> pending = new ArrayDeque<>();
            Collections.addAll(pending, each.getInterfaces());
            for (Class<?> next = pending.poll(); next != null; next = pending.poll()) {
                if (found.add(next)) {
                    Collections.addAll(pending, next.getInterfaces());
                }
            }
        }
        return found;
    }

    /**
     * Returns the method of a supertype that a method implements: an abstract method of a class, or any method of an
     * interface.
     */
    static Optional<Method> implemented(Method method, Class<?> supertype) {
        for (Method each : supertype.getDeclaredMethods()) {
            int modifiers = each.getModifiers();
            boolean contract = supertype.isInterface()
                    ? (modifiers & (Modifier.PRIVATE | Modifier.STATIC)) == 0
                    : Modifier.isAbstract(modifiers);
            if (contract
                    && !each.isSynthetic()
                    && each.getName().equals(method.getName())
                    && Arrays.equals(parameters(each, method.getDeclaringClass()), method.getParameterTypes())) {
                return Optional.of(each);
            }
        }
        return Optional.empty();
    }

    /** Returns the parameter types of a method as a member of a subclass, with that class's type arguments. */
    static Class<?>[] parameters(Method method, Class<?> subclass) {
        Class<?>[] erased = method.getParameterTypes();
        if (method.getDeclaringClass() == subclass || method.getDeclaringClass().getTypeParameters().length == 0) {
            return erased;
        }
        Supertypes types = new Supertypes(subclass);
        Type[] declared = method.getGenericParameterTypes();
        for (int i = 0; i < erased.length && declared.length == erased.length; i++) {
            erased[i] = types.erased(declared[i], erased[i]);
        }
        return erased;
    }

    /** Returns the result type of a method as a member of a subclass, with that class's type arguments. */
    static Class<?> result(Method method, Class<?> subclass) {
        return new Supertypes(subclass).erased(method.getGenericReturnType(), method.getReturnType());
    }

    private void bind(@Nullable Class<?> type) {
        if (type == null) {
            return;
        }
        bind(type.getGenericSuperclass());
        for (Type each : type.getGenericInterfaces()) {
            bind(each);
        }
    }

    private void bind(@Nullable Type use) {
        if (use instanceof ParameterizedType generic) {
            Class<?> type = (Class<?>) generic.getRawType();
            Type[] arguments = generic.getActualTypeArguments();
            for (int i = 0; i < arguments.length; i++) {
                bound.putIfAbsent(type.getTypeParameters()[i], arguments[i]);
            }
            bind(type);
        } else if (use instanceof Class<?> type) {
            bind(type);
        }
    }

    private Class<?> erased(Type type, Class<?> otherwise) {
        Class<?> erased = erased(type, bound.size());
        return erased == null ? otherwise : erased;
    }

    /**
     * Returns the erasure of a type. {@code steps} limits how many type variables are followed, since they may form a
     * cycle.
     */
    private @Nullable Class<?> erased(Type type, int steps) {
        if (type instanceof Class<?> plain) {
            return plain;
        }
        if (type instanceof ParameterizedType generic) {
            return (Class<?>) generic.getRawType();
        }
        if (type instanceof GenericArrayType array) {
            Class<?> element = erased(array.getGenericComponentType(), steps);
            return element == null ? null : Array.newInstance(element, 0).getClass();
        }
        if (type instanceof TypeVariable<?> variable) {
            Type standsFor = steps == 0 ? null : bound.get(variable);
            return erased(standsFor == null ? variable.getBounds()[0] : standsFor, Math.max(0, steps - 1));
        }
        return null;
    }
}
