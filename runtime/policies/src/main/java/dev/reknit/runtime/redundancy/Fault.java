package dev.reknit.runtime.redundancy;

import java.util.Locale;

/** How an instance failed a call. */
enum Fault {
    /** It threw. */
    THREW,
    /** Its result was not accepted. */
    WRONG,
    /** It exceeded its time limit, and was abandoned. */
    HUNG,
    /** The majority answered something else. */
    DISSENTED;

    /** Returns the value of the metrics tag. */
    String tag() {
        return name().toLowerCase(Locale.ROOT);
    }
}
