package dev.reknit.runtime;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * The weaver's record of the call policies of a method, which spares the runtime a second search. It is placed on the
 * method that holds the body, together with copies of the annotations that the guarded method inherits from its class,
 * an interface or a composed annotation. Only the weaver writes it.
 *
 * @hidden Linkage for woven code; not part of the API.
 */
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.METHOD)
public @interface Guards {
    /** Returns the simple names of the policies' annotations, outermost first. */
    String[] value();

    /**
     * Returns the names of the policy annotations that come from a class or an interface, rather than from this method
     * alone.
     */
    String[] ofClass() default {};

    /**
     * Returns the names of an atomic method's alternates that use no mutable state of its object and arguments, and so
     * can answer when their locks are not available.
     */
    String[] lockFree() default {};

    /**
     * Returns the attributes that are set explicitly although they equal their defaults, such as
     * {@code Retry.maxRetries}.
     */
    String[] explicit() default {};
}
