package dev.reknit.microprofile;

import jakarta.interceptor.InvocationContext;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** A fallback method. It must be visible from the class that declares the guarded method. */
final class MethodRecovery implements Recovery {
    private final Method fallback;

    MethodRecovery(String name, Definition definition) {
        Method guarded = definition.method();
        Class<?> owner = guarded.getDeclaringClass();
        Generics generics = new Generics(definition.bean());
        Stream<Method> ofClasses = Stream.<Class<?>>iterate(owner, Objects::nonNull, Class::getSuperclass)
                .flatMap(each -> Stream.of(each.getDeclaredMethods()));
        fallback = Stream.concat(ofClasses, Stream.of(owner.getMethods()))
                .filter(each -> each.getName().equals(name) && !each.isSynthetic() && isVisible(each, owner))
                .filter(each -> generics.haveSameParameters(each, guarded))
                .filter(each -> generics.accepts(guarded.getGenericReturnType(), each.getGenericReturnType()))
                .findFirst()
                .orElseThrow(() -> invalid(
                        name,
                        "no such method is visible from " + owner.getName() + "; declare "
                                + generics.name(guarded.getGenericReturnType()) + " " + name + "("
                                + generics.names(guarded.getGenericParameterTypes()) + ")"));
        if (fallback.equals(guarded)) {
            throw invalid(name, "that is the guarded method; name another");
        }
        if (!fallback.trySetAccessible()) {
            throw invalid(name, "it is not accessible; open its package to dev.reknit.microprofile");
        }
    }

    private static IllegalArgumentException invalid(String name, String reason) {
        return new IllegalArgumentException("Fallback.fallbackMethod = \"" + name + "\": " + reason);
    }

    private static boolean isVisible(Method method, Class<?> from) {
        Class<?> declaring = method.getDeclaringClass();
        if (Modifier.isPrivate(method.getModifiers())) {
            return declaring == from;
        }
        return (method.getModifiers() & (Modifier.PUBLIC | Modifier.PROTECTED)) != 0
                || declaring.getPackageName().equals(from.getPackageName());
    }

    @Override
    public String name() {
        return fallback.getName();
    }

    @Override
    public @Nullable Object recover(InvocationContext invocation, Throwable failure) throws Throwable {
        try {
            return fallback.invoke(invocation.getTarget(), invocation.getParameters());
        } catch (InvocationTargetException thrown) {
            throw thrown.getTargetException();
        }
    }
}
