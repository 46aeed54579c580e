package dev.reknit.runtime.internal;

/**
 * Thrown when a path or URL is rejected. The message contains the value with its secrets masked, the cause and the
 * remedy.
 */
public final class LocationException extends IllegalArgumentException {
    private static final long serialVersionUID = 1;

    private final String reason;

    LocationException(String value, String reason) {
        super("\"" + Redaction.of(value) + "\": " + reason);
        this.reason = reason;
    }

    /** Returns the cause and the remedy without the rejected value, for callers that display the value themselves. */
    public String reason() {
        return reason;
    }
}
