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
 * <p>A method that is declared {@code @Idempotent(false)} takes effect at most once. It is never hedged. It is retried
 * or failed over if its own policies have kept it from starting. Once its body has begun, that requires
 * {@link Classify#connectsOnce()}, and a failure that shows that its single request was not executed.
 *
 * <p>Once such a call has started, the calls around it are not repeated either, unless they are declared idempotent.
 * That includes a {@link Step} after a crash.
 * On a type, that holds for all its methods, except private ones and {@code equals}, {@code hashCode} and
 * {@code toString}.
 *
 * <p>Only a method that is declared idempotent gets a buffer rewound that a failed attempt has moved.
 *
 * <p>{@code @Resilient}, pools and the built-in classifiers need this annotation, unless a request among the arguments
 * or the annotation of a client interface shows the HTTP method. For any other policy, a call without it is idempotent,
 * unless a {@link Classifier} sees that it is not. The annotation goes in the same places as {@link Classify}.
 */
@Documented
@Retention(RetentionPolicy.RUNTIME)
@Target({ElementType.METHOD, ElementType.TYPE, ElementType.FIELD})
public @interface Idempotent {
    /** Whether executing the call twice has the same effect as executing it once. */
    boolean value() default true;
}
