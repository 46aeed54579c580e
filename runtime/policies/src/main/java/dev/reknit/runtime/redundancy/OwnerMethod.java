package dev.reknit.runtime.redundancy;

import dev.reknit.runtime.Invoker;
import dev.reknit.runtime.OpenPackages;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.MethodType;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.Arrays;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * A method of the class with a redundant field that judges instances or results, as named by {@code accept},
 * {@code weight} or {@code agree}.
 *
 * @param parameter the type of its parameters
 */
record OwnerMethod(Invoker invoker, Class<?> parameter, Method method) {
    /**
     * Looks up the method with the given name.
     *
     * @param place the field and its attribute, for messages
     * @param shape the expected declaration of the method, for messages
     * @param parameters the number of parameters, which all have the same type
     * @param result tests whether a return type is acceptable
     * @param ofStatic whether the annotated field is static
     * @return the method, or null if the name is empty
     * @throws IllegalArgumentException if there is no such method, or if it is an instance method and the field is
     *     static
     */
    static @Nullable OwnerMethod find(
            MethodHandles.Lookup lookup,
            String place,
            String name,
            String shape,
            int parameters,
            Predicate<Class<?>> result,
            boolean ofStatic) {
        if (name.isEmpty()) {
            return null;
        }
        for (Class<?> type = lookup.lookupClass(); type != null; type = type.getSuperclass()) {
            for (Method each : type.getDeclaredMethods()) {
                if (each.getName().equals(name)
                        && each.getParameterCount() == parameters
                        && Arrays.stream(each.getParameterTypes()).distinct().count() == 1
                        && result.test(boxed(each.getReturnType()))) {
                    if (ofStatic && !Modifier.isStatic(each.getModifiers())) {
                        throw new IllegalArgumentException(
                                place + ": the annotated field is static, so " + name + " must be static too");
                    }
                    return new OwnerMethod(invoker(lookup, each, place), each.getParameterTypes()[0], each);
                }
            }
        }
        throw new IllegalArgumentException(
                place + ": no " + shape + " in " + lookup.lookupClass().getName() + " or a superclass");
    }

    private static Invoker invoker(MethodHandles.Lookup lookup, Method method, String place) {
        try {
            return Invoker.of(lookup, method);
        } catch (IllegalAccessException denied) {
            throw new IllegalArgumentException(
                    place + ": " + method + " cannot be called; " + OpenPackages.cure(method.getDeclaringClass()),
                    denied);
        }
    }

    static Class<?> boxed(Class<?> type) {
        return MethodType.methodType(type).wrap().returnType();
    }

    /** Returns whether the method's parameter type accepts these values. */
    boolean takes(@Nullable Object... values) {
        Class<?> type = boxed(parameter);
        for (Object each : values) {
            if (each == null ? parameter.isPrimitive() : !type.isInstance(each)) {
                return false;
            }
        }
        return true;
    }

    @Nullable
    Object call(@Nullable Object owner, @Nullable Object... arguments) throws Throwable {
        return invoker.invoke(owner, arguments);
    }
}
