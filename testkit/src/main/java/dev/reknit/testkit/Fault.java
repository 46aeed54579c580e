package dev.reknit.testkit;

import dev.reknit.runtime.Guarded;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiPredicate;
import java.util.random.RandomGenerator;

/** One installed fault: its effect, and the attempts that it applies to. Counts the attempts. Thread-safe. */
final class Fault {
    private final String place;
    private final BiPredicate<Guarded, Class<?>> selection;
    private final Faults.Plan plan;
    private final Effect effect;
    private final AtomicInteger attempts = new AtomicInteger();
    private volatile boolean matched;

    /** The effect of a fault, which is added to the combined effect of other faults on the same attempt. */
    interface Effect {
        Strike on(Strike strike);
    }

    Fault(String place, BiPredicate<Guarded, Class<?>> selection, Faults.Plan plan, Effect effect) {
        this.place = place;
        this.selection = selection;
        this.plan = plan;
        this.effect = effect;
    }

    boolean isFor(Guarded method, Class<?> bean) {
        boolean meant = selection.test(method, bean);
        matched |= meant;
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

    Strike addTo(Strike strike) {
        return effect.on(strike);
    }

    @Override
    public String toString() {
        return place;
    }
}
