package dev.reknit.testkit;

import java.time.Duration;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * A selection of attempts; by default, all. {@link #fail}, {@link #delay} and {@link #hang} install a fault for them.
 * Immutable.
 */
public final class Faults {
    private final Chaos chaos;
    private final FaultTarget faultTarget;
    private final Plan plan;

    /** Decides whether a fault applies to an attempt. */
    interface Plan {
        /**
         * Called once for each attempt.
         *
         * @param number the number of the attempt, from 1
         * @param chance a uniform random value, from 0 to less than 1
         */
        boolean strikes(int number, double chance);
    }

    Faults(Chaos chaos, FaultTarget faultTarget) {
        this(chaos, faultTarget, (number, chance) -> true);
    }

    private Faults(Chaos chaos, FaultTarget faultTarget, Plan plan) {
        this.chaos = chaos;
        this.faultTarget = faultTarget;
        this.plan = plan;
    }

    /** Selects only the attempts on the pool member with an id, as events and {@code Pool} show it. */
    public Faults member(String id) {
        return new Faults(chaos, new FaultTarget(faultTarget.type(), faultTarget.name(), id), plan);
    }

    /** Selects the given number of initial attempts. */
    public Faults first(int attempts) {
        require(attempts >= 1, "first(" + attempts + ")", "1 or more");
        return when((number, chance) -> number <= attempts);
    }

    /** Selects every n-th attempt: with 3, the third, the sixth, and so on. */
    public Faults every(int n) {
        require(n >= 1, "every(" + n + ")", "1 or more");
        return when((number, chance) -> number % n == 0);
    }

    /** Selects attempts by their numbers, from 1. */
    public Faults at(int... numbers) {
        Set<Integer> chosen = IntStream.of(numbers).boxed().collect(Collectors.toSet());
        require(chosen.stream().allMatch(each -> each >= 1), "at" + chosen, "1 or more");
        return when((number, chance) -> chosen.contains(number));
    }

    /** Selects a random share of the attempts, 0 to 1, using the seed of the test. */
    public Faults rate(double share) {
        require(share >= 0 && share <= 1, "rate(" + share + ")", "0 to 1");
        return when((number, chance) -> chance < share);
    }

    /** Fails each selected attempt, or its stage, with a new exception from the supplier. */
    public void fail(Supplier<? extends Throwable> failure) {
        put(faultEffect -> faultEffect.failing(failure.get()));
    }

    /** Delays each selected attempt by zero or more before the body runs. */
    public void delay(Duration by) {
        require(!by.isNegative(), "delay(" + by + ")", "0 or more");
        put(faultEffect -> faultEffect.later(by.toNanos()));
    }

    /**
     * Blocks each selected attempt until its thread is interrupted, its stage is cancelled, or the test ends. With
     * auto-advancing time, an attempt that hangs for {@value Hanging#LONGEST_DAYS} days fails with an
     * {@link AssertionError}.
     */
    public void hang() {
        put(FaultEffect::hanging);
    }

    private Faults when(Plan more) {
        return new Faults(chaos, faultTarget, more);
    }

    private void put(Fault.Effect effect) {
        chaos.add(new Fault(faultTarget, plan, effect));
    }

    private static void require(boolean allowed, String found, String values) {
        if (!allowed) {
            throw new IllegalArgumentException("Faults." + found + "; allowed: " + values);
        }
    }
}
