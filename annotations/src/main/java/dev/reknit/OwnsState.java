package dev.reknit;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Inherited;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Declares that no other code uses the state of an object during its {@link Checkpointed}, {@link Journaled} and
 * {@link Atomic} calls. The objects that those calls copy, such as those of a library, are then restored whole.
 *
 * <pre>{@code
 * @OwnsState
 * class Documents {
 *     private final FileSystem files = Jimfs.newFileSystem();
 *
 *     @Checkpointed
 *     void save(String name, String text) throws IOException { ... }
 * }
 * }</pre>
 *
 * <p>Without the declaration, a copied object that is written for several threads is watched, and a change that the
 * call has not been seen to make stays, as that of another thread. With it, a rollback is exact, and a call is faster.
 *
 * <p>The copies are restored whole whichever call fails: the object's own, or one that encloses it. Calls on other
 * objects keep their rules. Once a nested call on the object has returned, a change by another thread's call on it is
 * a conflict for the enclosing call, if that has changed the object too.
 *
 * <p><b>A false declaration silently erases the writes of other threads</b>, even those to a shared counter in a field
 * that the call never uses. Mark such a field {@link Ephemeral}, and annotate every method that writes the state.
 *
 * <p>The declaration covers all instances of the class and its subclasses, also in inherited methods. It does not cover
 * static methods, and is not allowed on an interface.
 */
@Documented
@Inherited
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.TYPE)
public @interface OwnsState {}
