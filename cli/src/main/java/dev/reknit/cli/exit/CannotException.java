package dev.reknit.cli.exit;

/** A command cannot do what it is asked for; the message says why, and what would help. */
public final class CannotException extends RuntimeException {
    private static final long serialVersionUID = 1;

    public CannotException(String message) {
        super(message, null, false, true);
    }
}
