package dev.reknit;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Marks the parameter that identifies the tenant, user or host of a call. A policy with {@code scope = KEY} keeps
 * separate state for each value, compared by {@code equals}. A method has at most one, and a key that no policy uses is
 * reported.
 *
 * <pre>{@code
 * @CircuitBreaker(scope = BreakerScope.KEY)
 * String fetch(@Key String host, String path) { … }
 * }</pre>
 *
 * <p>On a field of a {@link Checkpointed} class, it marks the key that identifies each object in the store. The field
 * is final, and a string, an integer, a {@link java.util.UUID} or an enum constant. A class has at most one.
 */
@Documented
@Retention(RetentionPolicy.RUNTIME)
@Target({ElementType.PARAMETER, ElementType.FIELD})
public @interface Key {}
