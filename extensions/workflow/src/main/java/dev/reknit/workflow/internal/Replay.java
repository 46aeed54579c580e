package dev.reknit.workflow.internal;

import dev.reknit.workflow.internal.StoredRecord.Kind;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The position of one execution in the history of its run: first among the stored records, and then after the records
 * that the execution appends.
 */
final class Replay {
    private final List<StoredRecord> stored;
    private int next = 1;
    private int size;
    private boolean resumed;
    private boolean progressed;

    Replay(List<StoredRecord> stored) {
        this.stored = stored;
        size = stored.size();
    }

    StoredRecord start() {
        return stored.get(0);
    }

    /** Returns the next stored record; null if all have been replayed. */
    @Nullable
    StoredRecord peek() {
        while (next < stored.size() && stored.get(next).kind() == Kind.BLOCK) {
            next++;
        }
        return next < stored.size() ? stored.get(next) : null;
    }

    /** Consumes the record that {@link #peek} has returned. */
    void advance() {
        next++;
        resumed = true;
    }

    /** Consumes the next record if it has the given kind and position; otherwise returns null. */
    @Nullable
    StoredRecord take(Kind kind, int position) {
        StoredRecord record = peek();
        if (record == null || record.kind() != kind || record.position() != position) {
            return null;
        }
        advance();
        return record;
    }

    boolean isOver() {
        return peek() == null;
    }

    /** Returns whether a record of an earlier execution has been replayed. */
    boolean isResumed() {
        return resumed;
    }

    /** Returns whether this execution has replayed all stored records, and has made no further progress yet. */
    boolean isAtStoredEnd() {
        return isOver() && !progressed;
    }

    /** Returns the number of records, which is the index of the next new one. */
    int size() {
        return size;
    }

    void appended(StoredRecord record) {
        size++;
        progressed |= record.kind() != Kind.CLOCK;
    }

    /** Returns the record with which the run was blocked before, for the same reason and without progress since. */
    @Nullable
    StoredRecord sameBlock(String reason) {
        for (int i = size - 1; i > 0 && i < stored.size() && stored.get(i).kind() == Kind.BLOCK; i--) {
            if (stored.get(i).name().equals(reason)) {
                return stored.get(i);
            }
        }
        return null;
    }
}
