package dev.reknit.runtime.quorum;

/** A quorum could not do what it was asked. A change that ends so may have been made, or be made yet: read the value. */
public final class QuorumException extends IllegalStateException {
    private static final long serialVersionUID = 1;

    QuorumException(String message) {
        super(message);
    }
}
