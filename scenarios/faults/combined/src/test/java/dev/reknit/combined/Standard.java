package dev.reknit.combined;

import dev.reknit.combined.Combination.Results;
import dev.reknit.combined.Combination.State;
import dev.reknit.combined.Script.Part;
import java.util.Set;

/**
 * The oracle. It sees only what the caller has received, and knows nothing of attempts, scopes or journals: the state
 * must have the change of the method that has answered, once, and no other.
 */
final class Standard {
    private static final Set<String> ATTEMPTS = Set.of("call", "south", "west");

    private Standard() {}

    /**
     * Returns the state that a new object must have after a call.
     *
     * @param outcome the result, which names the method that has answered, or the class of the exception
     */
    static String expected(Combination of, Trial trial, String outcome) {
        if (of.state() == State.QUERY || trial.part() == Part.NOTHING) {
            return "";
        }
        if (outcome.equals(Script.FAILED)) {
            // The manual counts a failed result as a failure only in these cases.
            boolean fails = of.timing().retries() || of.standIn().hasAlternates() || of.results() == Results.DECLARED;
            return fails ? "" : "call";
        }
        boolean changes = outcome.equals("fallback") ? of.standIn().hasWritingFallback() : ATTEMPTS.contains(outcome);
        return changes ? outcome : "";
    }

    /** Returns whether a call is late without a change, and has no commit whose result would have to be delivered. */
    static boolean mustTimeOut(Combination of, Trial trial) {
        return trial.part() == Part.NOTHING && of.state().explicit().equals("@Checkpointed");
    }

    /** Returns whether a state is right after a crash. A method without a journal is durable at the next checkpoint. */
    static boolean survives(Combination of, boolean isShared, String expected, String recovered) {
        return recovered.equals(expected) || (recovered.isEmpty() && !isShared && of.state() == State.DURABLE);
    }
}
