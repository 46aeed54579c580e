package dev.reknit.samples.assistant.standin;

/** The reaction of a stand-in to a request. */
public sealed interface Reply {

    /** An answer that costs a number of tokens. A stream has one element for each word. */
    record Text(String text, int tokens) implements Reply {}

    /** The call of a tool, with its arguments in JSON. */
    record Call(String tool, String arguments, int tokens) implements Reply {}

    /** An error response. The header {@code Retry-After} is omitted if it is empty. */
    record Failure(int status, String type, String retryAfter) implements Reply {}

    /** An answer that breaks off after some words. Without a stream, nothing is sent before. */
    record Broken(String text, Break how) implements Reply {}

    enum Break {
        /** The server ends the response cleanly, but before the end of the answer. */
        END,
        /** The server closes the connection. */
        DISCONNECT,
        /** The server sends an error event. */
        ERROR,
        /** The server sends nothing more until it is closed. */
        STALL
    }
}
