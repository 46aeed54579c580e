package dev.reknit.runtime;

import dev.reknit.FaultToleranceException;
import dev.reknit.runtime.config.Target;
import dev.reknit.runtime.event.Site;
import java.lang.annotation.Annotation;
import java.lang.reflect.Method;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The code around which policies are applied, the <i>target</i>: a {@linkplain GuardedMethod woven method},
 * {@linkplain GuardedLambda the lambda of a Guard}, a {@linkplain PooledMethod method of a redundant field}, or a
 * {@linkplain InterceptedMethod method that MicroProfile's interceptor guards}. It describes that code, finds its
 * annotations, and resolves the method names in them. Immutable.
 *
 * <p>A parameter {@code type} that may be null is the class of the receiver; null stands for a static call.
 *
 * @apiNote SPI, for authors of extensions.
 */
public sealed interface Guarded permits GuardedMethod, GuardedLambda, PooledMethod, InterceptedMethod {
    // ---- names, arguments and result

    /** Returns the method that is called; for a guard, a static method that takes the key and the lambda. */
    Method method();

    /**
     * Returns the name by which configuration keys address this target, for a receiver class.
     *
     * @hidden Internal; not part of the API.
     */
    Target configuredAs(@Nullable Class<?> type);

    /** Returns the name that messages use for an attempt. */
    String name();

    /** Returns the location for events. Its member also identifies the policy state within the class. */
    Site site();

    /** Returns whether the result is a stage or future that is guarded until it completes. */
    boolean asynchronous();

    /** Returns the boxed type of its result, or of the value of an asynchronous result; {@code Object} if unknown. */
    default Class<?> valueType() {
        return Object.class;
    }

    /** Returns the index of the argument that is the key; -1 if there is none. */
    int keyParameter();

    /**
     * Returns the arguments that identify the result of a call. For a method, these are all except a Kotlin suspend
     * function's continuation; for a guard, its key, or else its lambda.
     */
    default @Nullable Object[] inputs(@Nullable Object[] arguments) {
        return arguments;
    }

    /**
     * Returns a variant of this target that treats a {@linkplain #deferred deferred} result as a plain value, for
     * callers that must run the body at once.
     */
    default Guarded atOnce() {
        return this;
    }

    /**
     * Returns the adapter for a result whose work runs after the method has returned, such as a publisher; null for
     * other results.
     */
    default @Nullable DeferredResult<?> deferred() {
        return null;
    }

    /**
     * Returns whether a result may be a stream, for an attribute that needs to follow its elements.
     *
     * @throws IllegalArgumentException if the result is a stream whose elements the policies cannot see
     * @hidden Internal; not part of the API.
     */
    default boolean mayStream(String attribute) {
        DeferredResult<?> adapter = deferred();
        if (adapter == null || adapter.givesOneValue()) {
            return asynchronous() && isGuard();
        }
        if (!(adapter instanceof ReactiveResult)) {
            throw new IllegalArgumentException(attribute + " on " + site() + ": the adapter of "
                    + adapter.type().getName() + " does not show its elements; return a Flow.Publisher");
        }
        return true;
    }

    /** Returns whether the position of an argument, such as a stream, must be recorded before the first attempt. */
    default boolean hasRewindableParameter() {
        return false;
    }

    /** Returns whether only a {@link Run} can record those positions, so that it must precede the first attempt. */
    default boolean needsRunForPositions() {
        return false;
    }

    // ---- annotations and policies

    /** Returns the effective annotation of a type; null if there is none. */
    <A extends Annotation> @Nullable A annotation(Class<A> type);

    /**
     * Returns false if one of Reknit's own annotations certainly does not apply. Unlike {@link #annotation}, it does
     * not load the annotation's class.
     *
     * @hidden Internal; not part of the API.
     */
    default boolean mentions(String simpleName) {
        return true;
    }

    /**
     * Returns whether this is a {@link PooledMethod}, without loading that class.
     *
     * @hidden Internal; not part of the API.
     */
    default boolean isPooled() {
        return false;
    }

    /**
     * Returns whether this is the lambda of a {@link Guard}.
     *
     * @hidden Internal; not part of the API.
     */
    default boolean isGuard() {
        return false;
    }

    /** Returns whether the annotation is declared on the method rather than on its class. */
    default boolean isOfMethod(Class<? extends Annotation> type) {
        return true;
    }

    /** Returns the names of the policies that the weaver has recorded; empty if there is no record. */
    default List<String> woven() {
        return List.of();
    }

    /** Returns whether the weaver has moved the method's body, which it does only if the method has a policy. */
    default boolean isWoven() {
        return false;
    }

    /**
     * Returns the class that owns the policy state for a receiver class. For a method, that is the receiver class
     * without any subclass that a container has generated.
     */
    Class<?> bean(@Nullable Class<?> type);

    /**
     * Returns the names of the policies that this target skips, because an overriding method in the receiver class
     * applies them instead.
     */
    Set<String> leftToOverrides(@Nullable Class<?> type);

    /**
     * Returns the order of this target's policies, outermost first.
     *
     * @param standard the names of the policies in the default order
     * @return the same names, in the order to apply
     */
    default List<String> order(List<String> standard) {
        return standard;
    }

    /**
     * Returns whether this is an {@link InterceptedMethod}, whose policies follow the MicroProfile specification.
     *
     * @hidden Internal; not part of the API.
     */
    default boolean isIntercepted() {
        return false;
    }

    /**
     * Returns the exception that a policy throws for a rejection or timeout: Reknit's own, or MicroProfile's
     * equivalent.
     *
     * @hidden Internal; not part of the API.
     */
    default RuntimeException translate(FaultToleranceException own) {
        return own;
    }

    // ---- the body, and the methods that annotations name

    /** Returns the invoker of the original body, without any policy. Requires {@link #hasBody}. */
    Invoker body();

    /**
     * Resolves a predicate on results.
     *
     * @param attribute the attribute that names it, such as {@code Retry.on}; for the message
     * @throws IllegalArgumentException if nothing of that name takes a result and returns {@code boolean}
     */
    ResultTest resultTest(String attribute, String name);

    /**
     * Resolves a method that reads an amount from a result. The invoker takes the result as its only argument, and
     * returns a {@link Number}.
     *
     * @throws IllegalArgumentException if nothing of that name takes a result and returns an {@code int} or {@code long}
     * @hidden Internal; not part of the API.
     */
    default Invoker resultAmount(String attribute, String name) {
        throw new IllegalArgumentException(attribute + " is not available on " + site());
    }

    /**
     * Resolves an alternate: a method with the same parameters and result type that runs in place of this one.
     *
     * @param attribute the attribute that names it, such as {@code Redundant.alternates}; for the message
     * @throws IllegalArgumentException if there is none, or it is the guarded method itself
     */
    Invoker alternate(String attribute, String name);

    /**
     * Resolves the fallback methods with a name, those for the most specific failure first.
     *
     * @param attribute the attribute that names it, such as {@code Fallback.fallbackMethod}; for the message
     * @throws IllegalArgumentException if none has a matching signature
     */
    List<Answer> answers(String attribute, String name);

    /** A predicate on a result. */
    @FunctionalInterface
    interface ResultTest {
        /** Tests a result. Exceptions of the predicate are thrown unwrapped. */
        boolean test(@Nullable Object self, @Nullable Object result) throws Throwable;
    }

    /**
     * A fallback for one type of failure.
     *
     * @param failure the exception type that it handles, including subclasses
     * @param body takes the arguments of the call, followed by the failure
     */
    record Answer(Class<? extends Throwable> failure, Invoker body) {
        /** Returns whether the application's code receives the failure. */
        public boolean receivesFailure() {
            return !(body instanceof FallbackMethods.WithoutFailure);
        }

        /** Returns whether the application's code receives the arguments of the call. */
        public boolean receivesArguments() {
            return !(body instanceof FallbackMethods.WithoutArguments);
        }
    }
}
