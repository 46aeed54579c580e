package dev.reknit.runtime.internal;

/**
 * Prevents policies from being set up when the stack is almost exhausted. Set-up initializes classes, including JDK
 * classes, and a class whose initializer overflows the stack is unusable until the process ends. This class therefore
 * probes the stack first. An overflow during the probe is harmless: a frame further up the stack, or the next call,
 * performs the set-up.
 */
public final class StackReserve {
    /**
     * The number of frames to probe. At about 150 bytes for a compiled frame and 250 for an interpreted frame, they
     * take 60 to 100 kB.
     */
    private static final int FRAMES = 400;

    /**
     * If the probe fails on a thread with fewer frames than this, the thread has a small stack, and a later probe would
     * fail too.
     */
    private static final int SHALLOW = 256;

    // Not synchronized: a race only changes how often the stack is probed.
    private boolean wasChecked;

    /** The identity hash code of the overflow that is being handled. */
    private int overflowId;

    /** The number of frames of the method that this overflow has reached. */
    private int unwound;

    /** The value of {@link #unwound} at which the stack is probed again. */
    private int nextProbe;

    /**
     * Checks the stack reserve before the first call of a method, because that call may have to read the configuration.
     */
    public void requireOnce() {
        if (!wasChecked) {
            require();
            wasChecked = true;
        }
    }

    /**
     * Checks the stack reserve while a stack overflow unwinds the frames of a method. A failed probe makes the JVM walk
     * the whole stack, so the number of frames between probes grows.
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
            long _ = descend(FRAMES, 1, 2, 3, 4, 5, 6, 7, 8, 9, 10);
        } catch (StackOverflowError exhausted) {
            if (new Throwable().getStackTrace().length >= SHALLOW) {
                throw exhausted;
            }
        }
    }

    /** Returns whether the stack has the reserve, for work that another thread can do instead. */
    public static boolean isAvailable() {
        try {
            long _ = descend(FRAMES, 1, 2, 3, 4, 5, 6, 7, 8, 9, 10);
            return true;
        } catch (StackOverflowError exhausted) {
            return false;
        }
    }

    /**
     * Recurses to consume stack space. The arguments stay live across the recursive call, so that a compiled frame is
     * nearly as large as an interpreted frame.
     */
    private static long descend(
            int left, long a, long b, long c, long d, long e, long f, long g, long h, long i, long j) {
        if (left == 0) {
            return a;
        }
        long below = descend(left - 1, b, c, d, e, f, g, h, i, j, a + left);
        return ((((below * a + b) * c + d) * e + f) * g + h) * i + j;
    }
}
