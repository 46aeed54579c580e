package dev.reknit.runtime.durable.lifecycle;

import dev.reknit.runtime.durable.format.StoredClasses;
import dev.reknit.runtime.store.Neighbours;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Finds other stores by name, so that a store can resolve the two-phase commits that it has shared with them. */
public interface OtherStores {
    /** For a store that is only read or erased, and resolves no transaction. */
    OtherStores NONE = new OtherStores() {
        @Override
        public DurableStore open(String name, @Nullable ClassLoader loader) {
            throw new IllegalStateException("Store " + name + " cannot be opened from here");
        }

        @Override
        public @Nullable DurableStore ifOpen(String name) {
            return null;
        }
    };

    /** Passes the classes of another store to a check, without locking it. Does nothing if it cannot have any. */
    default void inspect(String name, Neighbours neighbours, Consumer<StoredClasses> check) {}

    /** Returns a local store, and opens it if necessary. */
    DurableStore open(String name, @Nullable ClassLoader loader);

    @Nullable
    DurableStore ifOpen(String name);
}
