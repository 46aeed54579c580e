package dev.reknit.runtime;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Stands on a method whose code the weaver has written in the place of somebody's, which is in a method beside it. Tools that measure
 * coverage leave out what an annotation with this word in its name stands on. Written by the weaver only.
 *
 * @hidden Linkage for woven code; not part of the API.
 */
@Retention(RetentionPolicy.CLASS)
@Target(ElementType.METHOD)
public @interface Generated {}
