package dev.reknit.scenarios;

/** The exception that a {@link Script} throws for a failing attempt. */
public final class Fault extends RuntimeException {
    private static final long serialVersionUID = 1;

    private final int attempt;

    Fault(int attempt) {
        super("attempt " + attempt);
        this.attempt = attempt;
    }

    /** The number of the attempt that failed, from 1. */
    public int attempt() {
        return attempt;
    }
}
