package dev.reknit.runtime.circuitbreaker;

import dev.reknit.AllInstancesFailedException;
import dev.reknit.CircuitBreaker;
import dev.reknit.runtime.DeferredResult;
import dev.reknit.runtime.FailureMatcher;
import dev.reknit.runtime.Guarded;
import dev.reknit.runtime.Run;
import dev.reknit.runtime.internal.PolicyOptions;
import java.util.Map;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Decides which outcomes of one method its breaker counts as failures, and which it does not count. Immutable. */
final class BreakerFailures {
    /**
     * Matches {@code failOn} and {@code skipOn}. The other fields come from options, and are false or null without
     * them.
     */
    private final FailureMatcher matcher;

    private final boolean ignoresSkipped;
    private final boolean countsRejections;
    private final @Nullable Predicate<Object> failureTest;
    private final @Nullable Predicate<Object> ignoreTest;
    private final @Nullable Predicate<Object> resultTest;

    @SuppressWarnings("unchecked") // The names of the options determine their types.
    BreakerFailures(CircuitBreaker breaker, Guarded method, Map<String, Object> options) {
        matcher = new FailureMatcher(breaker.failOn(), breaker.skipOn());
        ignoresSkipped = Boolean.TRUE.equals(options.get(PolicyOptions.IGNORE_SKIPPED));
        countsRejections = Boolean.TRUE.equals(options.get(PolicyOptions.COUNT_REJECTIONS));
        failureTest = (Predicate<Object>) options.get(PolicyOptions.FAILURE_TEST);
        ignoreTest = (Predicate<Object>) options.get(PolicyOptions.IGNORE_TEST);
        // The elements of a stream are not its result.
        DeferredResult<?> deferred = method.deferred();
        resultTest = deferred == null || deferred.givesOneValue()
                ? (Predicate<Object>) options.get(PolicyOptions.RESULT_TEST)
                : null;
    }

    boolean isFailure(Run run) {
        Throwable failure = run.failure();
        if (failure == null) {
            return run.verdict().failure() || isFailedResult(run.value());
        }
        return run.classification().matches(matcher, failure)
                && (failureTest == null || run.classification().matches(failureTest, failure))
                && run.verdict().failure();
    }

    boolean testsResults() {
        return resultTest != null;
    }

    boolean isFailedResult(@Nullable Object result) {
        return resultTest != null && result != null && resultTest.test(result);
    }

    /**
     * Returns whether an outcome says nothing about the callee. Always false for an intercepted method, since
     * MicroProfile specifies that every outcome counts.
     */
    boolean isNeutral(Run run) {
        Throwable failure = run.failure();
        if (failure == null || run.method().isIntercepted()) {
            return false;
        }
        return isIgnored(run, failure)
                || (run.wasNotStarted() && !countsWithoutCallee(failure))
                || isLocal(run, failure);
    }

    private boolean isIgnored(Run run, Throwable failure) {
        return (ignoresSkipped && run.classification().excludes(matcher, failure))
                || (ignoreTest != null && run.classification().matches(ignoreTest, failure));
    }

    /**
     * Returns whether a failure arose in this process: it is classified as neutral, or is a policy's rejection that
     * does not count. For a pool, this must hold for every instance.
     */
    private boolean isLocal(Run run, Throwable failure) {
        if (!FailureMatcher.isCausedByPolicy(failure)) {
            return run.classification().isNeutral(run.self(), /* result= */ null, failure);
        }
        if (failure instanceof AllInstancesFailedException all) {
            return !all.failures().isEmpty() && all.failures().stream().allMatch(each -> isLocal(run, each.failure()));
        }
        // The chain of causes shows at most one instance of a wrapped pool failure, which says nothing about the
        // others.
        if (FailureMatcher.isCausedBy(failure, AllInstancesFailedException.class)) {
            return false;
        }
        return FailureMatcher.hasCause(failure, each -> FailureMatcher.isRejection(each) && !countsWithoutCallee(each))
                || run.classification().isNeutral(run.self(), /* result= */ null, failure);
    }

    /** Returns whether a failure counts although its attempt has not reached the callee. */
    private boolean countsWithoutCallee(Throwable failure) {
        return matcher.lists(failure.getClass()) || (countsRejections && FailureMatcher.isRejection(failure));
    }
}
