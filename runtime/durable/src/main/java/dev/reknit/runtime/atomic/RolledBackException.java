package dev.reknit.runtime.atomic;

/** The application has rolled back the database transaction of an atomic call, so its objects are rolled back too. */
public final class RolledBackException extends RuntimeException {
    private static final long serialVersionUID = 1;

    /** Creates the exception without a stack trace, since it reports no fault. */
    public RolledBackException() {
        super("the transaction was rolled back", null, false, false);
    }
}
