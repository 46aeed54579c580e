package dev.reknit.runtime.store;

import dev.reknit.Durability;
import java.time.Duration;

/**
 * The settings of a journal.
 *
 * @param segmentBytes the size of a segment, 512 to 268,435,456, a multiple of 8; a segment must have room for its own
 *     header of 128 bytes, and for a record with its header of 24 bytes
 * @param batchBytes the number of unwritten bytes at which appending blocks; 64 to 268,435,456
 * @param groupDelay how long a record of {@link Durability#GROUP} waits at most for concurrent calls, 0 s to 1 min
 * @param asyncDelay how long a record of {@link Durability#ASYNC} waits to be fsynced, 0 s to 1 min
 */
public record LogSettings(int segmentBytes, int batchBytes, Duration groupDelay, Duration asyncDelay) {
    private static final int MIN_SEGMENT = 512;
    static final int LARGEST_SEGMENT = 1 << 28;
    private static final int MIN_BATCH = 64;
    private static final Duration LONGEST_DELAY = Duration.ofMinutes(1);

    /** The defaults: segments of 16 MiB, batches of 8 MiB, a group delay of 1 ms, and an async delay of 10 ms. */
    public static final LogSettings DEFAULTS =
            new LogSettings(16 << 20, 8 << 20, Duration.ofMillis(1), Duration.ofMillis(10));

    /**
     * Checks the ranges.
     *
     * @throws IllegalArgumentException naming the value found and the values allowed
     */
    public LogSettings {
        if (segmentBytes < MIN_SEGMENT || segmentBytes > LARGEST_SEGMENT || segmentBytes % 8 != 0) {
            throw new IllegalArgumentException("segmentBytes = " + segmentBytes + "; allowed: a multiple of 8 from "
                    + MIN_SEGMENT + " to " + LARGEST_SEGMENT);
        }
        if (batchBytes < MIN_BATCH || batchBytes > LARGEST_SEGMENT) {
            throw new IllegalArgumentException(
                    "batchBytes = " + batchBytes + "; allowed: " + MIN_BATCH + " to " + LARGEST_SEGMENT);
        }
        check("groupDelay", groupDelay);
        check("asyncDelay", asyncDelay);
    }

    private static void check(String name, Duration delay) {
        if (delay.isNegative() || delay.compareTo(LONGEST_DELAY) > 0) {
            throw new IllegalArgumentException(name + " = " + delay + "; allowed: PT0S to " + LONGEST_DELAY);
        }
    }

    /** Returns a copy with segments of another size. */
    public LogSettings withSegmentBytes(int bytes) {
        return new LogSettings(bytes, batchBytes, groupDelay, asyncDelay);
    }

    /** Returns a copy with another batch size. */
    public LogSettings withBatchBytes(int bytes) {
        return new LogSettings(segmentBytes, bytes, groupDelay, asyncDelay);
    }

    /** Returns a copy with another delay of {@link Durability#GROUP}. */
    public LogSettings withGroupDelay(Duration delay) {
        return new LogSettings(segmentBytes, batchBytes, delay, asyncDelay);
    }

    /** Returns a copy with another delay of {@link Durability#ASYNC}. */
    public LogSettings withAsyncDelay(Duration delay) {
        return new LogSettings(segmentBytes, batchBytes, groupDelay, delay);
    }

    /** Returns the maximum size of a record's data, in bytes. */
    public int maxRecordBytes() {
        return segmentBytes - FileHeader.BYTES - Frame.HEADER;
    }

    long delayNanos(Durability durability) {
        return switch (durability) {
            case SYNC -> 0;
            case GROUP -> groupDelay.toNanos();
            case ASYNC -> asyncDelay.toNanos();
        };
    }
}
