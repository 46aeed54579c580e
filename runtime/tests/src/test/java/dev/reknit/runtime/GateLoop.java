package dev.reknit.runtime;

import org.jspecify.annotations.Nullable;

/** The attempt loop of a woven blocking method, without slots, for tests that need several such methods. */
final class GateLoop {
    /** The body. */
    interface Body {
        @Nullable
        Object run() throws Throwable;
    }

    private GateLoop() {}

    static @Nullable Object call(Gate gate, @Nullable Object self, Body body, @Nullable Object... arguments)
            throws Throwable {
        PolicyChain chain = null;
        long ticket = Admission.NOT_ENTERED;
        Run run = null;
        do {
            Object result;
            try {
                if (run == null) {
                    chain = gate.begin(self);
                    ticket = chain == null ? Admission.QUIET : chain.slot0.enter(self, null);
                }
                result = body.run();
            } catch (Throwable failure) {
                run = gate.failed(run, chain, Gate.tickets(chain, ticket), failure, self, arguments);
                continue;
            }
            if (run == null && (chain == null || ticket == Admission.QUIET || chain.slot0.leave(ticket, self, null))) {
                return result;
            }
            run = gate.returned(run, chain, Gate.tickets(chain, ticket), result, self, arguments);
        } while (!run.isOver());
        return run.value();
    }
}
