package dev.reknit.runtime;

/**
 * Adds suppressed exceptions up to a limit, because an exception may be shared and long-lived.
 *
 * @hidden Internal; not part of the API.
 */
public final class Suppressed {
    /** How many suppressed exceptions a failure may have before no more are attached to it. */
    public static final int LIMIT = 8;

    private Suppressed() {}

    /**
     * Adds an earlier failure to another failure as a suppressed exception. Does nothing if both are the same object,
     * one is the other's cause, the earlier failure was already added, or the {@link #LIMIT} is reached.
     */
    public static void add(Throwable to, Throwable earlier) {
        if (to == earlier || to.getCause() == earlier || earlier.getCause() == to) {
            return;
        }
        Throwable[] present = to.getSuppressed();
        if (present.length >= LIMIT) {
            return;
        }
        for (Throwable each : present) {
            if (each == earlier) {
                return;
            }
        }
        to.addSuppressed(earlier);
    }
}
