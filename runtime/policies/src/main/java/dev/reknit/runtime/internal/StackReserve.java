package dev.reknit.runtime.internal;

/**
 * Keeps the set-up of policies away from the end of the stack. Set-up initializes classes, the JDK's among them, and a
 * class whose initializer overflows the stack is unusable until the process ends. Overflowing here first does no harm:
 * a frame further up, or the next call, does the set-up.
 */
public final class StackReserve {
    /** At about 150 bytes for a compiled frame and 250 for an interpreted one, 60 to 100 kB. */
    private static final int FRAMES = 400;

    /** A thread that lacks the reserve with fewer frames has a small stack, and would never do better. */
    private static final int SHALLOW = 256;

    // Not synchronized: a race only changes how often the stack is probed.
    private boolean wasChecked;
    private int overflowId;
    private int unwound;
    private int nextProbe;

    /** Checks before the first call of a method, which may have to read the configuration. */
    public void requireOnce() {
        if (!wasChecked) {
            require();
            wasChecked = true;
        }
    }

    /**
     * Checks while an overflow unwinds the frames of a method. A failed probe makes the JVM walk the whole stack, so
     * the distance between probes grows.
     */
    public void requireDuring(StackOverflowError overflow) {
        if (overflowId != System.identityHashCode(overflow)) {
            overflowId = System.identityHashCode(overflow);
            unwound = 0;
            nextProbe = 0;
        }
        if (unwound++ < nextProbe) {
            throw overflow;
        }
        nextProbe = unwound + unwound / 8;
        require();
        nextProbe = 0;
    }

    /**
     * Checks that the stack has room for set-up.
     *
     * @throws StackOverflowError if it has not
     */
    public static void require() {
        try {
            long unused = descend(FRAMES, 1, 2, 3, 4, 5, 6, 7, 8, 9, 10);
        } catch (StackOverflowError exhausted) {
            if (new Throwable().getStackTrace().length >= SHALLOW) {
                throw exhausted;
            }
        }
    }

    /** The arguments are live across the call, so that a compiled frame is nearly as large as an interpreted one. */
    private static long descend(
            int left, long a, long b, long c, long d, long e, long f, long g, long h, long i, long j) {
        if (left == 0) {
            return a;
        }
        long below = descend(left - 1, b, c, d, e, f, g, h, i, j, a + left);
        return ((((below * a + b) * c + d) * e + f) * g + h) * i + j;
    }
}
