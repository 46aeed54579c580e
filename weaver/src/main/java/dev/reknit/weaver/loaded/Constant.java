package dev.reknit.weaver.loaded;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Marks an advice parameter that receives the runtime's object for the guarded method. It comes from an
 * {@code invokedynamic} call site, because a loaded class cannot gain fields.
 */
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.PARAMETER)
@interface Constant {}
