package dev.reknit.runtime.quorum;

/**
 * Thrown when a quorum operation fails. A failed change may have taken effect, or may still take effect later. Read the
 * value to find out.
 */
public final class QuorumException extends IllegalStateException {
    private static final long serialVersionUID = 1;

    QuorumException(String message) {
        super(message);
    }
}
