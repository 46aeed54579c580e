package dev.reknit.testkit;

import dev.reknit.runtime.Admission;
import dev.reknit.runtime.Invoker;
import dev.reknit.runtime.Layer;
import dev.reknit.runtime.Policy;
import dev.reknit.runtime.Run;
import java.util.List;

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
                return chaos.strike(faults, run.method(), attempt);
            }

            @Override
            public long after() {
                return PASS;
            }
        };
    }
}
