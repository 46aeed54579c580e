package dev.reknit.runtime.store;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A place where each object has a store of its own, so that several processes use it together: an object belongs to one of them at a time. Safe for use
 * by several threads.
 *
 * @hidden Internal; not part of the API.
 */
public interface SharedStore extends AutoCloseable {
    /**
     * What an object is known by.
     *
     * @param name of its class
     * @param key null if it is the only one
     */
    record Member(String name, @Nullable String key) {}

    /**
     * Opens the store of an object, or begins one. It belongs to this process until it is closed, or the process has ended.
     *
     * @param formerNames that the class had; what is there under one of them goes on under the new name
     * @throws StoreLockedException if the object belongs to another process, which the message names
     * @throws StoreException if it cannot be opened
     */
    Store open(Member object, List<String> formerNames);

    /**
     * The objects that there is anything of.
     *
     * @throws StoreException if they cannot be listed
     */
    List<Member> objects();

    /**
     * Deletes all that there is of an object, whose store is not open here; does nothing if there is nothing.
     *
     * @throws StoreLockedException if the object belongs to another process
     * @throws StoreException if it cannot be deleted
     */
    void delete(Member object);

    /** Lets go of the place, when the stores of its objects are closed. */
    @Override
    void close();
}
