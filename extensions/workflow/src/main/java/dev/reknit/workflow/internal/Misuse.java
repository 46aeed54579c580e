package dev.reknit.workflow.internal;

import dev.reknit.RefusedCallException;
import dev.reknit.StateCaptureException;
import java.util.function.Supplier;

/** Marks the exceptions with which Reknit reports a wrong use of workflows. They block a run, and never fail it. */
interface Misuse {
    /**
     * Ends the message of the one rejection that depends on data. It must not change, because it identifies that
     * rejection in the recorded exceptions of all releases.
     */
    String KEY_IN_USE = " exists with other arguments. Repeat the same call, or use a new key";

    static boolean isKeyInUse(Throwable failure) {
        return failure instanceof RefusedCallException
                && String.valueOf(failure.getMessage()).endsWith(KEY_IN_USE);
    }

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
