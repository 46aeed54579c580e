package dev.reknit.runtime.durable.lifecycle;

import dev.reknit.RefusedCallException;
import dev.reknit.runtime.atomic.AtomicUnit;
import dev.reknit.runtime.durable.context.DurableClass;
import dev.reknit.runtime.durable.pack.Identity;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The place where the objects of one configured store live: in this process alone, in one of several processes at a
 * time, or in all members of a cluster. The registry chooses the home, and otherwise treats all kinds of home alike.
 * Thread-safe.
 */
public interface ObjectHome {
    /**
     * Gives a new object its identity and its stored state.
     *
     * @return the identity of a conflicting live object; null if the object was admitted
     */
    @Nullable
    Identity admit(NewObject object);

    /**
     * Returns the live object that a request by key can return; null if one has to be constructed. With {@code
     * replacesProvisional}, an object that a container or a recovery has constructed does not count.
     */
    @Nullable
    Object reusable(Identity identity, boolean replacesProvisional);

    /**
     * Hands the lifetime of an object over to the cache, and completes its recovery.
     *
     * @param factory constructs the object again
     * @return null if the object does not have the identity
     */
    @Nullable
    CachedObject adopt(Object object, Identity identity, Object key, Function<Object, ?> factory);

    /** Returns whether the store has a state of an object, also under a former name. */
    boolean exists(DurableClass type, Identity identity);

    /** Returns the first keys that follow {@code after}, or the very first keys if {@code after} is null. */
    List<String> keys(DurableClass type, @Nullable String after, int limit);

    default SortedSet<String> keys(DurableClass type) {
        return new TreeSet<>(keys(type, null, Integer.MAX_VALUE));
    }

    /** As {@link #keys(DurableClass, String, int)}, for the objects that may have undelivered messages. */
    List<String> undelivered(DurableClass type, @Nullable String after, int limit);

    /** Returns whether the transaction of another thread may be about to create or remove an object of a class. */
    default boolean mayChangeKeys(DurableClass type) {
        return false;
    }

    /** Returns whether other processes change the store too. */
    boolean hasOtherWriters();

    /** Removes an object durably, and returns whether it existed. */
    boolean remove(DurableClass type, Identity identity);

    /**
     * Removes an object if and when a transaction commits, and returns whether the object exists.
     *
     * @param find returns the object, after loading it if necessary; null if it does not exist
     */
    default boolean removeInTransaction(Identity identity, AtomicUnit unit, Supplier<@Nullable Object> find) {
        throw new RefusedCallException(
                identity + " cannot be removed within " + unit
                        + ", because it is replicated, or was constructed with new in a shared store. Remove it after the call");
    }

    /** Erases every trace of some objects. */
    void delete(List<Identity> identities);
}
