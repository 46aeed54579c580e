package org.library;

import java.util.concurrent.Semaphore;

/** Pauses the failing call, as a slow remote call does. It refers to no state and no thread. */
public final class Gate {
    static final Semaphore paused = new Semaphore(0);
    static final Semaphore resumed = new Semaphore(0);
    static volatile boolean pausesBefore;
    static volatile boolean hasOtherEntered;

    static final class Declined extends RuntimeException {}

    public static void before() {
        if (pausesBefore) {
            pause();
        }
    }

    public static void afterAndFail() {
        if (!pausesBefore) {
            pause();
        }
        throw new Declined();
    }

    /** Called by the other thread once it has all its locks. */
    public static void enter() {
        hasOtherEntered = true;
    }

    public static void consume(long value) {}

    private static void pause() {
        paused.release();
        resumed.acquireUninterruptibly();
    }
}
