package dev.reknit.async.internal;

/**
 * Stands in for the failure that Vert.x 4 creates from a message, as in {@code Future.failedFuture("busy")}. That is no
 * {@link Exception}, so by default it would cause neither a retry nor a failover. The caller receives the original.
 */
final class MessageFailure extends RuntimeException {
    private static final long serialVersionUID = 1;

    private final Throwable original;

    private MessageFailure(Throwable original) {
        super(original.getMessage(), original, /* enableSuppression= */ false, /* writableStackTrace= */ false);
        this.original = original;
    }

    /** Describes the original, so that a log names no internal class. */
    @Override
    public String toString() {
        return original.toString();
    }

    /** Returns the failure of an attempt as the policies see it. */
    static Throwable wrap(Throwable failure) {
        return failure.getClass().getName().equals("io.vertx.core.impl.NoStackTraceThrowable")
                        && !(failure instanceof Exception)
                ? new MessageFailure(failure)
                : failure;
    }

    /** Returns the failure of a call as the caller sees it. */
    static Throwable unwrap(Throwable failure) {
        return failure instanceof MessageFailure wrapper ? wrapper.original : failure;
    }
}
