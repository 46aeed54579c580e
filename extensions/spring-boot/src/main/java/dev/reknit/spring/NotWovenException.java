package dev.reknit.spring;

/** Thrown when annotated beans are not woven. The message names them, and the fix. */
public final class NotWovenException extends IllegalStateException {
    private static final long serialVersionUID = 1;

    NotWovenException(String message) {
        super(message);
    }
}
