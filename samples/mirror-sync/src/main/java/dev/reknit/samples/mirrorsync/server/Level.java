package dev.reknit.samples.mirrorsync.server;

/** How often mirrors misbehave. */
public enum Level {
    /** Never. */
    NONE(0, 0),

    /**
     * About one response in six is faulty, one file fails on all mirrors for a while, and one mirror dies and restarts.
     */
    SOME(0.16, 1),

    /**
     * About one response in three is faulty, two files fail on all mirrors for a while, and each mirror dies and
     * restarts.
     */
    MANY(0.33, 2);

    private final double rate;
    private final int blackouts;

    Level(double rate, int blackouts) {
        this.rate = rate;
        this.blackouts = blackouts;
    }

    /** Returns the fraction of responses that are faulty. */
    double rate() {
        return rate;
    }

    /** Returns the number of files that fail on every mirror until the client has exhausted its retries once. */
    int blackouts() {
        return blackouts;
    }
}
