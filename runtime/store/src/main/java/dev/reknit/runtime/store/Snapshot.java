package dev.reknit.runtime.store;

import java.time.Instant;

/**
 * A stored snapshot.
 *
 * @param number rises from one snapshot to the next, from 1
 * @param position the last journal record that it covers; 0 for none
 * @param created when its writing began
 * @param bytes its size
 * @apiNote SPI, for authors of extensions.
 */
public record Snapshot(long number, long position, Instant created, long bytes) {
    static final String SUFFIX = ".snapshot";

    String file() {
        return file(number);
    }

    /** Returns the file name of the snapshot with a number. */
    public static String file(long number) {
        return Segments.name(number, SUFFIX);
    }

    static Snapshot of(FileHeader header, long bytes) {
        return new Snapshot(header.number(), header.extent(), Instant.ofEpochMilli(header.created()), bytes);
    }
}
