package dev.reknit.runtime.durable.history;

import dev.reknit.runtime.backup.Backup;
import java.time.Instant;

/**
 * A moment in the history of a store, given as a time, a position, or the end of a backup, which has both.
 *
 * @param time includes all calls that had returned by then, and none that began later; {@link Instant#MAX} if only
 *     the position counts
 * @param position the last included journal position; {@link Long#MAX_VALUE} if only the time counts
 */
public record Moment(Instant time, long position) {
    /** Returns the moment at which a backup ended. */
    public static Moment of(Backup backup) {
        return new Moment(backup.ended(), backup.position());
    }

    public boolean isTime() {
        return position == Long.MAX_VALUE;
    }

    /** Returns whether the <i>backup</i> precedes this moment: it is intact, and contains nothing later. */
    public boolean isBefore(Backup backup) {
        return !backup.ended().isAfter(time) && backup.position() <= position && !backup.hasDamagedStore();
    }

    /** Returns whether the <i>backup</i> follows this moment, and so contains everything up to it. */
    public boolean isBehind(Backup backup) {
        return isTime() ? backup.begun().isAfter(time) : backup.position() >= position;
    }
}
