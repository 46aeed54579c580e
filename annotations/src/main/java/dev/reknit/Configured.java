package dev.reknit;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Inherited;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Selects a named configuration, which supplies the attributes that the policy annotations leave out.
 *
 * <pre>{@code
 * // reknit/configs/payments/Retry/maxRetries = 5
 * // reknit/configs/payments/Timeout/value = 2s
 * @Configured("payments") @Retry @Timeout
 * Status status(String payment) { ... }
 * }</pre>
 *
 * <p>An attribute written in an annotation wins, even if it equals the built-in default. A configuration adds no policy,
 * and its methods share settings, not state: to share a breaker or a limit, set the policy's {@code name}.
 *
 * <p>On a class or interface, it applies to the methods that have no {@code @Configured} of their own, also in
 * subtypes. Another annotation may carry it.
 */
@Documented
@Inherited
@Retention(RetentionPolicy.RUNTIME)
@Target({ElementType.METHOD, ElementType.TYPE, ElementType.FIELD})
public @interface Configured {
    /** The name of the configuration, without {@code /}; empty for none. A name without any settings is reported. */
    String value();
}
