package dev.reknit;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Inherited;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import java.time.temporal.ChronoUnit;

/**
 * Supplies a result when a call has failed despite the method's other policies.
 *
 * <pre>{@code
 * @Fallback(fallbackMethod = "cachedPrice")
 * Price price(String article) { ... }
 *
 * private Price cachedPrice(String article, IOException failure) { ... }
 * }</pre>
 *
 * <p>Set either {@link #value()} or {@link #fallbackMethod()}; with {@link #lastKnownGood()}, both are optional. An
 * exception of the fallback reaches the caller, with the original failure attached as suppressed. For a method that
 * returns a {@link java.util.concurrent.CompletionStage}, the fallback returns a stage too. If the fallback replaces an
 * {@link InterruptedException}, the thread's interrupt flag is set again.
 *
 * <p>On a class or interface, it applies to every instance method that is not private, abstract or synthetic. A method
 * annotation replaces the class annotation. Subclasses and implementations inherit it for the methods that they
 * declare, as do implementations of an annotated abstract method; the nearest annotation wins. It also works as a
 * meta-annotation. Generated subclasses, such as proxies, are not woven.
 */
@Documented
@Inherited
@Retention(RetentionPolicy.RUNTIME)
@Target({ElementType.METHOD, ElementType.TYPE})
public @interface Fallback {

    /**
     * A handler class with a constructor without parameters, of any visibility. One instance serves
     * all calls of a method, so it must be safe for use by several threads.
     */
    Class<? extends FallbackHandler<?>> value() default None.class;

    /**
     * The name of the fallback method, in this class or one of its supertypes. It may have any visibility, and must be
     * static if the guarded method is. It has the return type of the guarded method. It takes either the parameters of
     * the guarded method, optionally followed by the failure, or only the failure.
     *
     * <p>Overloads that take the parameters are preferred: first the overload with the most specific matching failure
     * type, then the overload without a failure parameter. Overloads that take only the failure are considered last. A
     * failure that matches no overload reaches the caller. If the failed attempt may have consumed an argument that
     * cannot be rewound, such as an iterator, only the overloads that take only the failure are considered.
     *
     * <p>In a Spring bean, the method gets the advice that a call through the bean's proxy gets, such as its
     * transaction. A private, static or final method gets none.
     */
    String fallbackMethod() default "";

    /**
     * The exceptions that trigger the fallback, including subclasses. The default also covers an {@link Error} whose
     * type a fallback method takes; a parameter of type {@link Throwable} adds none.
     */
    Class<? extends Throwable>[] applyOn() default {Exception.class};

    /** The exceptions that bypass the fallback, including subclasses; takes precedence over {@link #applyOn()}. */
    Class<? extends Throwable>[] skipOn() default {};

    /**
     * Whether to return the last successful result for the same object and equal arguments. If there is none, the
     * handler or fallback method is used. Results are cached in memory by reference, so callers should not modify them;
     * for a stage, its value is cached. Not for {@code void} methods.
     *
     * <pre>{@code
     * @Fallback(lastKnownGood = true, maxAge = 10, maxAgeUnit = ChronoUnit.MINUTES)
     * Rates rates(Currency currency) { … }
     * }</pre>
     */
    boolean lastKnownGood() default false;

    /** The maximum age of a cached result, in {@link #maxAgeUnit()}; 0 for no limit. */
    @InUnit("maxAgeUnit")
    long maxAge() default 60;

    /** The unit of {@link #maxAge()}. */
    ChronoUnit maxAgeUnit() default ChronoUnit.MINUTES;

    /**
     * The maximum total weight of the cached results, per method and receiver class; 1 or more. A result weighs 1, plus
     * its length or size if it is a string, array, collection or map. The least recently and least frequently used
     * results are evicted first.
     */
    long maxWeight() default 10_000;

    /** Stands for "no handler class". */
    final class None implements FallbackHandler<Object> {
        private None() {}

        @Override
        public Object handle(FailedCall call) {
            throw new AssertionError("never called");
        }
    }
}
