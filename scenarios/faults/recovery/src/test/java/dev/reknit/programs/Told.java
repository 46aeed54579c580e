package dev.reknit.programs;

/**
 * The outcome that the caller of a step saw.
 *
 * @param step the step
 * @param outcome how it ended
 */
record Told(Step step, Outcome outcome) {
    /** How a step ended. */
    enum Outcome {
        /** It returned. */
        RETURNED,

        /** The program's own code threw. */
        REFUSED,

        /** The outcome is unknown, because the process crashed. */
        UNKNOWN
    }
}
