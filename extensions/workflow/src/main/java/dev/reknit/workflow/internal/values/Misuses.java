package dev.reknit.workflow.internal.values;

import dev.reknit.RefusedCallException;
import dev.reknit.StateCaptureException;
import dev.reknit.workflow.internal.Misuse;
import dev.reknit.workflow.internal.StoredRun;
import java.util.Objects;
import java.util.function.Supplier;

/** Recognizes the exceptions with which Reknit reports a wrong use of workflows, and creates some of them. */
public final class Misuses {
    /**
     * Ends the message of the rejection of a key that another run has. It must not change, because it identifies that
     * rejection in the recorded exceptions of all releases.
     */
    public static final String KEY_IN_USE = " exists with other arguments. Repeat the same call, or use a new key";

    /** The limit for the names of messages and patches. */
    public static final int MAX_NAME_LENGTH = 200;

    private Misuses() {}

    public static boolean isKeyInUse(Throwable failure) {
        return failure instanceof RefusedCallException
                && String.valueOf(failure.getMessage()).endsWith(KEY_IN_USE);
    }

    public static boolean is(Throwable failure) {
        return failure instanceof Misuse
                || failure instanceof RefusedCallException
                || failure instanceof StateCaptureException;
    }

    /** Encodes or decodes a value of the application, and reports an unsupported one as a misuse. */
    public static <T> T checking(Supplier<T> coding) {
        try {
            return coding.get();
        } catch (IllegalArgumentException unsupported) {
            throw (IllegalArgumentException) Misuse.wrongArgument(String.valueOf(unsupported.getMessage()))
                    .initCause(unsupported);
        }
    }

    public static RefusedCallException stillCancelling(StoredRun run) {
        return new RefusedCallException(
                "The run " + run.key() + " of " + run.name()
                        + " is still being cancelled. Start it again after its end, outside of the transaction that cancels it");
    }

    public static void checkMessage(Object payload, String id) {
        Objects.requireNonNull(payload, "The payload is null. Send a value, such as true");
        Objects.requireNonNull(id, "The id of the message is null. Pass a unique string, such as a random UUID");
    }

    public static String checkedMessageName(String name) {
        if (isInvalidName(name)) {
            throw Misuse.wrongArgument("The name of a message must have 1 to " + MAX_NAME_LENGTH
                    + " characters, and no control characters or unpaired surrogates. Pass data in the payload");
        }
        return name;
    }

    public static boolean isInvalidName(String name) {
        return name.isEmpty()
                || name.length() > MAX_NAME_LENGTH
                || name.codePoints().anyMatch(Misuses::isUnstorable);
    }

    private static boolean isUnstorable(int codePoint) {
        return Character.isISOControl(codePoint) || Character.getType(codePoint) == Character.SURROGATE;
    }
}
