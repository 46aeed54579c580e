package dev.reknit.combined;

import static dev.reknit.combined.Script.Ending.CANCELLED;
import static dev.reknit.combined.Script.Ending.EXCEPTION;
import static dev.reknit.combined.Script.Ending.FAILED_RESULT;
import static dev.reknit.combined.Script.Ending.INTERRUPTED;
import static dev.reknit.combined.Script.Ending.INTERRUPT_IGNORED;
import static dev.reknit.combined.Script.Ending.LATE;
import static dev.reknit.combined.Script.Ending.LATE_CAUGHT;
import static dev.reknit.combined.Script.Ending.RETURN;
import static dev.reknit.combined.Script.Ending.TIMED_OUT;

import dev.reknit.combined.Combination.Kind;
import dev.reknit.combined.Combination.Results;
import dev.reknit.combined.Script.Ending;
import dev.reknit.combined.Script.Part;
import java.util.ArrayList;
import java.util.List;

/** One call on a new object. */
record Trial(Caller caller, List<Ending> endings, Part part) {
    enum Caller {
        DIRECT,
        /** Calls a pool of two objects. */
        POOL,
        /** Gets the object's lock only when any timeout has passed. */
        WAITING,
        /** Never gets the object's lock. */
        LOCKED_OUT
    }

    /** Returns the trials that can occur in a combination. */
    static List<Trial> of(Combination combination) {
        List<Trial> trials = new ArrayList<>(List.of(new Trial(Caller.DIRECT, List.of(RETURN), Part.FIELD)));
        boolean blocking = combination.kind() == Kind.BLOCKING;
        for (Ending each : endings(combination)) {
            for (List<Ending> script :
                    List.of(List.of(each, RETURN), List.of(EXCEPTION, each, RETURN), List.of(each))) {
                trials.add(new Trial(Caller.DIRECT, script, Part.values()[(trials.size() + each.ordinal()) % 3]));
            }
            if (each == LATE || each == LATE_CAUGHT) {
                trials.add(new Trial(Caller.DIRECT, List.of(each), Part.NOTHING));
            }
            if (blocking && (each == EXCEPTION || each == LATE)) {
                trials.add(new Trial(Caller.POOL, List.of(each, each, each, RETURN), Part.COLLECTION));
            }
        }
        if (blocking) {
            trials.add(new Trial(Caller.WAITING, List.of(RETURN), Part.COLLECTION));
        } else {
            trials.add(new Trial(Caller.DIRECT, List.of(CANCELLED), Part.COLLECTION));
        }
        if (blocking && combination.state().onMethod.equals("@Atomic") && combination.results() == Results.NONE) {
            trials.add(new Trial(Caller.LOCKED_OUT, List.of(RETURN), Part.COLLECTION));
        }
        // The crash follows these two at once, so that no background task saves what the calls themselves have not.
        trials.add(new Trial(Caller.DIRECT, List.of(EXCEPTION, RETURN), Part.COLLECTION));
        trials.add(new Trial(Caller.DIRECT, List.of(EXCEPTION), Part.FIELD));
        return trials;
    }

    private static List<Ending> endings(Combination combination) {
        List<Ending> endings = new ArrayList<>(List.of(EXCEPTION));
        boolean timesOut = combination.timing().timesOut();
        if (timesOut) {
            endings.add(TIMED_OUT);
        }
        if (combination.kind() == Kind.BLOCKING) {
            endings.addAll(
                    combination.results() == Results.NONE
                            ? List.of(INTERRUPTED, INTERRUPT_IGNORED)
                            : List.of(FAILED_RESULT));
            endings.addAll(timesOut ? List.of(LATE, LATE_CAUGHT) : List.of());
        }
        return endings;
    }

    @Override
    public String toString() {
        return caller + " " + endings + " " + part;
    }
}
