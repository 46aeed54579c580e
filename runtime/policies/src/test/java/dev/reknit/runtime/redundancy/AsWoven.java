package dev.reknit.runtime.redundancy;

import dev.reknit.runtime.Admission;
import dev.reknit.runtime.Gate;
import dev.reknit.runtime.PolicyChain;
import dev.reknit.runtime.Run;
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
        PolicyChain chain = null;
        long ticket = Admission.NOT_ENTERED;
        Run run = null;
        do {
            R result;
            try {
                if (run == null) {
                    chain = gate.begin(self);
                    ticket = chain == null ? Admission.QUIET : chain.slot0.enter(self, null);
                }
                result = body.call();
            } catch (Throwable failure) {
                run = gate.failed(run, chain, Gate.tickets(chain, ticket), failure, self, arguments);
                continue;
            }
            if (run == null && (chain == null || ticket == Admission.QUIET || chain.slot0.leave(ticket, self, null))) {
                return result;
            }
            run = gate.returned(run, chain, Gate.tickets(chain, ticket), result, self, arguments);
        } while (!run.isOver());
        return (R) run.value();
    }

    @SuppressWarnings("unchecked")
    static <R> R stage(Gate gate, Object self, Object[] arguments, Callable<R> body) {
        R stage;
        PolicyChain chain = null;
        long ticket = Admission.NOT_ENTERED;
        try {
            chain = gate.begin(self);
            ticket = chain == null ? Admission.QUIET : chain.slot0.enter(self, null);
            stage = body.call();
        } catch (Throwable failure) {
            return (R) gate.stageFailed(chain, Gate.tickets(chain, ticket), failure, self, arguments);
        }
        return (R) gate.staged(chain, Gate.tickets(chain, ticket), stage, self, arguments);
    }

    @SuppressWarnings("unchecked")
    private static <T extends Throwable> T sneaky(Throwable failure) throws T {
        throw (T) failure;
    }
}
