package dev.reknit.samples.mirrorsync.client;

import java.io.IOException;

/** Thrown when downloaded content fails verification. */
public final class CorruptedException extends IOException {
    private static final long serialVersionUID = 1;

    CorruptedException(String message) {
        super(message);
    }
}
