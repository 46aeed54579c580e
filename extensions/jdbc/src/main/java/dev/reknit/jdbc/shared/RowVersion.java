package dev.reknit.jdbc.shared;

import java.util.concurrent.ThreadLocalRandom;
import org.jspecify.annotations.Nullable;

/**
 * Identifies a committed state of an object.
 *
 * @param id of its row, and of its folder; 0 if it has none
 * @param number rises with each commit. It rises by a random step, and the pieces are numbered by it, so that a commit
 *     differs from one with the same bytes that was rolled back or lost
 * @param stamp the upper 40 bits of the {@link ObjectFiles#checksum}, then 24 bits of the writer's declarations. It is
 *     random if the writer does not know the checksum
 */
record RowVersion(long id, long number, long stamp) {
    static final RowVersion ABSENT = new RowVersion(0, 0, 0);

    /** Leaves room for 2^44 commits. */
    private static final int MAX_STEP = 1 << 20;

    private static final long DECLARATIONS = (1 << 24) - 1;

    /** Returns whether nothing was ever written, whether or not a row exists. */
    boolean isBlank() {
        return number == 0;
    }

    boolean hasSameState(RowVersion other) {
        return equals(other) || (isBlank() && other.isBlank());
    }

    /** Returns the number of a commit that follows this version. Its writes have the numbers up to that one. */
    long nextNumber(int writes) {
        return number + writes + ThreadLocalRandom.current().nextInt(MAX_STEP);
    }

    /** @param files null if they are not known */
    static long stamp(@Nullable ObjectFiles files, int declarations) {
        return files == null
                ? ThreadLocalRandom.current().nextLong()
                : (files.checksum() & ~DECLARATIONS) | (declarations & DECLARATIONS);
    }

    boolean describes(ObjectFiles files) {
        return files.hasContents() && ((stamp ^ files.checksum()) & ~DECLARATIONS) == 0;
    }

    boolean hasDeclarations(int declarations) {
        return ((stamp ^ declarations) & DECLARATIONS) == 0;
    }
}
