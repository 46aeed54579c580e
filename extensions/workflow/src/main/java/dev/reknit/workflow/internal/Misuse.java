package dev.reknit.workflow.internal;

/**
 * Marks the exceptions with which Reknit reports a wrong use of workflows. They block a run, and never fail it.
 *
 * @hidden Internal; not part of the API.
 */
public interface Misuse {
    static IllegalArgumentException wrongArgument(String message) {
        return new Argument(message);
    }

    static IllegalStateException wrongPlace(String message) {
        return new Place(message);
    }

    /** A wrong argument. */
    final class Argument extends IllegalArgumentException implements Misuse {
        private static final long serialVersionUID = 1;

        Argument(String message) {
            super(message);
        }
    }

    /** A call at the wrong place. */
    final class Place extends IllegalStateException implements Misuse {
        private static final long serialVersionUID = 1;

        Place(String message) {
            super(message);
        }
    }
}
