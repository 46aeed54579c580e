package dev.reknit.runtime.fallback;

import dev.reknit.Fallback;
import dev.reknit.ResultRejectedException;
import dev.reknit.runtime.Admission;
import dev.reknit.runtime.DeferredResult;
import dev.reknit.runtime.FailureMatcher;
import dev.reknit.runtime.Guarded;
import dev.reknit.runtime.Layer;
import dev.reknit.runtime.PlanContext;
import dev.reknit.runtime.Policy;
import dev.reknit.runtime.Run;
import dev.reknit.runtime.Violation;
import dev.reknit.runtime.event.Event.FallbackUsed;
import dev.reknit.runtime.event.RuntimeCode;
import dev.reknit.runtime.input.ReadOnce;
import dev.reknit.runtime.internal.DurableAttempts;
import dev.reknit.runtime.internal.Interrupts;
import dev.reknit.runtime.internal.SetupException;
import dev.reknit.runtime.internal.TicketTransfer;
import dev.reknit.runtime.time.Nanos;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Supplies a result for a failed call. Immutable. */
final class FallbackPolicy implements Policy {
    private final FailureMatcher matcher;
    private final Fallbacks fallbacks;

    /** The cache of results; null unless {@code lastKnownGood} is set. */
    private final @Nullable LastKnownGood cache;

    private final long maxAgeNanos;
    private final long maxWeight;

    FallbackPolicy(Fallback fallback, PlanContext context) {
        Guarded method = context.method();
        Violation.refuseAny(new FallbackNumbers(fallback.maxAge(), fallback.maxWeight()).violations(), "Fallback", "");
        fallbacks = Fallbacks.of(fallback, method);
        List<Class<? extends Throwable>> applyOn = new ArrayList<>(List.of(fallback.applyOn()));
        if (applyOn.equals(List.of(Exception.class))) { // The default also covers the errors that a fallback takes.
            applyOn.addAll(fallbacks.namedErrors());
        }
        matcher = new FailureMatcher(applyOn, List.of(fallback.skipOn()));
        maxAgeNanos = Nanos.of(fallback.maxAge(), fallback.maxAgeUnit());
        maxWeight = fallback.maxWeight();
        cache = fallback.lastKnownGood() ? createCache(context) : null;
    }

    private LastKnownGood createCache(PlanContext context) {
        if (context.method().method().getReturnType() == void.class) {
            throw new IllegalArgumentException(
                    "Fallback.lastKnownGood = true on " + context.method().site()
                            + ": the method returns nothing that could be cached; remove the attribute");
        }
        DeferredResult<?> deferred = context.method().deferred();
        if (deferred != null && !deferred.givesOneValue()) {
            throw new IllegalArgumentException(
                    "Fallback.lastKnownGood = true on " + context.method().site()
                            + ": only the first of the values could be cached; return them as one list, or name a"
                            + " fallbackMethod");
        }
        return context.state(
                LastKnownGood.class,
                () -> new LastKnownGood(context.environment().clock(), maxAgeNanos, maxWeight));
    }

    @Override
    public String name() {
        return "Fallback";
    }

    @Override
    public @Nullable Admission admission() {
        return cache == null ? null : Admission.ASK_LAYER;
    }

    @Override
    public @Nullable TicketTransfer transfer() {
        return cache == null ? TicketTransfer.PLAIN : null;
    }

    @Override
    public void activate() {
        if (cache != null) {
            cache.adopt(maxAgeNanos, maxWeight);
        }
    }

    @Override
    public Layer around(Run run, long ticket) {
        return () -> afterKeepingInterrupt(run);
    }

    /**
     * Handles the outcome of the call. If the fallback replaces a failure that reports an interrupt, the caller would
     * not learn of the interrupt, so the flag is set again. That happens only afterwards, so that the fallback can
     * block.
     */
    private long afterKeepingInterrupt(Run run) throws Throwable {
        Throwable failure = run.failure();
        boolean failureIsPassedOn = false;
        try {
            long decision = after(run);
            failureIsPassedOn = run.failure() == failure;
            return decision;
        } finally {
            if (!failureIsPassedOn && !run.method().asynchronous() && Interrupts.isReportedBy(failure)) {
                Thread.currentThread().interrupt();
            }
        }
    }

    private long after(Run run) throws Throwable {
        DurableAttempts step = run.durableAttempts();
        if (step != null && step.isOver() && run.failure() != null) {
            return Layer.PASS; // The step is suspended or has committed, so it has not failed.
        }
        Throwable failure = run.failure();
        if (run.verdict().isAnswer()) {
            if (failure == null && cache != null && !ReadOnce.isReadOnce(run.value())) {
                cache.remember(run);
            }
            return Layer.PASS;
        }
        if (failure == null) {
            failure = new ResultRejectedException(
                    run.method().site() + ": the result " + run.classification().describeFailed(run.value()),
                    run.value());
        } else if (!run.classification().matches(matcher, failure)
                || FailureMatcher.isCausedBy(failure, SetupException.class)) {
            return Layer.PASS;
        }
        run.trackResultsOf(failure);
        boolean answered = answerFromCache(run, failure);
        if (answered) {
            return Layer.PASS; // A cached value is complete, so there is nothing to await.
        }
        String whyNotRewound = run.rewind();
        boolean isWithheld = false;
        for (Throwable each : run.classification().candidates(failure)) {
            Fallbacks.Answer answer = fallbacks.forFailure(each, /* hasArguments= */ whyNotRewound == null);
            if (answer != null) {
                return answer(run, answer, each, whyNotRewound);
            }
            isWithheld |= fallbacks.forFailure(each, /* hasArguments= */ true) != null;
        }
        if (isWithheld) {
            run.publish(RuntimeCode.FALLBACK_WITHHELD.with(run.method().site(), whyNotRewound));
        }
        return Layer.PASS;
    }

    /** Completes the call with its last known good result. Returns false if there is none. */
    private boolean answerFromCache(Run run, Throwable failure) {
        LastKnownGood.Result last = cache == null ? null : cache.recall(run);
        if (cache == null || last == null) {
            return false;
        }
        if (run.wants(FallbackUsed.class)) {
            String name = "last known good, " + cache.ageMillis(last) + "ms old";
            run.publish(new FallbackUsed(run.method().site(), name, failure));
        }
        run.fallback();
        run.succeed(last.value());
        return true;
    }

    private static long answer(Run run, Fallbacks.Answer answer, Throwable failure, @Nullable String whyNotRewound)
            throws Throwable {
        if (run.wants(FallbackUsed.class)) {
            run.publish(new FallbackUsed(run.method().site(), answer.name(), failure));
        }
        run.fallback();
        run.succeed(answer.give(run, failure, whyNotRewound));
        // The fallback may have returned a stage, which must complete before the outcome passes outward.
        return Layer.AWAIT;
    }
}
