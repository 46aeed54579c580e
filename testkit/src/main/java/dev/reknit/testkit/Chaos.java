package dev.reknit.testkit;

import dev.reknit.runtime.Environment;
import dev.reknit.runtime.FaultInjection.MemberFaults;
import dev.reknit.runtime.Guarded;
import dev.reknit.runtime.Invoker;
import dev.reknit.runtime.PlanContext;
import dev.reknit.runtime.Policy;
import dev.reknit.runtime.PooledMethod;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Injects failures, delays and hangs into attempts of guarded methods and pools, inside all policies and just before
 * the body.
 *
 * <pre>{@code
 * @Test
 * void serverBusyTwice_thirdAttemptAnswers(Chaos chaos, VirtualTime time) {
 *     chaos.in(Mirror.class, "fetch").first(2).fail(BusyException::new);
 *     assertThat(mirror.fetch("index")).isEqualTo(PAGE);
 *     assertThat(chaos.struck()).isEqualTo(2);
 * }
 * }</pre>
 *
 * <p>Each fault counts attempts across all methods that it matches. If several faults hit one attempt, their delays add
 * up, and then it hangs or fails. A fault applies to the calls that begin after it is installed, until the test ends.
 * A failed attempt has changed nothing, so test rollbacks with {@link Rollbacks}. Thread-safe.
 */
public final class Chaos {
    private final Environment environment;
    private final RandomGenerator random;
    private final List<Fault> faults = new CopyOnWriteArrayList<>();
    private final AtomicInteger struck = new AtomicInteger();
    private final Hanging hanging = new Hanging();

    Chaos(Environment environment, long seed) {
        this.environment = environment;
        this.random = new Random(seed);
    }

    /** Selects all guarded methods. Pools are selected only by their interface or field. */
    public Faults everywhere() {
        return new Faults(this, new FaultTarget(null, null, null));
    }

    /**
     * Selects the guarded methods and guards of a class, including calls on its subclasses. An interface also selects
     * the members of its pools.
     */
    public Faults in(Class<?> type) {
        return new Faults(this, new FaultTarget(type, null, null));
    }

    /**
     * Selects the guarded methods, the guard or the pool field with this name. For an interface, also selects the calls
     * of that method on the members of its pools.
     *
     * @throws IllegalArgumentException if the name has parentheses
     */
    public Faults in(Class<?> type, String name) {
        if (name.endsWith(")")) {
            throw new IllegalArgumentException("\"" + name + "\" in " + type.getName()
                    + "; allowed: the name of a method without its parameters, or of a guard");
        }
        return new Faults(this, new FaultTarget(type, name, null));
    }

    /** Returns the number of attempts that faults have hit. */
    public int struck() {
        return struck.get();
    }

    void add(Fault fault) {
        faults.add(fault);
        environment.replan();
    }

    /** Returns the policy that injects faults into a method's attempts, or null if no fault matches the method. */
    @Nullable
    Policy around(PlanContext context) {
        List<Fault> meant = faults.stream()
                .filter(each -> each.isFor(context.method(), context.bean()))
                .toList();
        return meant.isEmpty() ? null : new ChaosPolicy(this, meant);
    }

    /** Returns the faults for the members of a pool, or null if no fault matches the method. */
    @Nullable
    MemberFaults ofMembers(PooledMethod method, Class<?> type) {
        List<Fault> meant =
                faults.stream().filter(each -> each.isForPool(method, type)).toList();
        return meant.isEmpty()
                ? null
                : (member, attempt) -> strike(
                        meant.stream().filter(each -> each.isForMember(member)).toList(), method, attempt);
    }

    /** Counts an attempt, and returns its invoker with the faults that apply to it. */
    Invoker strike(List<Fault> meant, Guarded method, Invoker attempt) {
        FaultEffect faultEffect = null;
        for (Fault each : meant) {
            if (each.strikes(random)) {
                faultEffect = each.addTo(faultEffect == null ? FaultEffect.NONE : faultEffect);
            }
        }
        if (faultEffect == null) {
            return attempt;
        }
        struck.incrementAndGet();
        return method.asynchronous()
                ? faultEffect.later(attempt, environment)
                : faultEffect.now(attempt, environment, hanging, method.site());
    }

    /** Returns the faults that matched no called method. */
    List<Fault> unmatched() {
        return faults.stream().filter(each -> !each.isMatched()).toList();
    }

    /** Releases the hanging attempts. Called when the test has ended. */
    void end() {
        hanging.end();
    }
}
