package com.acme;

import java.lang.annotation.ElementType;
import java.lang.annotation.Target;

/** Like the annotation of that name in dependency injection containers. */
@Target(ElementType.METHOD)
public @interface AliasFor {
    Class<?> annotation();

    String attribute() default "";
}
