package dev.reknit.cluster.internal.protocol;

/** The versions of the protocol between members. A cluster uses the newest one that all its members support. */
public final class Protocol {
    /** The version of a log without an upgrade, and of members that announce none. */
    public static final int INITIAL = 0;

    /** Each call carries a secret from which its UUIDs are derived. */
    public static final int UUID_SECRETS = 1;

    /** Objects can be removed, imports are recorded, and comparisons include passive objects. */
    public static final int REMOVAL = 2;

    /** The outcome of each call is recorded in the log before the call returns. */
    public static final int OUTCOMES = 3;

    public static final int NEWEST = OUTCOMES;

    /** The maximum difference between the time of a call and the clock of any member whose clock is not an outlier. */
    public static final long CLOCK_TOLERANCE_MILLIS = 2_000;

    private Protocol() {}

    /** Rejects a version in the log or a snapshot that only a later release knows. */
    public static int checkKnown(int version) {
        if (version > NEWEST) {
            throw new UnsupportedOperationException("The cluster uses protocol version " + version
                    + ", and this version of Reknit supports up to " + NEWEST + ". Update this member");
        }
        return version;
    }
}
