package dev.reknit;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Inherited;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Replicates the objects of a class across the members of a Raft cluster, where they behave like a single copy.
 *
 * <pre>{@code
 * @Replicated
 * @Checkpointed
 * class Inventory {
 *     private final Map<String, Integer> stock = new HashMap<>();
 *
 *     @Journaled
 *     int take(String article, int amount) { ... }    // returns when a majority of the machines has it on disk
 *
 *     int left(String article) { ... }                // sees every call that has returned, on whichever machine
 * }
 * }</pre>
 *
 * <p>The configuration of the class's {@linkplain Checkpointed#store() store} lists the members, and needs
 * {@code reknit-cluster}. Without it, the store is a folder on one machine.
 *
 * <p>{@link Journaled} calls run on every member in the same order, so they must be deterministic. Any other method that
 * changes the object is rolled back, and throws. Arguments and mutable results are copies. A member may construct
 * temporary instances for its snapshots, so keep constructors free of side effects. See
 * {@code docs/state/replication.md}.
 */
@Documented
@Inherited
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.TYPE)
public @interface Replicated {}
