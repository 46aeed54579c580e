package dev.reknit.runtime.internal;

/** Keeps a lack of memory or stack from being mistaken for a lasting defect, such as a missing class. */
public final class TransientErrors {
    private static final int MAX_CAUSES = 10;

    private TransientErrors() {}

    /** Throws the {@link VirtualMachineError} that reflection, linking or a service loader has wrapped, if any. */
    public static void throwIfCauseOf(Throwable failure) {
        Throwable cause = failure;
        for (int i = 0; cause != null && i < MAX_CAUSES; i++, cause = cause.getCause()) {
            if (cause instanceof VirtualMachineError error) {
                throw error;
            }
        }
    }
}
