package dev.reknit.testkit;

import dev.reknit.runtime.Guarded;
import dev.reknit.runtime.PooledMethod;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.random.RandomGenerator;

/** One installed fault: its effect, and the attempts that it applies to. Counts the attempts. Thread-safe. */
final class Fault {
    private final FaultTarget faultTarget;
    private final Faults.Plan plan;
    private final Effect effect;
    private final AtomicInteger attempts = new AtomicInteger();
    private volatile boolean matched;

    /** The effect of a fault, which is added to the combined effect of other faults on the same attempt. */
    interface Effect {
        FaultEffect on(FaultEffect faultEffect);
    }

    Fault(FaultTarget faultTarget, Faults.Plan plan, Effect effect) {
        this.faultTarget = faultTarget;
        this.plan = plan;
        this.effect = effect;
    }

    boolean isFor(Guarded method, Class<?> bean) {
        boolean meant = faultTarget.hasMethod(method, bean);
        matched |= meant;
        return meant;
    }

    boolean isForPool(PooledMethod method, Class<?> type) {
        return faultTarget.hasPool(method, type);
    }

    /** Returns whether the fault applies to a member that its pool is about to call. */
    boolean isForMember(String id) {
        boolean meant = faultTarget.hasMember(id);
        if (meant) {
            matched = true;
        }
        return meant;
    }

    /** Returns whether the fault has matched any called method. */
    boolean isMatched() {
        return matched;
    }

    /** Counts an attempt, and returns whether the fault applies to it. */
    boolean strikes(RandomGenerator random) {
        return plan.strikes(attempts.incrementAndGet(), random.nextDouble());
    }

    FaultEffect addTo(FaultEffect faultEffect) {
        return effect.on(faultEffect);
    }

    @Override
    public String toString() {
        return faultTarget.toString();
    }
}
