package dev.reknit.programs;

import java.util.List;

/**
 * One run of a program, and how it ends.
 *
 * @param steps the operations
 * @param end how the run ends if all steps complete
 * @param seed determines what the disk loses in a crash
 * @param crashAt the file operation at which the machine crashes, counted from the construction of the objects; 0 for
 *     none
 * @param again the same for the next run, counted from its start, so that it crashes during recovery
 */
record Leg(List<Step> steps, End end, int seed, int crashAt, int again) {
    /** How a run ends. */
    enum End {
        CLEANLY,
        KILLED
    }

    Leg with(List<Step> fewer) {
        return new Leg(fewer, end, seed, crashAt, again);
    }
}
