package dev.reknit;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Marks a method that runs after its object has been loaded from a store. Use it to rebuild state that is not saved,
 * such as {@code transient} fields.
 *
 * <pre>{@code
 * class Account {
 *     private String name;
 *     private transient String searchKey;
 *
 *     @AfterRecovery
 *     private void index() { searchKey = name.toLowerCase(Locale.ROOT); }
 * }
 * }</pre>
 *
 * <p>Objects within the state are created without a constructor; only transient initializers that depend on nothing
 * else run, such as {@code new ReentrantLock()}. The method is called once for each object, before any logged call is
 * replayed. The durable object itself is called last, when its whole state is recovered. The method takes no
 * parameters, and may be private. An exception fails the recovery.
 */
@Documented
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.METHOD)
public @interface AfterRecovery {}
