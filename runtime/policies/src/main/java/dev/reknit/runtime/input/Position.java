package dev.reknit.runtime.input;

import java.io.IOException;

/**
 * How far attempts have read something that may be marked. The mark is ours until an attempt sets one itself.
 */
final class Position {
    /** How much a marked stream may have to keep for another attempt. */
    static final int MOST_KEPT = 128 * 1024;

    private final Resettable source;
    private boolean marked;
    private boolean moved;
    private boolean spent;

    /** What goes back to its mark. */
    interface Resettable {
        /** Goes back. */
        void reset() throws IOException;
    }

    Position(Resettable source, boolean marked) {
        this.source = source;
        this.marked = marked;
    }

    /**
     * Something was read, or it was closed.
     *
     * @param read what was read, or how much; negative for the end, which another attempt finds as well
     */
    void moved(int read) {
        moved |= read >= 0;
    }

    /**
     * An attempt sets a mark, and so takes ours away, unless it has read nothing yet.
     *
     * @param limit how much it has kept
     * @return how much is to be kept
     */
    int mark(int limit) {
        marked &= !moved;
        return marked ? Math.max(limit, MOST_KEPT) : limit;
    }

    /** See {@link Input#rewind}. */
    boolean rewind() {
        if (moved && !spent) {
            spent = !isReset();
            moved = spent;
        }
        return !spent;
    }

    private boolean isReset() {
        if (!marked) {
            return false;
        }
        try {
            source.reset();
            return true;
        } catch (IOException tooFar) {
            return false;
        }
    }

    /**
     * Refuses to be read on where an attempt has failed that could not be undone: what is left is not what the caller gave.
     *
     * @throws IOException always then
     */
    void check() throws IOException {
        if (spent) {
            throw new IOException("a failed attempt has already consumed this input, and it cannot be rewound");
        }
    }
}
