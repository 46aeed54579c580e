package dev.reknit;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * A field that is not part of the object's state, as {@code transient} is for serialization: {@link
 * Checkpointed} neither captures nor restores it. For loggers, connections, listeners and metrics. Declare a cache
 * {@code transient} instead, so that a shared store resets it after a rollback, or reports that it cannot.
 *
 * <p>On a {@code transient} field, it declares that a recovery may leave the field unset, so that neither the build nor
 * verification reports that.
 *
 * <p>A value that was saved before the field became ephemeral is dropped by the next commit or checkpoint.
 */
@Documented
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.FIELD)
public @interface Ephemeral {}
