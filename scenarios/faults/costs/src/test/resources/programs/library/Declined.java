package org.library;

/** An expected failure, without the cost of a stack trace. */
public class Declined extends RuntimeException {
    public Declined() {
        super(null, null, true, false);
    }

    /** Runs a call that may be declined. Its rollback must be complete. */
    public static void tolerate(Runnable call) {
        try {
            call.run();
        } catch (Declined declined) {
            if (declined.getSuppressed().length > 0) {
                throw new AssertionError(declined);
            }
        }
    }
}
