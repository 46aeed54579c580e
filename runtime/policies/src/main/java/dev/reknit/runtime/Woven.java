package dev.reknit.runtime;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Marks a woven class, so that it is not woven again. Written by the weaver only; it is in the class
 * file, and not seen by reflection.
 *
 * @hidden Linkage for woven code; not part of the API.
 */
@Retention(RetentionPolicy.CLASS)
@Target(ElementType.TYPE)
public @interface Woven {
    /** The {@link WeavingFormat} of the class. */
    int format() default WeavingFormat.NONE;

    /**
     * The rules that applied to the class, in the weaver's own format. An incremental build reads them to report on
     * unchanged classes.
     */
    String[] rules() default {};
}
