package dev.reknit.runtime.atomic;

import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * A resource whose transactions decide atomic units, such as a database. Thread-safe.
 *
 * @hidden Internal; not part of the API.
 */
public interface Decider {
    /** Returns the transaction that the application has begun on this thread; null if there is none. */
    @Nullable
    OuterTransaction current();

    /**
     * Returns whether a {@linkplain Participant#name() name} is that of one of its transactions.
     *
     * @throws dev.reknit.runtime.store.StoreException if it cannot be asked
     */
    boolean knows(String name);

    /**
     * Returns whether a unit has committed. Waits if its transaction is still running. The answer never changes.
     *
     * @throws dev.reknit.runtime.store.StoreException if it cannot be asked
     */
    boolean isKept(UUID unit);

    /** Deletes the decisions of units that one store has resolved. Keeps those that a second store may still ask for. */
    void forget(List<UUID> units);
}
