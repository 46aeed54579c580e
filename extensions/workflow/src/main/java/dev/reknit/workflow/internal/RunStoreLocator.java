package dev.reknit.workflow.internal;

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
}
