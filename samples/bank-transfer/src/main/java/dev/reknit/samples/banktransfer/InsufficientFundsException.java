package dev.reknit.samples.banktransfer;

/** Thrown when a withdrawal exceeds the balance. */
final class InsufficientFundsException extends RuntimeException {
    private static final long serialVersionUID = 1;

    InsufficientFundsException(String message) {
        super(message);
    }
}
