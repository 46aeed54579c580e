package dev.reknit.jdbc.shared;

import java.util.concurrent.ThreadLocalRandom;

/**
 * Identifies a committed state of an object.
 *
 * @param id of its row, and of its folder; 0 if it has none
 * @param number rises with each write
 * @param stamp is random, so that a commit differs from one with the same number that was rolled back or lost
 */
record RowVersion(long id, long number, long stamp) {
    static final RowVersion ABSENT = new RowVersion(0, 0, 0);

    /** Returns whether nothing was ever written, whether or not a row exists. */
    boolean isBlank() {
        return number == 0;
    }

    boolean hasSameState(RowVersion other) {
        return equals(other) || (isBlank() && other.isBlank());
    }

    RowVersion after(int writes) {
        return new RowVersion(id, number + writes, ThreadLocalRandom.current().nextLong());
    }
}
