package dev.reknit.runtime.store.internal;

import dev.reknit.runtime.store.Folder;
import dev.reknit.runtime.store.SharedStore.Member;
import java.util.List;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * A service that reads and writes all objects of a shared store at once, for the command line. Its methods throw
 * {@link dev.reknit.runtime.store.StoreException} if the database fails.
 */
public interface SharedStoreLocator {
    /** Returns whether this locator handles a location. */
    boolean knows(String place);

    /** Returns whether a location is a whole shared store. */
    boolean isShared(String place);

    /** Returns whether a place names an object of a shared store that its database does not have. */
    boolean lacksStoreOfObject(String place);

    /** Returns the object of a shared store that a location names, whether or not it exists; null for any other. */
    @Nullable
    Member object(String place);

    /**
     * Describes a live process that may use the store at a location, shared or not; null if there is none. Waits until
     * each lease in question has been renewed or has expired.
     */
    @Nullable
    String user(String place);

    /** Begins a transaction that sees a shared store as of one moment, and changes nothing. */
    Transaction read(String place);

    /**
     * Begins a transaction that fills a shared store, and creates the store if there is none.
     *
     * @return null if the location has a store that is not shared
     */
    @Nullable
    Transaction write(String place);

    /** One transaction on a shared store. It sees its own writes. Closing it without a commit rolls it back. */
    interface Transaction extends AutoCloseable {
        /** Returns the objects that have files, in no particular order. */
        List<Member> objects();

        /** Passes the files of some of the {@link #objects} to a consumer, in the given order. Holds few at a time. */
        void read(List<Member> objects, BiConsumer<Member, Folder> to);

        /** Adds an object that the store does not have. */
        void add(Member object, Folder files, boolean mayHaveMessages);

        void commit();

        @Override
        void close();
    }
}
