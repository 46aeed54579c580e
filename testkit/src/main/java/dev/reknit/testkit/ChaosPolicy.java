package dev.reknit.testkit;

import dev.reknit.Hedge;
import dev.reknit.runtime.Admission;
import dev.reknit.runtime.Invoker;
import dev.reknit.runtime.Layer;
import dev.reknit.runtime.LazyStage;
import dev.reknit.runtime.Policy;
import dev.reknit.runtime.Run;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Injects faults into the attempts of one method. Every call takes the slow path, so that each attempt passes through
 * an invoker.
 */
final class ChaosPolicy implements Policy {
    private final Chaos chaos;
    private final List<Fault> faults;

    ChaosPolicy(Chaos chaos, List<Fault> faults) {
        this.chaos = chaos;
        this.faults = faults;
    }

    @Override
    public String name() {
        return "Chaos";
    }

    @Override
    public Admission admission() {
        return Admission.DETOUR;
    }

    @Override
    public Layer around(Run run, long ticket) {
        return new Layer() {
            @Override
            public Invoker within(Invoker attempt) {
                // The first draw is made on the caller's thread, so that the order of calls determines their faults.
                Invoker first = strike(attempt);
                if (first == attempt && run.method().annotation(Hedge.class) == null) {
                    return attempt;
                }
                // A blocking hedge makes both of its attempts with one invoker.
                AtomicBoolean used = new AtomicBoolean();
                return (self, arguments) -> {
                    Invoker own = used.getAndSet(true) ? strike(attempt) : first;
                    return own.invoke(self, arguments);
                };
            }

            /** A delayed attempt is made after the driver has its stage, so it starts its deferred work itself. */
            private Invoker strike(Invoker attempt) {
                Invoker starting = (self, arguments) -> {
                    Object result = attempt.invoke(self, arguments);
                    if (run.method().asynchronous() && !(result instanceof CompletionStage<?>)) {
                        result = run.staged(result);
                        LazyStage.start(result);
                    }
                    return result;
                };
                Invoker struck = chaos.strike(faults, run.method(), starting);
                return struck == starting ? attempt : struck;
            }

            @Override
            public long after() {
                return PASS;
            }
        };
    }
}
