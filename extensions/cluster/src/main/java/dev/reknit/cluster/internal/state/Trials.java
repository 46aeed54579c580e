package dev.reknit.cluster.internal.state;

import dev.reknit.cluster.internal.protocol.Command;
import dev.reknit.cluster.internal.protocol.RecordedOutcome;
import dev.reknit.cluster.internal.protocol.Wire;
import dev.reknit.runtime.store.ReplicatedStore.Outcome;
import dev.reknit.runtime.store.ReplicatedStore.Replica;
import dev.reknit.runtime.store.ReplicatedStore.TimedCall;
import dev.reknit.runtime.store.ReplicatedStore.Trial;
import java.util.ArrayList;
import java.util.List;

/** Executes calls tentatively: to propose their outcome, or to check it against the recorded one. For the lock's holder. */
public final class Trials {
    /** A state up to this size is recorded in the log, so that no member depends on the one that computed it. */
    static final int MAX_STATE_BYTES = 16 << 10;

    /** A proposal ends with the call whose result exceeds this in all. A longer result is left out. */
    private static final int MAX_RESULT_BYTES = 1 << 20;

    private Trials() {}

    /** This version of the application cannot execute a call. The trial was rolled back. */
    static final class Unexecutable extends RuntimeException {
        private static final long serialVersionUID = 1;

        private final long place;

        private Unexecutable(long place, Throwable cause) {
            super(cause);
            this.place = place;
        }

        long place() {
            return place;
        }
    }

    /**
     * Computes the outcome of the first calls, at least one, and rolls them back.
     *
     * @param small whether the state is likely to fit into the log
     */
    public static Command.Decide propose(Replica replica, List<TimedCall> calls, long version, boolean small) {
        List<Command.Decide.Result> results = new ArrayList<>();
        List<RecordedOutcome> outcome = new ArrayList<>(1);
        boolean unused = replica.tentatively(trial -> {
            int bytes = 0;
            while (results.size() < calls.size() && bytes < MAX_RESULT_BYTES) {
                Command.Decide.Result result = result(replica, trial, calls.get(results.size()));
                bytes += result.encoded().length;
                results.add(result);
            }
            outcome.add(outcome(replica, trial, calls.subList(0, results.size()), small));
            return false;
        });
        return new Command.Decide(replica.member(), version, outcome.get(0), results);
    }

    private static Command.Decide.Result result(Replica replica, Trial trial, TimedCall call) {
        Outcome outcome = make(trial, call);
        boolean threw = outcome.failure() != null;
        byte[] encoded = threw ? null : replica.encode(outcome.result());
        return new Command.Decide.Result(
                call.index(), threw, encoded == null || encoded.length > MAX_RESULT_BYTES ? Wire.NOTHING : encoded);
    }

    private static RecordedOutcome outcome(Replica replica, Trial trial, List<TimedCall> calls, boolean small) {
        long first = calls.get(0).index();
        long last = calls.get(calls.size() - 1).index();
        byte[] state = small ? trial.save() : Wire.NOTHING;
        if (small && state.length <= MAX_STATE_BYTES) {
            return new RecordedOutcome(first, last, replica.variant(), true, 0, state);
        }
        long changes = trial.changeHash();
        return new RecordedOutcome(
                first, last, replica.variant(), changes == 0, changes == 0 ? trial.stateHash() : changes, Wire.NOTHING);
    }

    /**
     * Executes the calls of a recorded outcome, and rolls them back unless they have that effect.
     *
     * @param outcomes gets this instance's outcome of each call
     */
    static boolean reproduce(Replica replica, List<TimedCall> calls, RecordedOutcome recorded, List<Outcome> outcomes) {
        return replica.tentatively(trial -> {
            calls.forEach(each -> outcomes.add(make(trial, each)));
            if (recorded.hasState()) {
                return trial.holds(recorded.state());
            }
            return recorded.variant() == replica.variant()
                    || recorded.hash() == (recorded.ofState() ? trial.stateHash() : trial.changeHash());
        });
    }

    private static Outcome make(Trial trial, TimedCall call) {
        try {
            return trial.make(call.call(), call.millis());
        } catch (RuntimeException | LinkageError | VirtualMachineError failure) {
            throw new Unexecutable(call.index(), failure);
        }
    }
}
