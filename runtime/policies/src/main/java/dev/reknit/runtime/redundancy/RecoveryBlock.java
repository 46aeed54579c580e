package dev.reknit.runtime.redundancy;

import dev.reknit.Redundant;
import dev.reknit.ResultRejectedException;
import dev.reknit.Verdict;
import dev.reknit.Verdict.Repeat;
import dev.reknit.runtime.Admission;
import dev.reknit.runtime.Guarded;
import dev.reknit.runtime.Guarded.ResultTest;
import dev.reknit.runtime.Invoker;
import dev.reknit.runtime.Layer;
import dev.reknit.runtime.PlanContext;
import dev.reknit.runtime.Policy;
import dev.reknit.runtime.Run;
import dev.reknit.runtime.metrics.Counter;
import dev.reknit.runtime.metrics.RedundantMeters;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Tries the alternates of a method until one passes the acceptance test: a recovery block [1]. {@link RecoveryLayer}
 * runs the attempts of one call. Immutable.
 *
 * <p>An alternate is called like any other method: if it is guarded itself, its policies apply. It runs under the
 * state annotation of the method, unless it has one of its own.
 *
 * <ol>
 *   <li>Randell, <cite>System structure for software fault tolerance</cite>, IEEE Transactions on Software Engineering
 *       SE-1(2), 1975.
 * </ol>
 */
final class RecoveryBlock implements Policy {
    private final RedundantMeters meters;
    private final List<Alternate> alternates;
    private final FailoverRule rule;
    private final String acceptName;
    private final boolean rethrows;
    private final @Nullable ResultTest accept;

    /** A method that stands in for the guarded one. */
    record Alternate(String name, Invoker invoker) {}

    /**
     * Checks an annotation.
     *
     * @throws IllegalArgumentException if a value is not allowed
     */
    RecoveryBlock(Redundant redundant, PlanContext context) {
        Guarded method = context.method();
        if (!redundant.from().isEmpty()) {
            throw new IllegalArgumentException(
                    "Redundant on " + method.site() + ": from is for fields; a method has alternates");
        }
        if (redundant.alternates().length == 0) {
            throw new IllegalArgumentException("Redundant on " + method.site()
                    + ": alternates is missing; name at least one method with the same parameters and result");
        }
        alternates = Arrays.stream(redundant.alternates())
                .map(name -> new Alternate(name, method.alternate("Redundant.alternates", name)))
                .toList();
        rule = FailoverRule.of(redundant);
        acceptName = redundant.accept();
        rethrows = redundant.rethrow();
        accept = acceptName.isEmpty() ? null : test(method, acceptName);
        meters = new RedundantMeters(context.meters());
    }

    private static ResultTest test(Guarded method, String name) {
        if (method.method().getReturnType() == void.class) {
            throw new IllegalArgumentException("Redundant.accept = \"" + name + "\" on " + method.site()
                    + ": the method returns nothing that could be tested");
        }
        return method.resultTest("Redundant.accept", name);
    }

    @Override
    public String name() {
        return "Redundant";
    }

    @Override
    public @Nullable Admission admission() {
        return accept == null ? null : Admission.ASK_LAYER;
    }

    @Override
    public List<Counter> successes() {
        return List.of(meters.primary());
    }

    @Override
    public Layer around(Run run, long ticket) {
        return new RecoveryLayer(this, run);
    }

    RedundantMeters meters() {
        return meters;
    }

    List<Alternate> alternates() {
        return alternates;
    }

    /**
     * Classifies the outcome of an attempt; returns null for a good result. An exception thrown by the acceptance test
     * counts as a failure of the attempt.
     */
    @Nullable
    FailedAttempt assess(Run run, String attempted) {
        Throwable thrown = run.failure();
        if (thrown != null) {
            return new FailedAttempt(Fault.THREW, thrown, run.verdict(), null);
        }
        if (!run.verdict().isAnswer()) {
            return FailedAttempt.ofResult(
                    run.method().site() + ": " + attempted, run.value(), run.verdict(), run.classification());
        }
        try {
            if (accept == null || accept.test(run.self(), run.value())) {
                return null;
            }
            String message =
                    run.method().site() + ": the result of " + attempted + " was not accepted by " + acceptName;
            return new FailedAttempt(
                    Fault.WRONG, new ResultRejectedException(message, run.value()), Verdict.TRANSIENT, null);
        } catch (Throwable broken) {
            return new FailedAttempt(Fault.THREW, broken, Verdict.TRANSIENT, null);
        }
    }

    boolean rethrows() {
        return rethrows;
    }

    /**
     * Returns whether a failure causes the next alternate to be tried. A rejected result always does, unless the thread
     * has been asked to stop.
     */
    boolean causesFailover(FailedAttempt attempt, Run run) {
        // An alternate works differently, so it may succeed after a permanent failure.
        Repeat condition = attempt.verdict().repeat();
        if (attempt.verdict().isAnswer()
                || !run.permits(condition == Repeat.NEVER ? Repeat.IF_IDEMPOTENT : condition)) {
            return false;
        }
        Throwable failure = attempt.failure();
        boolean callerWaits = !run.method().asynchronous();
        return failure instanceof ResultRejectedException
                ? !FailoverRule.isInterruption(failure, callerWaits)
                : rule.causesFailover(run.classification(), failure, callerWaits);
    }
}
