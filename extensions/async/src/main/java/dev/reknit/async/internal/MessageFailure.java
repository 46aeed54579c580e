package dev.reknit.async.internal;

/**
 * The stored form of a failure that Vert.x 4 created from a message. Nothing throws it, but a workflow run may have
 * recorded it, so its name and its field must stay.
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
}
