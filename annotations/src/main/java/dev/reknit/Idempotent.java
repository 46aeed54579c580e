package dev.reknit;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Declares whether a call may be executed more than once.
 *
 * <pre>{@code
 * @Retry
 * @Idempotent(false)
 * Receipt charge(long cents) throws IOException { ... }
 * }</pre>
 *
 * <p>A call that is not idempotent is never hedged. It is retried or failed over only after a failure that shows that
 * it was not executed, such as a refused connection. The method should therefore make a single remote call.
 *
 * <p>Once such a call has started, the calls around it are not repeated either, unless they are declared idempotent.
 *
 * <p>Without this annotation a call is idempotent, unless a {@link Classifier} sees that it is not. {@code HttpFailures}
 * reads the HTTP method from a request among the arguments or in the result, or from the annotation of a client
 * interface; the build warns of a method that has none of these. The annotation goes in the same places as
 * {@link Classify}.
 */
@Documented
@Retention(RetentionPolicy.RUNTIME)
@Target({ElementType.METHOD, ElementType.TYPE, ElementType.FIELD})
public @interface Idempotent {
    /** Whether executing the call twice has the same effect as executing it once. */
    boolean value() default true;
}
