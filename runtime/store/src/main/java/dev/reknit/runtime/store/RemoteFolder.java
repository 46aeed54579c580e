package dev.reknit.runtime.store;

import dev.reknit.runtime.lock.LeaseStore;
import java.io.IOException;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A folder on a server. Unlike a failed disk, a server recovers and knows which writes it has committed, so the log
 * survives an outage.
 *
 * @hidden Internal; not part of the API.
 */
public interface RemoteFolder extends Folder {
    /** An operation was rejected during an outage, and can be repeated. */
    final class UnavailableException extends IOException {
        private static final long serialVersionUID = 1;

        /** Creates the exception with the message of its cause. */
        public UnavailableException(IOException cause) {
            super(cause.getMessage(), cause);
        }
    }

    /** Returns why the server is unavailable, or null. The folder reconnects by itself. */
    @Nullable
    String outage();

    /** Notifies a listener when the folder can never be written again. */
    void onFailure(Consumer<IOException> listener);

    /** Makes the next outage a permanent failure. */
    void failOnOutage();

    /** Opens a lock store on the same server, with the properties under {@code reknit.locks}. */
    LeaseStore openLocks(Map<String, String> settings);
}
