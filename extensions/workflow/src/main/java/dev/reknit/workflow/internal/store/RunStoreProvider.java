package dev.reknit.workflow.internal.store;

import org.jspecify.annotations.Nullable;

/**
 * A service that holds the runs of stores that several processes share.
 *
 * @hidden Internal; not part of the API.
 */
public interface RunStoreProvider {
    /** Opens the runs of a configured store; null if it is not of this provider's kind. */
    @Nullable
    RunStore open(String store);
}
