package dev.reknit.runtime.redundancy;

import dev.reknit.runtime.Admission;
import dev.reknit.runtime.Gate;
import dev.reknit.runtime.Run;
import dev.reknit.runtime.Way;
import java.util.concurrent.Callable;

/** A hand-written equivalent of a woven method; see {@link Gate}. */
final class AsWoven {
    private AsWoven() {}

    static <R> R call(Gate gate, Object self, Object[] arguments, Callable<R> body) {
        try {
            return guarded(gate, self, arguments, body);
        } catch (Throwable failure) {
            throw AsWoven.<RuntimeException>sneaky(failure);
        }
    }

    @SuppressWarnings("unchecked")
    private static <R> R guarded(Gate gate, Object self, Object[] arguments, Callable<R> body) throws Throwable {
        Way way = null;
        long ticket = Admission.NOT_ENTERED;
        Run run = null;
        do {
            R result;
            try {
                if (run == null) {
                    way = gate.begin(self);
                    ticket = way == null ? Admission.QUIET : way.slot0.enter(self, null);
                }
                result = body.call();
            } catch (Throwable failure) {
                run = gate.failed(run, way, Gate.tickets(way, ticket), failure, self, arguments);
                continue;
            }
            if (run == null && (way == null || ticket == Admission.QUIET || way.slot0.leave(ticket, self, null))) {
                return result;
            }
            run = gate.returned(run, way, Gate.tickets(way, ticket), result, self, arguments);
        } while (!run.isOver());
        return (R) run.value();
    }

    @SuppressWarnings("unchecked")
    static <R> R stage(Gate gate, Object self, Object[] arguments, Callable<R> body) {
        R stage;
        Way way = null;
        long ticket = Admission.NOT_ENTERED;
        try {
            way = gate.begin(self);
            ticket = way == null ? Admission.QUIET : way.slot0.enter(self, null);
            stage = body.call();
        } catch (Throwable failure) {
            return (R) gate.stageFailed(way, Gate.tickets(way, ticket), failure, self, arguments);
        }
        return (R) gate.staged(way, Gate.tickets(way, ticket), stage, self, arguments);
    }

    @SuppressWarnings("unchecked")
    private static <T extends Throwable> T sneaky(Throwable failure) throws T {
        throw (T) failure;
    }
}
