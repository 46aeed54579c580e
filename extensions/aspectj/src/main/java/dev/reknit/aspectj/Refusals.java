package dev.reknit.aspectj;

import dev.reknit.Atomic;
import dev.reknit.Bulkhead;
import dev.reknit.Checkpointed;
import dev.reknit.CircuitBreaker;
import dev.reknit.Fallback;
import dev.reknit.Hedge;
import dev.reknit.Journaled;
import dev.reknit.RateLimit;
import dev.reknit.Redundant;
import dev.reknit.Retry;
import dev.reknit.Timeout;
import dev.reknit.preset.Resilient;
import dev.reknit.runtime.AnnotationLookup;
import dev.reknit.runtime.Environment;
import dev.reknit.runtime.GeneratedClasses;
import dev.reknit.runtime.event.ConfigurationEvent;
import dev.reknit.runtime.event.Event;
import dev.reknit.runtime.event.Site;
import java.lang.annotation.Annotation;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Detects annotations that AspectJ weaving cannot support. */
final class Refusals {
    private static final List<Class<? extends Annotation>> ON_CLASSES = List.of(
            Resilient.class,
            Fallback.class,
            Retry.class,
            CircuitBreaker.class,
            RateLimit.class,
            Timeout.class,
            Bulkhead.class,
            Hedge.class,
            Checkpointed.class);
    private static final String OUTLIVE =
            "durable objects need generated members, which aspects cannot add; use Reknit's weaver for"
                    + " their classes";

    private static final String OF_MANY =
            "transactions need write barriers, which aspects cannot add; use Reknit's weaver for the"
                    + " class and the objects that it changes";
    private static final String RULES = "reknit.rules";
    private static final AtomicBoolean RULES_LOOKED_FOR = new AtomicBoolean();
    private static final String CONTINUATION = "kotlin.coroutines.Continuation";

    private Refusals() {}

    /**
     * Reports the annotated methods of a class that have no body. Any other unsupported method throws when it is
     * called. Called once per class.
     */
    static void report(Class<?> type) {
        if (GeneratedClasses.isContainerMade(type.getName(), type.isSynthetic())) {
            return;
        }
        if (!RULES_LOOKED_FOR.getAndSet(true)) {
            reportRules(type.getClassLoader());
        }
        try {
            for (Method each : type.getDeclaredMethods()) {
                if (isBodiless(each)) {
                    reason(each)
                            .ifPresent(reason -> Environment.system()
                                    .publish(new Event.PlanFailed(
                                            site(each), new UnsupportedOperationException(reason))));
                }
            }
        } catch (LinkageError unreadable) {
            // Reflection fails if the class refers to a missing class; each method's guard reports that.
        }
    }

    /** Reports a rule file that is visible to the class loader, because AspectJ weaving ignores rules. */
    static void reportRules(@Nullable ClassLoader loader) {
        if (loader != null && loader.getResource(RULES) != null) {
            Environment.system()
                    .publish(new ConfigurationEvent.Unmatched(
                            loader,
                            RULES
                                    + " is for Reknit's weaver and not read where AspectJ weaves; annotate the methods, or"
                                    + " weave them by Reknit's plugin or agent"));
        }
    }

    static Site site(Method method) {
        String parameters = Arrays.stream(method.getParameterTypes())
                .map(Class::getSimpleName)
                .collect(Collectors.joining(","));
        return new Site(method.getDeclaringClass(), method.getName() + "(" + parameters + ")");
    }

    /** Returns why the annotations that apply to a method are unsupported; empty if they are supported or absent. */
    static Optional<String> reason(Method method) {
        return obstacle(method)
                .map(obstacle ->
                        policies(method).map(each -> "@" + each.getSimpleName()).collect(Collectors.joining(", "))
                                + " not possible by AspectJ: " + obstacle);
    }

    private static Optional<String> obstacle(Method method) {
        if (method.isSynthetic() || policies(method).findAny().isEmpty()) {
            return Optional.empty();
        }
        if (Modifier.isAbstract(method.getModifiers())) {
            return Optional.of("an abstract method has no body to guard; annotate the methods that implement it");
        }
        if (Modifier.isNative(method.getModifiers())) {
            return Optional.of("a native method has no body to guard; annotate a method that calls it");
        }
        boolean ofObjects = !method.isAnnotationPresent(Checkpointed.class)
                && policies(method).anyMatch(each -> each == Checkpointed.class);
        if (ofObjects || method.isAnnotationPresent(Journaled.class)) {
            return Optional.of(OUTLIVE);
        }
        if (method.isAnnotationPresent(Atomic.class)) {
            return Optional.of(OF_MANY);
        }
        if (Modifier.isSynchronized(method.getModifiers()) && hasAttempts(method)) {
            return Optional.of(
                    "the monitor of a synchronized method would be held while waiting for the next attempt,"
                            + " and not be held by attempts on other threads; use a synchronized block in it, or Reknit's weaver");
        }
        for (Class<?> each : method.getParameterTypes()) {
            if (each.getName().equals(CONTINUATION)) {
                return Optional.of(
                        "a suspend function runs in several steps and cannot be retried as one call; annotate a"
                                + " function that does not suspend");
            }
        }
        return foreignStage(method.getReturnType());
    }

    private static Optional<String> foreignStage(Class<?> result) {
        boolean own = result == CompletionStage.class || result == CompletableFuture.class;
        return CompletionStage.class.isAssignableFrom(result) && !own
                ? Optional.of("it returns " + result.getName() + ", which Reknit cannot create; let it return"
                        + " CompletionStage or CompletableFuture")
                : Optional.empty();
    }

    private static boolean isBodiless(Method method) {
        return (method.getModifiers() & (Modifier.ABSTRACT | Modifier.NATIVE)) != 0;
    }

    private static boolean hasAttempts(Method method) {
        return policies(method).anyMatch(each -> each != Checkpointed.class);
    }

    /**
     * Returns the annotations that apply to a method. For an abstract or native method, only its own annotations count.
     */
    private static Stream<Class<? extends Annotation>> policies(Method method) {
        boolean bodiless = isBodiless(method);
        AnnotationLookup annotationLookup = AnnotationLookup.of(method);
        return Stream.concat(ON_CLASSES.stream(), Stream.of(Redundant.class, Journaled.class, Atomic.class))
                .filter(each ->
                        bodiless ? method.isAnnotationPresent(each) : annotationLookup.annotation(each) != null);
    }
}
