package dev.reknit.spring.internal;

import dev.reknit.Backoff;
import dev.reknit.BreakerScope;
import dev.reknit.BreakerWindow;
import dev.reknit.Classifier;
import dev.reknit.FallbackHandler;
import dev.reknit.OnOutage;
import dev.reknit.RateLimitType;
import dev.reknit.Standby;
import dev.reknit.Strategy;
import dev.reknit.TimeoutMode;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.concurrent.Executor;

/**
 * The keys of a named configuration, from which IDEs complete and describe them. Nothing is bound to this class. {@code
 * MetadataTest} generates it.
 *
 * @param enabled Whether the policies are enabled.
 * @param order All policies, outermost first.
 * @param retry The attributes of {@code @Retry}.
 * @param timeout The attributes of {@code @Timeout}.
 * @param circuitBreaker The attributes of {@code @CircuitBreaker}.
 * @param bulkhead The attributes of {@code @Bulkhead}.
 * @param rateLimit The attributes of {@code @RateLimit}.
 * @param fallback The attributes of {@code @Fallback}.
 * @param hedge The attributes of {@code @Hedge}.
 * @param redundant The attributes of {@code @Redundant}.
 * @param locked The attributes of {@code @Locked}.
 * @param leaderOnly The attributes of {@code @LeaderOnly}.
 * @param classify The attributes of {@code @Classify}.
 * @param idempotent The attributes of {@code @Idempotent}.
 */
public record NamedConfiguration(
        Boolean enabled,
        String order,
        RetryKeys retry,
        TimeoutKeys timeout,
        CircuitBreakerKeys circuitBreaker,
        BulkheadKeys bulkhead,
        RateLimitKeys rateLimit,
        FallbackKeys fallback,
        HedgeKeys hedge,
        RedundantKeys redundant,
        LockedKeys locked,
        LeaderOnlyKeys leaderOnly,
        ClassifyKeys classify,
        IdempotentKeys idempotent) {
    /**
     * The attributes of {@code @Retry}.
     *
     * @param enabled Whether the policy is enabled.
     * @param maxAttempts The maximum number of attempts, including the first; replaces max-retries.
     * @param afterConflict Whether a call is retried although a rollback within it has kept changes.
     * @param abortOn The exceptions that are not retried, including subclasses; takes precedence over retry-on.
     * @param answers The exceptions that are answers of the callee, which are neither retried nor counted by a circuit
     *     breaker.
     * @param awaitRecovery Whether a call waits for the callee to recover, for up to call-timeout.
     * @param backoff How the wait grows from one retry to the next.
     * @param budget The name of a budget that limits the retries and hedges of all methods that name it; empty for
     *     none.
     * @param budgetFloor The number of retries and hedges per second that the budget permits regardless of traffic; 0
     *     or more.
     * @param budgetRatio The permitted ratio of retries and hedges to calls over any ten seconds; 0 to 1.
     * @param callTimeout How long the whole call may take; 0 for no limit.
     * @param callTimeoutUnit The unit of call-timeout.
     * @param delay The wait before the first retry; 0 or more.
     * @param delayUnit The unit of delay.
     * @param durationUnit The unit of max-duration.
     * @param exposeAttempt Whether code within the call can read the attempt number and the last failure from
     *     dev.reknit.runtime.CurrentAttempt.
     * @param factor The multiplier of the wait after each retry with EXPONENTIAL; 1 or more.
     * @param jitter The maximum random deviation of each wait, uniformly distributed in both directions; 0 or more.
     * @param jitterDelayUnit The unit of jitter.
     * @param jitterRatio The maximum random deviation of each wait as a share of that wait; 0 to 1.
     * @param maxDelay The longest wait that backoff grows to, before jitter; at least delay unless backoff is FIXED,
     *     where it has no effect.
     * @param maxDuration How long after the start of the call a retry may still begin.
     * @param maxRetries The maximum number of retries after the first attempt: 3 means at most four attempts.
     * @param name The name of this retry in exported meters; empty for none.
     * @param on The name of a method of this class that tests whether a result calls for a retry; empty for none.
     * @param pauseWhenFutile Whether retries pause while fewer than one in twenty succeed.
     * @param retryOn The exceptions that are retried, including subclasses.
     */
    public record RetryKeys(
            Boolean enabled,
            Integer maxAttempts,
            Boolean afterConflict,
            List<Class<? extends Throwable>> abortOn,
            List<Class<? extends Throwable>> answers,
            Boolean awaitRecovery,
            Backoff backoff,
            String budget,
            Double budgetFloor,
            Double budgetRatio,
            Duration callTimeout,
            ChronoUnit callTimeoutUnit,
            Duration delay,
            ChronoUnit delayUnit,
            ChronoUnit durationUnit,
            Boolean exposeAttempt,
            Double factor,
            Duration jitter,
            ChronoUnit jitterDelayUnit,
            Double jitterRatio,
            Duration maxDelay,
            Duration maxDuration,
            Integer maxRetries,
            String name,
            String on,
            Boolean pauseWhenFutile,
            List<Class<? extends Throwable>> retryOn) {}

    /**
     * The attributes of {@code @Timeout}.
     *
     * @param enabled Whether the policy is enabled.
     * @param discardLateResult Whether a checkpointed method that returns after its timeout fails, although its changes
     *     stay.
     * @param betweenElements How long a stream may take for each element after the first, and for its end; 0 for no
     *     limit.
     * @param executor The executor for attempts that run outside the caller's thread.
     * @param mode How the attempt is ended.
     * @param name The name of this timeout in exported meters; empty for none.
     * @param unit The unit of value and between-elements.
     * @param value How long an attempt may take; 0 or more.
     */
    public record TimeoutKeys(
            Boolean enabled,
            Boolean discardLateResult,
            Duration betweenElements,
            Class<? extends Executor> executor,
            TimeoutMode mode,
            String name,
            ChronoUnit unit,
            Duration value) {}

    /**
     * The attributes of {@code @CircuitBreaker}.
     *
     * @param enabled Whether the policy is enabled.
     * @param trialsByRatio Whether the ratios judge the trials of a half-open breaker, instead of its first failure.
     * @param ignoreSkipped Whether the exceptions in skip-on are not counted, instead of counting as successes.
     * @param delay How long the breaker stays open; 0 or more.
     * @param delayFactor The multiplier of the open time after each failed trial; 1 or more.
     * @param delayUnit The unit of delay.
     * @param failOn The exceptions that count as failures, including subclasses; any other outcome is a success.
     * @param failureRatio The ratio of failures in the window that opens the breaker; 0 to 1.
     * @param maxDelay The longest open time that delay-factor grows to; at least delay, or 0 for ten times that.
     * @param minimumCalls The number of outcomes that the window needs before the breaker can open; at most 1,000,000,
     *     and 0 for request-volume-threshold.
     * @param name Shares the breaker among all methods with this name.
     * @param requestVolumeThreshold The size of a COUNT window, and the default of minimum-calls; 1 to 1,000,000.
     * @param scope Selects the calls that share one breaker.
     * @param skipOn The exceptions that count as successes, including subclasses; takes precedence over fail-on.
     * @param slowCall The duration above which a call counts as slow, whatever its outcome; at most 7 days, and 0
     *     disables it.
     * @param slowCallRatio The ratio of slow calls in the window that opens the breaker; more than 0, at most 1.
     * @param slowCallUnit The unit of slow-call.
     * @param successThreshold The number of trial calls that a half-open breaker admits, and that must succeed for it
     *     to close; 1 or more.
     * @param trialTimeout The longest time that a trial call holds its slot; 1 or more.
     * @param trialTimeoutUnit The unit of trial-timeout.
     * @param window Whether the sliding window is count-based or time-based.
     * @param windowDuration How far back TIME looks; 1 or more.
     * @param windowDurationUnit The unit of window-duration.
     */
    public record CircuitBreakerKeys(
            Boolean enabled,
            Boolean trialsByRatio,
            Boolean ignoreSkipped,
            Duration delay,
            Double delayFactor,
            ChronoUnit delayUnit,
            List<Class<? extends Throwable>> failOn,
            Double failureRatio,
            Duration maxDelay,
            Integer minimumCalls,
            String name,
            Integer requestVolumeThreshold,
            BreakerScope scope,
            List<Class<? extends Throwable>> skipOn,
            Duration slowCall,
            Double slowCallRatio,
            ChronoUnit slowCallUnit,
            Integer successThreshold,
            Duration trialTimeout,
            ChronoUnit trialTimeoutUnit,
            BreakerWindow window,
            Duration windowDuration,
            ChronoUnit windowDurationUnit) {}

    /**
     * The attributes of {@code @Bulkhead}.
     *
     * @param enabled Whether the policy is enabled.
     * @param adaptToTimeouts Whether the limit adapts to timeouts.
     * @param adaptive Whether the limit adapts to latency.
     * @param gracePeriod How long work that outlives its attempt keeps the permit; 0 or more.
     * @param gracePeriodUnit The unit of grace-period.
     * @param maxWait How long an attempt may wait for a permit before it is rejected; 0 or more.
     * @param maxWaitUnit The unit of max-wait.
     * @param name Shares the limit among all methods with this name, in any class; empty for none.
     * @param scope Selects the calls that share one limit.
     * @param tenantValues With the scope TENANT, replaces value for some tenants.
     * @param value The maximum number of concurrent attempts, 1 to 1,000,000.
     * @param waitingTaskQueue The capacity of the queue, 0 to 1,000,000; further attempts are rejected at once.
     */
    public record BulkheadKeys(
            Boolean enabled,
            Boolean adaptToTimeouts,
            Boolean adaptive,
            Duration gracePeriod,
            ChronoUnit gracePeriodUnit,
            Duration maxWait,
            ChronoUnit maxWaitUnit,
            String name,
            BreakerScope scope,
            String tenantValues,
            Integer value,
            Integer waitingTaskQueue) {}

    /**
     * The attributes of {@code @RateLimit}.
     *
     * @param enabled Whether the policy is enabled.
     * @param maxKeys The maximum number of keys or objects whose used permits are tracked at one time; 1 or more.
     * @param maxWait The longest wait for a permit; 0 or more, 0 for no waiting.
     * @param maxWaitUnit The unit of max-wait.
     * @param minSpacing The shortest time between two permitted calls; 0 or more, 0 for none.
     * @param minSpacingUnit The unit of min-spacing.
     * @param name Shares the limit among all methods with this name, in any class; empty for none.
     * @param onOutage The behaviour of a shared limit while its back end is down.
     * @param pauseOnRetryAfter Whether a delay that the callee asks for pauses the limit for all calls that share it.
     * @param permits The permits that each call takes; 1 to value.
     * @param permitsParameter The zero-based index of a parameter that multiplies permits; -1 for none.
     * @param permitsUsed The name of a method that takes the result, and returns the amount that the call has really
     *     used, as an int or long; empty for none.
     * @param scope Selects the calls that share one limit.
     * @param shared Whether all processes share the limit, through a back end such as those of reknit-bucket4j.
     * @param tenantValues With the scope TENANT, replaces value for some tenants.
     * @param type The rate limiting algorithm, which determines how strict the limit is and what it costs.
     * @param value The number of calls permitted per window; 1 or more.
     * @param window The length of a window; 1 or more, at most 100 years.
     * @param windowUnit The unit of window.
     */
    public record RateLimitKeys(
            Boolean enabled,
            Integer maxKeys,
            Duration maxWait,
            ChronoUnit maxWaitUnit,
            Duration minSpacing,
            ChronoUnit minSpacingUnit,
            String name,
            OnOutage onOutage,
            Boolean pauseOnRetryAfter,
            Integer permits,
            Integer permitsParameter,
            String permitsUsed,
            BreakerScope scope,
            Boolean shared,
            String tenantValues,
            RateLimitType type,
            Integer value,
            Duration window,
            ChronoUnit windowUnit) {}

    /**
     * The attributes of {@code @Fallback}.
     *
     * @param enabled Whether the policy is enabled.
     * @param applyOn The exceptions that trigger the fallback, including subclasses.
     * @param fallbackMethod The name of the fallback method, in this class or one of its supertypes.
     * @param lastKnownGood Whether to return the last successful result for the same object and equal arguments.
     * @param maxAge The maximum age of a cached result; 0 for no limit.
     * @param maxAgeUnit The unit of max-age.
     * @param maxWeight The maximum total weight of the cached results, per method and receiver class; 1 or more.
     * @param skipOn The exceptions that bypass the fallback, including subclasses; takes precedence over apply-on.
     * @param value A handler class with a constructor without parameters, of any visibility.
     */
    public record FallbackKeys(
            Boolean enabled,
            List<Class<? extends Throwable>> applyOn,
            String fallbackMethod,
            Boolean lastKnownGood,
            Duration maxAge,
            ChronoUnit maxAgeUnit,
            Long maxWeight,
            List<Class<? extends Throwable>> skipOn,
            Class<? extends FallbackHandler<?>> value) {}

    /**
     * The attributes of {@code @Hedge}.
     *
     * @param enabled Whether the policy is enabled.
     * @param budget The name of a budget that limits the hedges and retries of all methods that name it; empty for
     *     none.
     * @param budgetFloor The number of retries and hedges per second that the budget permits regardless of traffic; 0
     *     or more.
     * @param budgetRatio The permitted ratio of retries and hedges to calls over any ten seconds; 0 to 1.
     * @param delay How long an attempt may take before a second one is started; 0 or more.
     * @param delayUnit The unit of delay.
     * @param executor The executor for attempts that run outside the caller's thread.
     * @param mode How the slower attempt of a blocking method ends.
     * @param quantile The latency quantile of the last 128 calls to use as the delay; 0 or more, and less than 1.
     */
    public record HedgeKeys(
            Boolean enabled,
            String budget,
            Double budgetFloor,
            Double budgetRatio,
            Duration delay,
            ChronoUnit delayUnit,
            Class<? extends Executor> executor,
            TimeoutMode mode,
            Double quantile) {}

    /**
     * The attributes of {@code @Redundant}.
     *
     * @param enabled Whether the policy is enabled.
     * @param accept The name of a method of this class that tests whether a result is accepted; empty to accept any.
     * @param agree On a field with VOTE: the name of a method of this class that takes two results and says whether
     *     they agree; empty to compare them by equals, and arrays by their elements.
     * @param alternates On a method: the names of methods of this class with the same parameters and result.
     * @param budget On a field: the budget that limits every attempt of a call after the first; empty for none.
     * @param budgetFloor On a field: see budget-floor.
     * @param budgetRatio On a field: see budget-ratio.
     * @param delay On a field with FASTEST: how long an instance may take before another is called as well.
     * @param delayUnit The unit of delay.
     * @param ejectAfter On a field: the number of consecutive failures that ejects an instance; 0 for never.
     * @param ejectionTime On a field: how long the first ejection lasts; the n-th in succession lasts n times as long.
     * @param ejectionTimeUnit The unit of ejection-time and max-ejection-time.
     * @param failBack On a field with FAILOVER: whether calls return to an earlier instance once it has recovered.
     * @param failOn The exceptions that cause a failover to the next instance or alternate, including subclasses.
     * @param from On a field: the name of a method without parameters, or of a field, of this class or a superclass,
     *     that supplies an Iterable, an array, a Stream (methods only) or a Supplier of one of these.
     * @param id On a field: the name of a method of this class that takes an instance and returns its id as a string.
     * @param maxAttempts On a field: how many instances one call tries at most; 0 for all.
     * @param maxEjectedPercent On a field: the maximum share of the instances that may be ejected at once, in percent
     *     from 0 to 100; rounded down.
     * @param maxEjectionTime On a field: how long an ejection lasts at most; at least ejection-time.
     * @param outlierCalls On a field: the minimum number of calls per outlierInterval for an instance's success rate to
     *     count; 1 or more.
     * @param outlierFactor On a field: enables outlier detection, which ejects an instance whose success rate is more
     *     than this many standard deviations below the mean; 0 disables it, and 1.9 is usual.
     * @param outlierInterval On a field: the interval over which success rates are measured; 1 or more.
     * @param panicPercent On a field: the panic threshold, in percent from 0 to 100.
     * @param probe On a field: the name of a method of this class that takes an instance and probes it, for interfaces
     *     that you cannot annotate.
     * @param replicas On a class: how many replicas each object has, the primary included; 2 to 15, and at least 3 with
     *     VOTE.
     * @param rethrow Whether the caller gets the last attempt's own exception, with the earlier ones suppressed,
     *     instead of an AllInstancesFailedException.
     * @param skipOn The exceptions that reach the caller without a failover, including subclasses; takes precedence
     *     over fail-on.
     * @param slowStart On a field: the time over which the traffic of a new or returning instance ramps up from a tenth
     *     to its full share; 0 disables it.
     * @param standby On a class: how the other replicas follow the primary.
     * @param strategy On a field: which instance a call goes to first.
     * @param timeout On a field: the timeout per instance; 0 for none.
     * @param timeoutUnit The unit of timeout.
     * @param tolerance On a field with VOTE: by how much two numbers may differ and still agree; 0 or more.
     * @param weight On a field: the name of a method of this class that takes an instance and returns its weight, a
     *     number of 0 or more; empty if all weigh the same.
     */
    public record RedundantKeys(
            Boolean enabled,
            String accept,
            String agree,
            List<String> alternates,
            String budget,
            Double budgetFloor,
            Double budgetRatio,
            Duration delay,
            ChronoUnit delayUnit,
            Integer ejectAfter,
            Duration ejectionTime,
            ChronoUnit ejectionTimeUnit,
            Boolean failBack,
            List<Class<? extends Throwable>> failOn,
            String from,
            String id,
            Integer maxAttempts,
            Integer maxEjectedPercent,
            Duration maxEjectionTime,
            Integer outlierCalls,
            Double outlierFactor,
            Duration outlierInterval,
            Integer panicPercent,
            String probe,
            Integer replicas,
            Boolean rethrow,
            List<Class<? extends Throwable>> skipOn,
            Duration slowStart,
            Standby standby,
            Strategy strategy,
            Duration timeout,
            ChronoUnit timeoutUnit,
            Double tolerance,
            String weight) {}

    /**
     * The attributes of {@code @Locked}.
     *
     * @param enabled Whether the policy is enabled.
     * @param maxWait How long an attempt may wait for the lock before it is rejected with LockedException; 0 or more.
     * @param maxWaitUnit The unit of max-wait.
     * @param minHold The minimum time for which the lock stays taken after an attempt begins; 0 or more.
     * @param minHoldUnit The unit of min-hold.
     * @param scope Divides the name into independent locks.
     * @param value The name of the lock, 1 to 200 characters.
     */
    public record LockedKeys(
            Boolean enabled,
            Duration maxWait,
            ChronoUnit maxWaitUnit,
            Duration minHold,
            ChronoUnit minHoldUnit,
            BreakerScope scope,
            String value) {}

    /**
     * The attributes of {@code @LeaderOnly}.
     *
     * @param enabled Whether the policy is enabled.
     * @param minHold The minimum time after the start of a call before another process can lead; 0 or more.
     * @param minHoldUnit The unit of min-hold.
     * @param value The name of the leadership, 1 to 200 characters.
     */
    public record LeaderOnlyKeys(Boolean enabled, Duration minHold, ChronoUnit minHoldUnit, String value) {}

    /**
     * The attributes of {@code @Classify}.
     *
     * @param enabled Whether the policy is enabled.
     * @param causes Whether the lists of the policies, such as retryOn and abortOn, also match causes.
     * @param closeDiscarded Whether AutoCloseable results that a policy discards are closed.
     * @param connectsOnce Declares that the call makes a single request or transaction, on one connection, with a
     *     client that does not follow redirects, reconnect or retry by itself.
     * @param failIf The name of a method of this class that takes an exception or a result, and returns whether the
     *     callee failed.
     * @param maxRetryAfter The longest delay that a classifier may request, for example from a Retry-After header; 0 or
     *     more.
     * @param maxRetryAfterUnit The unit of max-retry-after.
     * @param retryIf The name of a method, as for fail-if, that returns whether another attempt may succeed.
     * @param value The classifiers; the first verdict wins.
     */
    public record ClassifyKeys(
            Boolean enabled,
            Boolean causes,
            Boolean closeDiscarded,
            Boolean connectsOnce,
            String failIf,
            Duration maxRetryAfter,
            ChronoUnit maxRetryAfterUnit,
            String retryIf,
            List<Class<? extends Classifier>> value) {}

    /**
     * The attributes of {@code @Idempotent}.
     *
     * @param enabled Whether the policy is enabled.
     * @param value Whether executing the call twice has the same effect as executing it once.
     */
    public record IdempotentKeys(Boolean enabled, Boolean value) {}
}
