package dev.reknit.runtime.redundancy;

import java.util.Locale;

/** How an instance failed a call. */
enum Fault {
    /** The instance threw an exception. */
    THREW,
    /** The instance returned a result that was not accepted. */
    WRONG,
    /** The instance exceeded its time limit, and its call was abandoned. */
    HUNG,
    /** The instance's answer differed from that of the majority. */
    DISSENTED;

    /** Returns the value of the metrics tag. */
    String tag() {
        return name().toLowerCase(Locale.ROOT);
    }
}
