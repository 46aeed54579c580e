package dev.reknit.runtime;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Marks a wrapper that the weaver has written in place of the original body. Coverage tools skip methods with an
 * annotation of this name. Only the weaver writes it.
 *
 * @hidden Linkage for woven code; not part of the API.
 */
@Retention(RetentionPolicy.CLASS)
@Target(ElementType.METHOD)
public @interface Generated {}
