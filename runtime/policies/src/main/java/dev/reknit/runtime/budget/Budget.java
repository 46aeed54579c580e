package dev.reknit.runtime.budget;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.reknit.runtime.Environment;
import dev.reknit.runtime.PlanContext;
import dev.reknit.runtime.metrics.BudgetMeters;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;

/**
 * A retry budget: a limit on the extra attempts, retries and hedges together, of the methods that share it. In any ten
 * seconds, it allows a fraction of the calls made in that time, plus a floor that does not depend on the calls. When a
 * server fails for all its clients, unlimited retries multiply its load at the worst moment; with a budget, the load
 * rises by at most that fraction [1].
 *
 * <p>A call increments one striped adder, and reads no clock. Only a request for an extra attempt reads the time, and
 * spreads the calls since the previous request evenly over the one-second buckets between the two. So the window is
 * accurate to a second if there is a request at least every second; after a longer pause, the calls are assumed to have
 * arrived evenly.
 *
 * <p>If the methods that share a budget configure different numbers, the smaller ones apply. Thread-safe.
 *
 * <ol>
 *   <li>Beyer et al., <cite>Site Reliability Engineering</cite>, chapter 21, "Handling Overload", 2016; and Twitter
 *       Finagle's {@code RetryBudget}, the source of the fraction and floor over ten seconds.
 * </ol>
 */
final class Budget {
    private static final int BUCKETS = 10;
    private static final long BUCKET_NANOS = 1_000_000_000L;

    private final String name;
    private final long origin;
    private final LongAdder calls = new LongAdder();
    private final BudgetMeters meters;
    private final Map<String, BudgetNumbers> numbersByMethod = new ConcurrentHashMap<>();

    /** The buckets of the window, indexed by the second modulo {@link #BUCKETS}. */
    @GuardedBy("this")
    private final double[] callsIn = new double[BUCKETS];

    @GuardedBy("this")
    private final long[] extraIn = new long[BUCKETS];

    /** The time up to which the calls are in the buckets, in nanoseconds since {@link #origin}. */
    @GuardedBy("this")
    private long advancedTo;

    @GuardedBy("this")
    private long callsSeen;

    Budget(String name, BudgetMeters meters, long nowNanos) {
        this.name = name;
        this.meters = meters;
        this.origin = nowNanos;
    }

    /** Returns the budget with the given name in an environment. */
    static Budget named(PlanContext context, String name) {
        Environment environment = context.environment();
        return context.named(
                name,
                Budget.class,
                () -> new Budget(
                        name,
                        new BudgetMeters(environment.metrics(), name),
                        environment.clock().nanoTime()));
    }

    /** Returns the name under which methods share this budget. */
    String name() {
        return name;
    }

    /**
     * Sets the numbers that a method configures, replacing its previous ones.
     *
     * @param method identifies the method and policy
     */
    void grant(String method, BudgetNumbers numbers) {
        numbersByMethod.put(method, numbers);
    }

    /** Counts a call, extra attempts not included. */
    void called() {
        calls.increment();
    }

    /**
     * Asks for an extra attempt, and counts it if it is granted.
     *
     * @return false if it must not be made
     */
    boolean withdraw(Environment environment) {
        boolean isGranted = withdraw(environment.clock().nanoTime());
        meters.asked(isGranted);
        return isGranted;
    }

    synchronized boolean withdraw(long nowNanos) {
        advance(nowNanos);
        double callsInWindow = 0;
        long extra = 0;
        for (int i = 0; i < BUCKETS; i++) {
            callsInWindow += callsIn[i];
            extra += extraIn[i];
        }
        BudgetNumbers numbers = numbers();
        if (extra + 1 > numbers.ratio() * callsInWindow + numbers.floor() * BUCKETS + 1e-9) {
            return false;
        }
        extraIn[bucket(advancedTo)]++;
        return true;
    }

    private BudgetNumbers numbers() {
        return numbersByMethod.values().stream().reduce(BudgetNumbers::stricter).orElse(new BudgetNumbers(0, 0));
    }

    /** Advances the window to a time, never backwards, and distributes the calls made meanwhile. */
    @GuardedBy("this")
    private void advance(long nowNanos) {
        long now = Math.max(advancedTo, nowNanos - origin);
        long total = calls.sum();
        double newCalls = total - callsSeen;
        callsSeen = total;
        long first = advancedTo / BUCKET_NANOS;
        long last = now / BUCKET_NANOS;
        for (long bucket = Math.max(first + 1, last - BUCKETS + 1); bucket <= last; bucket++) {
            callsIn[(int) (bucket % BUCKETS)] = 0;
            extraIn[(int) (bucket % BUCKETS)] = 0;
        }
        if (now == advancedTo) {
            callsIn[bucket(now)] += newCalls;
        } else {
            for (long bucket = Math.max(first, last - BUCKETS + 1); bucket <= last; bucket++) {
                long from = Math.max(advancedTo, bucket * BUCKET_NANOS);
                long to = Math.min(now, (bucket + 1) * BUCKET_NANOS);
                callsIn[(int) (bucket % BUCKETS)] += newCalls * (to - from) / (now - advancedTo);
            }
        }
        advancedTo = now;
    }

    private static int bucket(long nanos) {
        return (int) (nanos / BUCKET_NANOS % BUCKETS);
    }

    /** Returns the number of calls counted so far. */
    long calls() {
        return calls.sum();
    }

    /** Returns the number of extra attempts that were requested and refused. */
    long refused() {
        return meters.refused();
    }

    @Override
    public String toString() {
        return "Budget[" + name + " " + numbers() + ", calls=" + calls() + ", refused=" + refused() + "]";
    }
}
