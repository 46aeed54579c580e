package dev.reknit.weaver.loaded;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Marks an advice parameter that receives the runtime's object for the guarded method. That object comes from an
 * {@code invokedynamic} call site, because fields cannot be added to a loaded class.
 */
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.PARAMETER)
@interface Constant {}
