package dev.reknit.benchmarks.report;

import java.util.Optional;

/**
 * The Java version of a measurement. For all versions but the first, the tables show only Reknit.
 *
 * @param version such as {@code 17}
 */
record Java(String version, boolean isFirst) {
    static final String OURS = "Reknit";

    /** Returns the column title of a contender; empty if it is omitted. */
    Optional<String> contender(String by) {
        if (isFirst) {
            return Optional.of(by);
        }
        return by.equals(OURS) ? Optional.of(by + ", JDK " + version) : Optional.empty();
    }
}
