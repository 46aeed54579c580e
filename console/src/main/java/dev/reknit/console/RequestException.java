package dev.reknit.console;

/**
 * A request that cannot be answered. The page shows the message.
 *
 * @hidden Internal; not part of the API.
 */
public final class RequestException extends RuntimeException {
    private static final long serialVersionUID = 1;

    private final int status;

    /** Reports a request with invalid parameters, or for data that cannot be read. */
    public RequestException(String message) {
        this(422, message);
    }

    RequestException(int status, String message) {
        super(message, null, false, false);
        this.status = status;
    }

    int status() {
        return status;
    }
}
