package dev.reknit.workflow.internal;

import dev.reknit.RefusedCallException;
import dev.reknit.StateCaptureException;
import java.util.function.Supplier;

/** Marks the exceptions with which Reknit reports a wrong use of workflows. They block a run, and never fail it. */
interface Misuse {
    static boolean is(Throwable failure) {
        return failure instanceof Misuse
                || failure instanceof RefusedCallException
                || failure instanceof StateCaptureException;
    }

    /** Encodes or decodes a value of the application, and reports an unsupported one as a misuse. */
    static <T> T checking(Supplier<T> coding) {
        try {
            return coding.get();
        } catch (IllegalArgumentException unsupported) {
            throw (Argument) new Argument(String.valueOf(unsupported.getMessage())).initCause(unsupported);
        }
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
