package dev.reknit.runtime.backup;

import java.time.Duration;
import java.time.Instant;
import java.util.SplittableRandom;

/**
 * Spreads the reading of a repository over 30 days. Each part has a fixed moment in that cycle, so it is read once in
 * every cycle, however often backups are made and whatever else the repository gains or loses.
 */
final class VerificationRotation {
    private static final long CYCLE_MILLIS = Duration.ofDays(30).toMillis();

    private VerificationRotation() {}

    /** Returns whether the moment of a part, given by any number that identifies it, lies after {@code since}. */
    static boolean isDue(long part, Instant since, Instant now) {
        long moment = new SplittableRandom(part).nextLong(CYCLE_MILLIS);
        return Math.floorDiv(now.toEpochMilli() - moment, CYCLE_MILLIS)
                > Math.floorDiv(since.toEpochMilli() - moment, CYCLE_MILLIS);
    }
}
