package dev.reknit.runtime.store;

import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A store that several processes use together. Each object has its own {@link Store}, and belongs to one process at a
 * time. Thread-safe.
 *
 * @hidden Internal; not part of the API.
 */
public interface SharedStore extends AutoCloseable {
    /**
     * The identity of an object.
     *
     * @param name the stored name of its class
     * @param key null for a singleton
     */
    record Member(String name, @Nullable String key) {}

    /**
     * Opens or creates the store of an object. This process owns the object until it closes that store, or exits.
     *
     * @param formerNames the former names of the class; data stored under one of them moves to the new name
     * @throws StoreLockedException if the object belongs to another process, which the message names
     * @throws StoreException if it cannot be opened
     */
    Store open(Member object, List<String> formerNames);

    /**
     * The terms on which a process acquires an object.
     *
     * @param formerNames as for {@link SharedStore#open}
     * @param movable whether this process hands the object over on request, and waits for any holder
     * @param hasOutbox whether the object counts as {@link SharedStore#undelivered} until it is drained
     * @param whenWanted runs repeatedly while another process waits for the object, and when it is lost; must not block
     * @param whileWaiting runs repeatedly while this thread waits for another process, and may throw to end that
     */
    record Request(
            List<String> formerNames, boolean movable, boolean hasOutbox, Runnable whenWanted, Runnable whileWaiting) {}

    /** An acquired object. Closing its store releases it. */
    interface Ownership {
        /** Returns the object's store. */
        Store store();

        /** Returns whether no other process can have taken the object, without asking the server. */
        default boolean isCertain() {
            return store().failure() == null;
        }

        /** Drops the data that was prefetched for recovery. */
        default void recovered() {}

        /** Notes, right before the release, that the object's outboxes are empty. */
        default void drained() {}
    }

    /** As {@link #open}, on the given terms. */
    default Ownership acquire(Member object, Request request) {
        Store store = open(object, request.formerNames());
        return () -> store;
    }

    /** Returns whether an object is saved, or alive in some process. */
    default boolean contains(Member object) {
        return objects().contains(object);
    }

    /**
     * Returns a page of the sorted keys of a class. The page starts after the key {@code after}, or at the beginning if
     * that is null.
     */
    default List<String> keys(String name, @Nullable String after, int limit) {
        return objects().stream()
                .filter(each -> each.name().equals(name))
                .flatMap(each -> Stream.ofNullable(each.key()))
                .filter(each -> after == null || each.compareTo(after) > 0)
                .sorted()
                .limit(limit)
                .toList();
    }

    /** As {@link #keys}, for the objects that no process holds and that may have messages in an outbox. */
    default List<String> undelivered(String name, @Nullable String after, int limit) {
        return List.of();
    }

    /** Signals that {@link #close} is about to be called, which releases all objects at once. */
    default void beginClosing() {}

    /**
     * Returns the objects that have any stored data.
     *
     * @throws StoreException if they cannot be listed
     */
    List<Member> objects();

    /**
     * Deletes all data of an object whose store is not open in this process. Does nothing if there is none.
     *
     * @throws StoreLockedException if the object belongs to another process
     * @throws StoreException if it cannot be deleted
     */
    void delete(Member object);

    /** Closes the shared store. The stores of its objects must already be closed. */
    @Override
    void close();
}
