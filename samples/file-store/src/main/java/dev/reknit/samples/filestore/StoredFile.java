package dev.reknit.samples.filestore;

import java.time.Instant;

/** One version of a file. Never changed. */
final class StoredFile {
    private final byte[] content;
    private final long revision;
    private final Instant written;

    StoredFile(byte[] content, long revision, Instant written) {
        this.content = content;
        this.revision = revision;
        this.written = written;
    }

    /** Returns the content, which the caller must not modify. */
    byte[] content() {
        return content;
    }

    /** Returns the number of the change that wrote this version. */
    long revision() {
        return revision;
    }

    /** Returns the time at which this version was stored. */
    Instant written() {
        return written;
    }
}
