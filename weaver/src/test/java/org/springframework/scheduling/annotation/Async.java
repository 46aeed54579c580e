package org.springframework.scheduling.annotation;

import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;

/** Stands in for the one of Spring. */
@Retention(RetentionPolicy.RUNTIME)
public @interface Async {
    /** The name of the executor. */
    String value() default "";
}
