package dev.reknit.runtime.atomic;

import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * A resource, such as a database, whose own commit decides whether an {@link AtomicUnit} has committed. After a crash,
 * a store asks it for the outcome of each transaction that the store has only prepared. Thread-safe.
 *
 * @hidden Internal; not part of the API.
 */
public interface Decider {
    /** Returns the transaction that the application has begun on this thread; null if there is none. */
    @Nullable
    OuterTransaction current();

    /**
     * Returns whether a {@linkplain Participant#name() name} belongs to one of this resource's transactions.
     *
     * @throws dev.reknit.runtime.store.StoreException if the resource cannot be queried
     */
    boolean knows(String name);

    /**
     * Returns whether an object transaction has committed. Waits if the database transaction is still
     * running. The answer never changes.
     *
     * @throws dev.reknit.runtime.store.StoreException if the resource cannot be queried
     */
    boolean isCommitted(UUID unit);

    /**
     * Deletes the decisions that the calling store no longer needs, except those that another store may ask for.
     */
    void forget(List<UUID> transactions);
}
