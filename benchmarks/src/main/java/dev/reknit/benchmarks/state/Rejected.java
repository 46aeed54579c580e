package dev.reknit.benchmarks.state;

/** The exception of a failing call. It is preallocated without a stack trace, which would dominate the measurement. */
final class Rejected extends RuntimeException {
    private static final long serialVersionUID = 1;

    static final Rejected NOW = new Rejected();

    private Rejected() {
        super("rejected", null, false, false);
    }
}
