package dev.reknit;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * A field that is not part of the object's state: it is neither rolled back nor saved. For services, connections,
 * listeners and statistics. Declare a cache {@code transient} instead, so that it follows each rollback. The
 * objects that it leads to keep their changes, unless the state has them too, or the call receives them as entities.
 *
 * <p>On a {@code transient} field, it declares that a recovery may leave the field unset, so that neither the build nor
 * verification reports that.
 *
 * <p>On a static {@code ScopedValue}, it declares that the code works without the value. Reknit then leaves the value
 * on the caller's thread, and a workflow may read it.
 *
 * <p>On a class or interface, it declares that the objects of that type and of its subtypes are never state, wherever
 * they are held. Their changes are not rolled back, and cause no conflict between threads. Such a class cannot have
 * {@link Checkpointed}, {@link Journaled} or {@link Atomic}. A durable object holds it in a final field that its
 * constructor sets, or in an ephemeral field.
 *
 * <pre>{@code
 * @Ephemeral
 * class Client {
 *     private final AtomicLong requests = new AtomicLong();   // also counts the requests of failed calls
 * }
 * }</pre>
 *
 * <p>For a class or field of a library, add a line such as {@code reknit/ephemeral = org.acme.Engine.log} to the
 * {@code reknit.properties} on the class path.
 *
 * <p>A value that was saved before the field became ephemeral is dropped by the next commit or checkpoint.
 */
@Documented
@Retention(RetentionPolicy.RUNTIME)
@Target({ElementType.FIELD, ElementType.TYPE})
public @interface Ephemeral {}
