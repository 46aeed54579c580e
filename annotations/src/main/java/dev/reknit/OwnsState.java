package dev.reknit;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Inherited;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Declares that no other code uses the object in a field during the {@link Checkpointed}, {@link Journaled} and
 * {@link Atomic} calls of the field's holder. That object is then data, and a rollback restores it whole.
 *
 * <pre>{@code
 * class Documents {
 *     @OwnsState
 *     private final FileSystem files = Jimfs.newFileSystem();
 *
 *     @Checkpointed
 *     void save(String name, String text) throws IOException { ... }
 * }
 * }</pre>
 *
 * <p>A field that leads to a thread-safe object of a library needs either this annotation, or {@link Ephemeral} if the
 * object is a service. So does a field that receives a thread-safe object of the JDK from outside its class.
 *
 * <p>The copies are restored whole whichever call fails: the object's own, or one that encloses it. Calls on other
 * objects keep their rules. Once a nested call on the object has returned, a change by another thread's call on it is
 * a conflict for the enclosing call, if that has changed the object too.
 *
 * <p><b>A false declaration silently erases the writes of other threads.</b> Annotate every method that writes the
 * object.
 *
 * <p>On a class, the annotation declares all its state, even a shared counter that the call never uses. It covers
 * subclasses and inherited methods, but no static methods, and is not allowed on an interface.
 */
@Documented
@Inherited
@Retention(RetentionPolicy.RUNTIME)
@Target({ElementType.TYPE, ElementType.FIELD})
public @interface OwnsState {}
