package dev.reknit.runtime;

import dev.reknit.runtime.Guarded.Answer;
import dev.reknit.runtime.internal.ContainerProxies;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Resolves fallback methods. They take the guarded method's parameters, optionally followed by the failure, or only the
 * failure.
 *
 * <p>A policy invokes each {@link Answer} with all arguments of the call, followed by the failure. The invokers that
 * are built here reduce these to what the fallback takes. A Kotlin suspend function has a <i>continuation</i> as its
 * last compiled parameter, which is ignored when parameters are compared.
 */
final class FallbackMethods {
    private final GuardedMethod guarded;

    /** The parameter types of the guarded method, without a continuation. */
    private final Class<?>[] parameters;

    /** Whether the guarded method is a suspend function. */
    private final boolean suspends;

    private FallbackMethods(GuardedMethod guarded) {
        this.guarded = guarded;
        this.suspends = guarded.deferred() instanceof SuspendFunction;
        this.parameters = withoutContinuation(guarded.method(), guarded.method().getParameterTypes());
    }

    /** See {@link Guarded#answers}. */
    static List<Answer> answers(String attribute, String name, GuardedMethod guarded) {
        List<Answer> found = new FallbackMethods(guarded).find(attribute, name);
        if (found.isEmpty()) {
            throw new IllegalArgumentException(attribute + " = \"" + name + "\" on " + guarded.site()
                    + ": no method of that name takes the same parameters, optionally followed by the failure");
        }
        return List.copyOf(found);
    }

    /**
     * Returns the fallbacks in order of precedence: those that take the parameters and the failure, then only the
     * parameters, then only the failure.
     */
    private List<Answer> find(String attribute, String name) {
        List<Answer> found = new ArrayList<>();
        List<Answer> withoutFailure = new ArrayList<>();
        Map<Method, Class<? extends Throwable>> withFailureOnly = new LinkedHashMap<>();
        for (Method each : guarded.named(name)) {
            Class<?>[] takes = withoutContinuation(
                    each, Supertypes.parameters(each, guarded.method().getDeclaringClass()));
            if (Arrays.equals(takes, parameters)) {
                Invoker body = invoker(attribute, each, /* dropped= */ 0);
                withoutFailure.add(new Answer(Throwable.class, new WithoutFailure(body)));
            } else if (areParametersAndFailure(takes)) {
                Class<? extends Throwable> failure = takes[parameters.length].asSubclass(Throwable.class);
                insert(new Answer(failure, invoker(attribute, each, /* dropped= */ 0)), found);
            } else if (takes.length == 1 && Throwable.class.isAssignableFrom(takes[0])) {
                withFailureOnly.put(each, takes[0].asSubclass(Throwable.class));
            }
        }
        found.addAll(withoutFailure);
        List<Answer> failureOnlyAnswers = new ArrayList<>();
        withFailureOnly.forEach((method, failure) -> {
            if (found.isEmpty() || belongsToGuardedMethod(method)) {
                Invoker body = new WithoutArguments(invoker(attribute, method, parameters.length));
                insert(new Answer(failure, body), failureOnlyAnswers);
            }
        });
        found.addAll(failureOnlyAnswers);
        return found;
    }

    private boolean areParametersAndFailure(Class<?>[] types) {
        return types.length == parameters.length + 1
                && Arrays.equals(Arrays.copyOf(types, parameters.length), parameters)
                && Throwable.class.isAssignableFrom(types[parameters.length]);
    }

    /**
     * Returns whether a fallback that takes only a failure is meant for the guarded method. If other overloads take the
     * method's parameters, such a fallback may belong to another method.
     */
    private boolean belongsToGuardedMethod(Method fallback) {
        Method method = guarded.method();
        return !suspends
                && fallback.getGenericReturnType().equals(method.getGenericReturnType())
                && (Modifier.isStatic(fallback.getModifiers()) || !Modifier.isStatic(method.getModifiers()));
    }

    /** Inserts a fallback before the first fallback that takes a supertype of its failure type. */
    private static void insert(Answer answer, List<Answer> into) {
        int at = 0;
        while (at < into.size() && !into.get(at).failure().isAssignableFrom(answer.failure())) {
            at++;
        }
        into.add(at, answer);
    }

    /** Returns an invoker that drops the given number of leading arguments. */
    private Invoker invoker(String attribute, Method fallback, int dropped) {
        if (Modifier.isStatic(guarded.method().getModifiers()) && !Modifier.isStatic(fallback.getModifiers())) {
            throw new IllegalArgumentException(attribute + " = \"" + fallback.getName() + "\" on " + guarded.site()
                    + ": must be static, since the method is");
        }
        Invoker target = withAdvice(guarded, fallback);
        Invoker direct = dropped == 0
                ? target
                : (self, given) -> target.invoke(self, Arrays.copyOfRange(given, dropped, given.length));
        return suspends ? withContinuationLast(direct, DeferredResults.isSuspend(fallback)) : direct;
    }

    /** Returns an invoker that calls a fallback through the container's proxy of the receiver, if there is one. */
    private static Invoker withAdvice(GuardedMethod guarded, Method fallback) {
        Invoker plain = guarded.invoker(fallback);
        if (Modifier.isPrivate(fallback.getModifiers()) || Modifier.isStatic(fallback.getModifiers())) {
            return plain;
        }
        return (self, arguments) -> {
            for (ContainerProxies each : ContainerProxies.OPEN) {
                ContainerProxies.Advised advised = self == null ? null : each.advised(self, fallback, guarded.method());
                if (advised != null) {
                    Invoker ofProxy = advised.method().equals(fallback) ? plain : guarded.invoker(advised.method());
                    return ofProxy.invoke(advised.proxy(), arguments);
                }
            }
            return plain.invoke(self, arguments);
        };
    }

    /**
     * Returns the parameter types without the continuation, if both this and the guarded method are suspend functions.
     */
    private Class<?>[] withoutContinuation(Method method, Class<?>[] compiled) {
        return suspends && DeferredResults.isSuspend(method) ? Arrays.copyOf(compiled, compiled.length - 1) : compiled;
    }

    /** Moves the caller's continuation behind the failure, or drops it for a fallback that does not suspend. */
    private Invoker withContinuationLast(Invoker fallback, boolean takesContinuation) {
        return (self, given) -> {
            List<@Nullable Object> arguments = new ArrayList<>(Arrays.asList(given));
            Object continuation = arguments.remove(parameters.length);
            if (takesContinuation) {
                arguments.add(continuation);
            }
            return fallback.invoke(self, arguments.toArray());
        };
    }

    /** Calls a fallback method that takes only the failure. */
    record WithoutArguments(Invoker body) implements Invoker {
        @Override
        public @Nullable Object invoke(@Nullable Object self, @Nullable Object[] arguments) throws Throwable {
            return body.invoke(self, arguments);
        }
    }

    /** Calls a fallback method that has no parameter for the failure. */
    record WithoutFailure(Invoker body) implements Invoker {
        @Override
        public @Nullable Object invoke(@Nullable Object self, @Nullable Object[] arguments) throws Throwable {
            return body.invoke(self, Arrays.copyOf(arguments, arguments.length - 1));
        }
    }
}
