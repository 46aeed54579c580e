package dev.reknit.cli.exit;

/** Thrown when a command cannot do its job. The message has the reason and the remedy. */
public final class CannotException extends RuntimeException {
    private static final long serialVersionUID = 1;

    public CannotException(String message) {
        super(message, null, false, true);
    }
}
