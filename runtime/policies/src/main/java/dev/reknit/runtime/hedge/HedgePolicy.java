package dev.reknit.runtime.hedge;

import dev.reknit.Atomic;
import dev.reknit.Checkpointed;
import dev.reknit.Hedge;
import dev.reknit.TimeoutMode;
import dev.reknit.Verdict.Repeat;
import dev.reknit.runtime.Admission;
import dev.reknit.runtime.Layer;
import dev.reknit.runtime.PlanContext;
import dev.reknit.runtime.Policy;
import dev.reknit.runtime.Run;
import dev.reknit.runtime.Violation;
import dev.reknit.runtime.budget.BudgetShare;
import dev.reknit.runtime.event.Event.HedgeStarted;
import dev.reknit.runtime.event.Event.HedgeWon;
import dev.reknit.runtime.metrics.Counter;
import dev.reknit.runtime.metrics.HedgeMeters;
import dev.reknit.runtime.threads.AttemptThreads;
import dev.reknit.runtime.time.Clock;
import dev.reknit.runtime.time.Nanos;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Starts a second attempt while the first is still running [1]. Blocking calls always take the
 * {@linkplain Admission#DETOUR slow path}, since their arguments must be available when the second attempt begins.
 * Immutable.
 *
 * <ol>
 *   <li>Dean and Barroso, <cite>The Tail at Scale</cite>, Communications of the ACM 56(2), 2013, "Hedged requests".
 * </ol>
 */
final class HedgePolicy implements Policy {
    private final HedgeNumbers numbers;
    private final long delayNanos;
    private final boolean asynchronous;
    private final Hedging hedging;
    private final HedgeMeters meters;
    private final BudgetShare budget;
    private final Clock clock;
    private final TimeoutMode mode;
    private final AttemptThreads threads;

    HedgePolicy(Hedge hedge, PlanContext context) {
        numbers = HedgeNumbers.of(hedge);
        Violation.refuseAny(numbers.violations(), "Hedge", "");
        if (context.method().annotation(Atomic.class) != null) {
            throw new IllegalArgumentException("Hedge on " + context.method().site()
                    + ": cannot be combined with @Atomic, since both attempts would commit; remove one");
        }
        if (context.method().annotation(Checkpointed.class) != null) {
            throw new IllegalArgumentException("Hedge on " + context.method().site()
                    + ": cannot be combined with @Checkpointed, which serializes attempts on one object; remove one");
        }
        delayNanos = Nanos.of(hedge.delay(), hedge.delayUnit());
        asynchronous = context.method().asynchronous();
        hedging = context.state(Hedging.class, Hedging::new);
        meters = new HedgeMeters(context.meters());
        budget = BudgetShare.of(context, name(), hedge.budget(), numbers.budget());
        clock = context.environment().clock();
        mode = hedge.mode();
        threads = AttemptThreads.of(context, hedge.executor());
    }

    @Override
    public String name() {
        return "Hedge";
    }

    @Override
    public @Nullable Admission admission() {
        if (!asynchronous) {
            return Admission.DETOUR;
        }
        return budget.isLimited() || observes() ? new Staged(this, clock) : null;
    }

    @Override
    public List<Counter> successes() {
        return List.of(meters.notHedged());
    }

    @Override
    public Layer around(Run run, long ticket) {
        return asynchronous ? new StageHedgeLayer(this, run, ticket) : new HedgeLayer(this, run);
    }

    @Override
    public void activate() {
        budget.activate();
    }

    AttemptThreads threads() {
        return threads;
    }

    /** Returns whether the first attempt of a blocking call runs on another thread, too. */
    boolean leavesCallersThread() {
        return mode != TimeoutMode.INTERRUPT;
    }

    /** Returns whether the slower attempt is interrupted or cancelled. */
    boolean stopsLoser() {
        return mode != TimeoutMode.DETACH;
    }

    /** Returns whether the hedge delay is derived from observed call latencies. */
    boolean observes() {
        return numbers.quantile() > 0;
    }

    /** How long an attempt may take before another is started, in nanoseconds. */
    long delayNanos() {
        return observes() ? hedging.latencies().quantile(numbers.quantile(), delayNanos) : delayNanos;
    }

    /** Records the latency of a successful attempt. */
    void took(long nanos) {
        if (observes()) {
            hedging.latencies().record(nanos);
        }
    }

    /** Counts a call toward the budget that limits second attempts. */
    void called() {
        budget.called();
    }

    /** Returns whether a second attempt may start. If so, counts it and publishes the event. */
    boolean mayStart(Run run, long waitedNanos) {
        if (run.readsOnce()
                || !threads.hasRoom()
                || !run.permits(Repeat.IF_IDEMPOTENT)
                || !budget.withdraw(run.environment())) {
            return false;
        }
        hedging.start();
        if (run.wants(HedgeStarted.class)) {
            run.publish(new HedgeStarted(run.method().site(), waitedNanos));
        }
        return true;
    }

    /**
     * Registers the outcome of an attempt, and returns whether the outcome is classified as an answer. The first such
     * outcome wins the race.
     */
    static boolean wins(Run run, @Nullable Object value, @Nullable Throwable failure) {
        run.track(value);
        return run.classification().verdict(run.self(), value, failure).isAnswer();
    }

    HedgeMeters meters() {
        return meters;
    }

    /** Publishes that the second attempt has won. */
    void won(Run run) {
        if (run.wants(HedgeWon.class)) {
            run.publish(new HedgeWon(run.method().site()));
        }
    }

    /**
     * The admission for asynchronous calls that must be counted for a budget or timed. The ticket is the start time of
     * the call.
     */
    private record Staged(HedgePolicy policy, Clock clock) implements Admission {
        @Override
        public long enter(@Nullable Object self, @Nullable Object key) {
            policy.called();
            // The lowest bit is set, so that a start time never equals QUIET.
            return policy.observes() ? clock.nanoTime() | 1 : QUIET;
        }

        @Override
        public boolean leave(long ticket, @Nullable Object self, @Nullable Object key) {
            policy.took(clock.nanoTime() - ticket);
            return true;
        }
    }
}
