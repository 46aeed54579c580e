package dev.reknit.runtime.internal;

/**
 * Decides which rejections of a policy get a stack trace, which takes most of the time of a rejection. Only the first
 * {@value #PER_SECOND} of each second get one. Not synchronized, since a race only adds or omits a trace.
 *
 * @hidden Internal; not part of the API.
 */
public final class StackTraceQuota {
    private static final int PER_SECOND = 100;
    private static final long NANOS_PER_SECOND = 1_000_000_000;

    private long secondBeganNanos;
    private int used;

    /** Returns whether a rejection at a time of the policy's clock gets a stack trace. */
    public boolean tryUse(long nowNanos) {
        if (used == 0 || nowNanos - secondBeganNanos >= NANOS_PER_SECOND) {
            secondBeganNanos = nowNanos;
            used = 0;
        }
        if (used >= PER_SECOND) {
            return false;
        }
        used++;
        return true;
    }
}
