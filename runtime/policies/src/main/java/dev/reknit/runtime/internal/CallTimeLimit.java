package dev.reknit.runtime.internal;

/** The {@code callTimeout} of one call. The retry's layer implements it, so that other policies can stay within it. */
public interface CallTimeLimit {
    /** Returns the nanoseconds that are left of {@code callTimeout}, which must be set; never negative. */
    long callNanosLeft();
}
