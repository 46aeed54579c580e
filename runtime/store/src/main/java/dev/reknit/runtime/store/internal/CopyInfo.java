package dev.reknit.runtime.store.internal;

import org.jspecify.annotations.Nullable;

/**
 * The place of a copy in the history of its store.
 *
 * @param lastRecord the last position of the copy, without a final mark of a clean close. That mark is not shipped, so
 *     it does not separate a backup from the history of a later takeover
 * @param copyId as {@link dev.reknit.runtime.store.StoreLayout#copyId} returned it for the store; null if unknown
 * @param isRecorded false if an earlier release has made the copy, or the store's history was unknown
 */
public record CopyInfo(
        History history, long lastRecord, @Nullable String copyId, boolean isRecorded) {
    /** Returns the last position up to which this copy has the records of a history. */
    public long reachIn(History other) {
        return Math.min(lastRecord, history.sharedWith(other));
    }

    /** Returns whether all data of the copy belongs to a history. */
    public boolean leadsTo(History other) {
        return lastRecord <= history.sharedWith(other);
    }
}
