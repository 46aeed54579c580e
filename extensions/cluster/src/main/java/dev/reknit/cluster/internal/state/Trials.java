package dev.reknit.cluster.internal.state;

import dev.reknit.StateCaptureException;
import dev.reknit.cluster.internal.protocol.Command;
import dev.reknit.cluster.internal.protocol.RecordedOutcome;
import dev.reknit.cluster.internal.protocol.Wire;
import dev.reknit.runtime.journal.commands.OrderedCalls;
import dev.reknit.runtime.store.ReplicatedStore.Outcome;
import dev.reknit.runtime.store.ReplicatedStore.Replica;
import dev.reknit.runtime.store.ReplicatedStore.Saved;
import dev.reknit.runtime.store.ReplicatedStore.TimedCall;
import dev.reknit.runtime.store.ReplicatedStore.Trial;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.LongConsumer;
import java.util.function.LongPredicate;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Executes calls tentatively, either to propose their outcome or to check it against the recorded outcome. The caller
 * must hold the instance's lock.
 */
public final class Trials {
    /**
     * The size limit for the results in a proposal. A proposal ends with the call at which their total size exceeds the
     * limit. A single result that exceeds the limit is omitted.
     */
    private static final int MAX_RESULT_BYTES = 1 << 20;

    private Trials() {}

    /** This member cannot execute a call, or cannot propose its outcome for another. The trial was rolled back. */
    static class Unexecutable extends RuntimeException {
        private static final long serialVersionUID = 1;

        private final long place;

        private Unexecutable(long place, @Nullable Throwable cause) {
            super(null, cause, false, false);
            this.place = place;
        }

        long place() {
            return place;
        }
    }

    /** The arguments of another member's call have other fields than in this version of the application. */
    static final class PartlyRead extends Unexecutable {
        private static final long serialVersionUID = 1;

        private PartlyRead(long place) {
            super(place, null);
        }
    }

    /**
     * The calls that an instance has executed, and not committed yet.
     *
     * @param outcomes the instance's own results and exceptions, one for each call
     * @param stateBytes the size of the state; 0 if it was not encoded
     */
    record Proposal(Command.Decide decision, List<Outcome> outcomes, int stateBytes) {}

    /**
     * The calls for which an outcome is needed.
     *
     * @param own the places of the calls that this process has submitted
     * @param forOthers whether the proposal ends before another member's call that throws, or whose result is not a
     *     plain value in the log. The caller's version of the application may not be able to represent that outcome
     * @param maxStateBytes the size of the largest state that the proposal includes; 0 to skip encoding the state
     * @param orphanedUpTo the last place at which a {@link PartlyRead} call is decided, because no other member can
     */
    record Task(List<TimedCall> calls, Set<Long> own, boolean forOthers, int maxStateBytes, long orphanedUpTo) {}

    /**
     * Executes a prefix of the calls, at least one call, and commits them if their proposal is accepted.
     *
     * @param executing receives the place of each call before the call is executed
     */
    static void propose(Replica replica, Task task, LongConsumer executing, Predicate<Proposal> isAccepted) {
        try {
            boolean _ = replica.tentatively(trial -> isAccepted.test(proposal(replica, trial, task, executing)));
        } catch (Unexecutable call) {
            List<TimedCall> before = task.calls.stream()
                    .takeWhile(each -> each.index() < call.place)
                    .toList();
            if (before.isEmpty() || replica.isSpoiled()) {
                throw call;
            }
            propose(
                    replica,
                    new Task(before, task.own, task.forOthers, task.maxStateBytes, task.orphanedUpTo),
                    executing,
                    isAccepted);
        }
    }

    private static Proposal proposal(Replica replica, Trial trial, Task task, LongConsumer executing) {
        List<TimedCall> calls = task.calls;
        int maxStateBytes = task.maxStateBytes;
        List<Command.Decide.Result> results = new ArrayList<>();
        List<Outcome> outcomes = new ArrayList<>();
        for (int bytes = 0; results.size() < calls.size() && bytes < MAX_RESULT_BYTES; ) {
            TimedCall call = calls.get(results.size());
            executing.accept(call.index());
            boolean own = task.own.contains(call.index());
            Outcome outcome = make(trial, call, own);
            boolean isPartlyRead = !own && !trial.hasReadAllArguments();
            if (isPartlyRead && call.index() > task.orphanedUpTo) {
                throw new PartlyRead(call.index());
            }
            Command.Decide.Result result = result(replica, call, outcome);
            if (task.forOthers && !own && (result.encoded().length == 0 || !isPlain(outcome.result()))) {
                throw new Unexecutable(call.index(), null);
            }
            bytes += result.encoded().length;
            // Without a result in the log, a call returns only if its own member computes the same effect.
            results.add(isPartlyRead ? new Command.Decide.Result(call.index(), result.threw(), Wire.NOTHING) : result);
            outcomes.add(outcome);
            if (outcome.failure() == null && result.encoded().length == 0) {
                // The result is not encoded, so the caller gets the instance's own object, which a later call could
                // change.
                break;
            }
        }
        byte[] fingerprint = trial.fingerprint();
        byte[] state = maxStateBytes > 0 ? save(trial) : Wire.NOTHING;
        RecordedOutcome outcome = new RecordedOutcome(
                calls.get(0).index(),
                calls.get(results.size() - 1).index(),
                fingerprint,
                state.length <= maxStateBytes ? state : Wire.NOTHING);
        return new Proposal(new Command.Decide(replica.member(), outcome, results), outcomes, state.length);
    }

    private static boolean isPlain(@Nullable Object result) {
        return result instanceof Character || (OrderedCalls.isValue(result) && !(result instanceof Enum<?>));
    }

    private static Command.Decide.Result result(Replica replica, TimedCall call, Outcome outcome) {
        boolean threw = outcome.failure() != null;
        byte[] encoded = threw ? null : replica.encode(outcome.result());
        return new Command.Decide.Result(
                call.index(), threw, encoded == null || encoded.length > MAX_RESULT_BYTES ? Wire.NOTHING : encoded);
    }

    private static byte[] save(Trial trial) {
        try {
            return trial.save();
        } catch (StateCaptureException reportedByTheNextSnapshot) {
            return Wire.NOTHING;
        }
    }

    /**
     * Executes the calls of a recorded outcome, and rolls them back unless their effect matches that outcome.
     *
     * @param own tests whether this process has submitted the call at a place
     * @param outcomes receives this instance's outcome of each call
     */
    static boolean reproduce(
            Replica replica,
            List<TimedCall> calls,
            LongPredicate own,
            RecordedOutcome recorded,
            List<Outcome> outcomes) {
        return replica.tentatively(trial -> {
            calls.forEach(each -> outcomes.add(make(trial, each, own.test(each.index()))));
            return trial.matches(recorded.fingerprint());
        });
    }

    /**
     * Loads a state into a stand-in, and executes its calls for as long as they have the recorded outcomes.
     *
     * @return the state after the last such call; null if there is none
     */
    public static @Nullable Saved reproduce(Replica standIn, Saved saved, List<RecordedOutcome> recorded) {
        standIn.load(saved.state());
        List<TimedCall> left = saved.later();
        long reached = saved.index();
        for (RecordedOutcome each : recorded) {
            List<TimedCall> calls =
                    left.stream().takeWhile(call -> call.index() <= each.last()).toList();
            if (!reproduce(standIn, calls, place -> false, each, new ArrayList<>())) {
                break;
            }
            left = left.subList(calls.size(), left.size());
            reached = each.last();
        }
        return reached == saved.index() || standIn.isSpoiled() ? null : new Saved(standIn.save(), reached, List.of());
    }

    private static Outcome make(Trial trial, TimedCall call, boolean own) {
        try {
            return own ? trial.make(call.call(), call.millis()) : trial.makeForAnother(call.call(), call.millis());
        } catch (RuntimeException | LinkageError | VirtualMachineError failure) {
            throw new Unexecutable(call.index(), failure);
        }
    }
}
