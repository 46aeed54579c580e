package dev.reknit.runtime.config;

import java.nio.file.AccessDeniedException;
import java.nio.file.NoSuchFileException;

/**
 * A configuration file that exists, but whose settings are unknown because reading it failed.
 *
 * @param reason text only, because the stack trace of a cached exception would keep class loaders alive
 */
record UnreadFile(String name, String reason) {
    static UnreadFile of(String name, Exception cause) {
        // Describe these two exceptions in words, because their message is only the path.
        if (cause instanceof AccessDeniedException) {
            return new UnreadFile(name, "permission denied");
        }
        if (cause instanceof NoSuchFileException) {
            return new UnreadFile(name, "it refers to a missing file");
        }
        return new UnreadFile(name, String.valueOf(cause.getMessage()));
    }
}
