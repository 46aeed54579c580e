package dev.reknit;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Lists the former names of a renamed class or field, so that state saved under those names is still recovered.
 *
 * <pre>{@code
 * @FormerNames("com.acme.Order")            // on a class: binary names
 * class Purchase {
 *     @FormerNames({"qty", "amount"})       // on a field, or a component of a record
 *     private int quantity;
 * }
 * }</pre>
 *
 * <p>Without this annotation, recovery rejects a class that has lost a stored field and gained another, and a new
 * durable class beside stored objects whose class is gone.
 *
 * <p>The class may be in any module of the project, and no field has to declare it.
 *
 * <p>A field that moves to a superclass or subclass needs no annotation. If several classes of the hierarchy have a field
 * of that name, qualify the former name with the class, as in {@code "com.acme.Book.price"}.
 *
 * <p>On a {@link Checkpointed} class, they are also former names of its objects in the store, which default to the
 * binary class name. An object continues from the state stored under such a name and the same {@link Key}. If the store
 * also has an unrelated state under the current name, recovery throws {@link StateRecoveryException}.
 */
@Documented
@Retention(RetentionPolicy.RUNTIME)
@Target({ElementType.TYPE, ElementType.FIELD, ElementType.RECORD_COMPONENT})
public @interface FormerNames {
    /** The names, in any order. None may be the name of another field of the class, or of another class of the state. */
    String[] value();
}
