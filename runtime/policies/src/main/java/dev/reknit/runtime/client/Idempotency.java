package dev.reknit.runtime.client;

import org.jspecify.annotations.Nullable;

/**
 * What an annotation, an argument or an outcome shows about the idempotency of its requests. The
 * constants are ordered from the weakest claim to the strongest.
 */
public enum Idempotency {
    /** No request is visible. */
    NO_REQUEST,
    /** All requests are idempotent. */
    IDEMPOTENT,
    /** A request is not idempotent. */
    NOT_IDEMPOTENT;

    /**
     * Classifies the name of an HTTP method by RFC 9110, section 9.2.2, which includes the safe methods of other
     * specifications. Null or empty stands for no request.
     */
    public static Idempotency ofMethod(@Nullable Object name) {
        return switch (name == null ? "" : name.toString()) {
            // Spring reports UNKNOWN for a response that was built without a request.
            case "", "UNKNOWN" -> NO_REQUEST;
            case "GET", "HEAD", "OPTIONS", "TRACE", "PUT", "DELETE" -> IDEMPOTENT;
            case "QUERY", "PROPFIND", "REPORT", "SEARCH" -> IDEMPOTENT;
            default -> NOT_IDEMPOTENT;
        };
    }

    /** Combines the claims about two requests that are both sent. */
    public Idempotency and(Idempotency other) {
        return compareTo(other) >= 0 ? this : other;
    }
}
