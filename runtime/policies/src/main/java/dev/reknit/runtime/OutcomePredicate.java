package dev.reknit.runtime;

import dev.reknit.Classify;
import dev.reknit.runtime.Guarded.ResultTest;
import java.lang.invoke.MethodHandle;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.MethodType;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The overloads that {@link Classify#failIf} or {@link Classify#retryIf} names, most specific first. Immutable. */
final class OutcomePredicate {

    private static final MethodType SHAPE = MethodType.methodType(boolean.class, Object.class, Object.class);

    private final Overload[] overloads;

    /** A test of the outcomes of one type. */
    record Overload(Class<?> type, ResultTest test) {}

    private OutcomePredicate(List<Overload> overloads) {
        this.overloads = overloads.toArray(new Overload[0]);
    }

    /** Resolves the predicate with the given name; returns null if the name is empty. */
    static @Nullable OutcomePredicate of(Guarded method, String attribute, String name) {
        if (name.isEmpty()) {
            return null;
        }
        if (method instanceof GuardedLambda lambda) {
            return new OutcomePredicate(List.of(lambda.predicate("Classify." + attribute, name)));
        }
        List<Overload> found = method instanceof PooledMethod pooled
                ? pooled.predicates(name)
                : ((GuardedMethod) method).predicates(name);
        if (found.isEmpty()) {
            throw new IllegalArgumentException("Classify." + attribute + " = \"" + name + "\" on " + method.site()
                    + ": no such predicate; declare static boolean " + name + "(exception or result)");
        }
        return new OutcomePredicate(found);
    }

    /**
     * Links the given methods that are predicates. Method handles are used so that successful calls allocate no
     * argument array.
     */
    static List<Overload> link(MethodHandles.Lookup lookup, List<Method> named, boolean staticOnly) {
        List<Overload> found = new ArrayList<>();
        for (Method each : named) {
            if (each.getParameterCount() == 1
                    && each.getReturnType() == boolean.class
                    && (!staticOnly || Modifier.isStatic(each.getModifiers()))) {
                Class<?> type = MethodType.methodType(each.getParameterTypes()[0])
                        .wrap()
                        .returnType();
                int at = 0;
                while (at < found.size() && !found.get(at).type().isAssignableFrom(type)) {
                    at++;
                }
                found.add(at, new Overload(type, link(lookup, each)));
            }
        }
        return found;
    }

    /** Links a method with one parameter that returns a {@code boolean}. */
    static ResultTest link(MethodHandles.Lookup lookup, Method predicate) {
        MethodHandle handle = handle(lookup, predicate);
        return (self, outcome) -> (boolean) handle.invokeExact(self, outcome);
    }

    private static MethodHandle handle(MethodHandles.Lookup lookup, Method method) {
        OpenPackages.share(method.getDeclaringClass());
        try {
            method.trySetAccessible();
            MethodHandle handle = lookup.unreflect(method).asFixedArity();
            return (Modifier.isStatic(method.getModifiers())
                            ? MethodHandles.dropArguments(handle, 0, Object.class)
                            : handle)
                    .asType(SHAPE);
        } catch (IllegalAccessException denied) {
            throw new IllegalArgumentException(
                    method + " cannot be called; " + OpenPackages.cure(method.getDeclaringClass()), denied);
        }
    }

    /** Returns whether an overload may take results of a declared type. */
    boolean inspects(Class<?> value) {
        return Arrays.stream(overloads)
                .map(Overload::type)
                .filter(each -> !Throwable.class.isAssignableFrom(each))
                .anyMatch(each -> each.isAssignableFrom(value)
                        || value.isAssignableFrom(each)
                        || (each.isInterface() && !Modifier.isFinal(value.getModifiers())));
    }

    /** Tests an outcome; returns null if no overload takes it. */
    @Nullable
    Boolean test(@Nullable Object self, Object outcome) throws Throwable {
        for (Overload each : overloads) {
            if (each.type().isInstance(outcome)) {
                return each.test().test(self, outcome);
            }
        }
        return null;
    }
}
