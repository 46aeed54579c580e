package dev.reknit.runtime.atomic;

import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * Something whose transactions decide atomic units, such as a database. Safe for use by several threads.
 *
 * @hidden Internal; not part of the API.
 */
public interface Decider {
    /** The transaction that this thread is in, if it has begun one by itself; else null. */
    @Nullable
    OuterTransaction current();

    /**
     * Whether {@linkplain Participant#name() this name} is that of one of its transactions.
     *
     * @throws dev.reknit.runtime.store.StoreException if it cannot be asked
     */
    boolean knows(String name);

    /**
     * Finds out whether a unit is kept. If its transaction still goes on, waits for its end; from then on the answer never changes.
     *
     * @throws dev.reknit.runtime.store.StoreException if it cannot be asked
     */
    boolean isKept(UUID unit);

    /** Nobody will ask for these any more. If more than one store took part, another may still, and they stay. */
    void forget(List<UUID> units);
}
