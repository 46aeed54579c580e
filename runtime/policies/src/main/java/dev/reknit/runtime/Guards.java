package dev.reknit.runtime;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Names the policies about attempts that the weaver has put around a method. It stands on the method that holds the code,
 * beside the annotations of those policies that the guarded method does not bear itself: that of its class, of an interface, or
 * one that another annotation carries. So the runtime need not find out once more what holds for the method. Written by the
 * weaver only.
 *
 * @hidden Linkage for woven code; not part of the API.
 */
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.METHOD)
public @interface Guards {
    /** The simple names of their annotations, outermost first. */
    String[] value();

    /** Those of them that are for all methods of a class or an interface, and not for this one alone. */
    String[] ofClass() default {};

    /** The value of {@link #explicit} in classes woven by earlier versions. */
    String UNKNOWN = "?";

    /** The attributes that are written although they equal their defaults, such as {@code Retry.maxRetries}. */
    String[] explicit() default UNKNOWN;
}
