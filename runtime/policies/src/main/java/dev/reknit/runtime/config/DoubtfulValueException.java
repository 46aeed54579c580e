package dev.reknit.runtime.config;

/** Thrown for an ambiguous value, instead of guessing its meaning. */
final class DoubtfulValueException extends IllegalArgumentException {
    private static final long serialVersionUID = 1;

    /**
     * Creates an exception.
     *
     * @param message the possible meanings, and how to write each
     */
    DoubtfulValueException(String message) {
        super(message);
    }
}
