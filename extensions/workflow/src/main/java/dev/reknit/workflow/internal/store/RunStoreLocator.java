package dev.reknit.workflow.internal.store;

import dev.reknit.runtime.store.KeyProvider;
import org.jspecify.annotations.Nullable;

/**
 * A service that opens the runs of a shared store for the command line.
 *
 * @hidden Internal; not part of the API.
 */
public interface RunStoreLocator {
    /** Opens the runs at a URL, without a lease; null if the URL is of another kind, or its store shares no runs. */
    @Nullable
    RunStore locate(String url, @Nullable KeyProvider keys);

    /**
     * Returns the runs of a shared store within the transaction that copies its objects; null if the transaction is of
     * another kind.
     *
     * @param keys decrypt the payloads that are read, and encrypt those that are written; null for none
     */
    default @Nullable Copy copy(AutoCloseable transaction, @Nullable KeyProvider keys) {
        return null;
    }

    /** The runs of a shared store, as the source or the target of a copy. */
    interface Copy extends RunStore.Sink {
        /** Passes all runs and messages to a sink, and finishes the sink. */
        void copyTo(RunStore.Sink to);

        /** Returns whether any payload is encrypted. */
        boolean isEncrypted();
    }
}
