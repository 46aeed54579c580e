package dev.reknit.runtime.input;

import java.io.IOException;

/**
 * Tracks whether attempts have read from a stream or reader, and resets that source to its mark. Resetting works until
 * an attempt sets its own mark.
 */
final class Position implements Input {
    /** The read limit of the mark: how much a stream may have to buffer for another attempt. */
    static final int MAX_KEPT = 128 * 1024;

    /** The stream or reader that attempts receive, which reports their reads here. */
    private final Object wrapper;

    private final Resettable source;

    /** Whether the source has a mark at the start of the input. */
    private boolean marked;

    /** Whether input has been consumed since the start or the last reset. */
    private boolean moved;

    /** Whether consumed input could not be rewound. */
    private boolean spent;

    /** A source that can be reset to its mark. */
    interface Resettable {
        /** Resets the source. */
        void reset() throws IOException;
    }

    Position(Object wrapper, Resettable source, boolean marked) {
        this.wrapper = wrapper;
        this.source = source;
        this.marked = marked;
    }

    /**
     * Records a read, a skip or a close.
     *
     * @param read the result of the read; a negative value means the end of the input, and does not count as consuming
     *     input, because the next attempt reaches the same end
     * @return {@code read}
     */
    int moved(int read) {
        moved |= read >= 0;
        return read;
    }

    /**
     * Records that an attempt sets its own mark. After a read, the new mark replaces the mark at the start of the
     * input, so rewinding becomes impossible.
     *
     * @param limit the attempt's read limit
     * @return the read limit to use
     */
    int mark(int limit) {
        marked &= !moved;
        return marked ? Math.max(limit, MAX_KEPT) : limit;
    }

    @Override
    public Object given() {
        return wrapper;
    }

    @Override
    public boolean rewind() {
        if (moved && !spent) {
            spent = !tryReset();
            moved = spent;
        }
        return !spent;
    }

    private boolean tryReset() {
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
     * Rejects further reads once a failed attempt has consumed input that could not be rewound: the remainder is not
     * what the caller passed.
     *
     * @throws IOException in that case
     */
    void check() throws IOException {
        if (spent) {
            throw new IOException("a failed attempt has already consumed this input, and it cannot be rewound");
        }
    }
}
