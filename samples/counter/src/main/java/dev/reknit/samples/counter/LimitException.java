package dev.reknit.samples.counter;

/** Thrown when the counter would exceed its limit. */
public final class LimitException extends RuntimeException {
    private static final long serialVersionUID = 1;

    LimitException(int limit) {
        super("the counter would pass " + limit);
    }
}
