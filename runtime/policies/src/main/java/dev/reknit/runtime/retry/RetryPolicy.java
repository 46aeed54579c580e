package dev.reknit.runtime.retry;

import dev.reknit.BreakerScope;
import dev.reknit.CircuitBreakerOpenException;
import dev.reknit.FaultToleranceException;
import dev.reknit.OutcomeUnknownException;
import dev.reknit.RefusedCallException;
import dev.reknit.Retry;
import dev.reknit.Step;
import dev.reknit.Verdict.Repeat;
import dev.reknit.runtime.Admission;
import dev.reknit.runtime.Environment;
import dev.reknit.runtime.ExhaustedRetries;
import dev.reknit.runtime.FailureMatcher;
import dev.reknit.runtime.Guarded.ResultTest;
import dev.reknit.runtime.Layer;
import dev.reknit.runtime.PlanContext;
import dev.reknit.runtime.Policy;
import dev.reknit.runtime.Run;
import dev.reknit.runtime.budget.BudgetNumbers;
import dev.reknit.runtime.budget.BudgetShare;
import dev.reknit.runtime.internal.PolicyOptions;
import dev.reknit.runtime.internal.RetryLinks;
import dev.reknit.runtime.internal.SetupException;
import dev.reknit.runtime.internal.TicketTransfer;
import dev.reknit.runtime.metrics.Counter;
import dev.reknit.runtime.metrics.RetryMeters;
import dev.reknit.runtime.time.Nanos;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.function.ToIntBiFunction;
import org.jspecify.annotations.Nullable;

/**
 * The policy of {@link Retry}; {@link RetryLayer} decides for each call. Thread-safe.
 *
 * <p>Besides the settings and the tests of an outcome ({@link #callsForRetry}), it holds what calls share:
 *
 * <ul>
 *   <li>{@code budget}: each call deposits by {@link #called}, and each retry withdraws by {@link #withdrawRetry}.
 *   <li>{@code awaitRecovery}: {@link #answered} counts the answers of a callee, and {@link #answers} lets waiting
 *       calls see that it is up.
 *   <li>{@code pauseWhenFutile}: {@link #retried} records the success of each {@linkplain #kindOfRetry kind of retry},
 *       and {@link #pauses} denies the kinds that almost never succeed.
 *   <li>An annotation on the class: {@link #markGivenUp} marks a failure, so that an enclosing call on the same object
 *       does not retry it again ({@link #wasGivenUpWithin}).
 * </ul>
 */
final class RetryPolicy implements Policy {

    static final long DEFAULT_MAX_DURATION_NANOS = Nanos.of(180, ChronoUnit.SECONDS);

    private final RetrySettings settings;
    private final BackoffDelays waits;

    /** Matches {@code retryOn} and {@code abortOn}. */
    private final FailureMatcher matcher;

    private final RulesOutRetry rulesOutRetry = new RulesOutRetry();
    /** Selects the failures that are retried; null for no restriction. {@link #ignoreTest} excludes failures. */
    private final @Nullable Predicate<Object> failureTest;

    private final @Nullable Predicate<Object> ignoreTest;
    /** Selects the results that are retried; null for none. */
    private final @Nullable ResultTest resultTest;

    /** Applies {@link #resultTest} on the fast path; null if there is none, or the method is asynchronous. */
    private final @Nullable FirstResults firstResults;

    private final @Nullable BudgetShare budget;
    private final String budgetName;
    private final Environment environment;
    private final RetryMeters meters;
    /** Counts the retries that were denied as futile; null unless {@code pauseWhenFutile} is set. */
    private final @Nullable Counter pausedRetries;
    /** Whether the method is intercepted, so that the policy follows the MicroProfile specification. */
    private final boolean intercepted;

    private final boolean exposesAttempt;

    /** The limit of the whole call; 0 for none. */
    private final long callNanos;

    /** Identifies the callee of a call from its receiver and key; null if all calls have the same callee. */
    private final @Nullable ToIntBiFunction<@Nullable Object, @Nullable Object> calleeHash;

    /** The success of each kind of retry; null unless {@code pauseWhenFutile} is set. */
    private final @Nullable FutileRetries futileRetries;

    /** The count of each callee's answers; null unless {@code awaitRecovery} is set. */
    private final @Nullable CalleeAnswers answers;

    /** Whether the annotation is on the class, so that nested calls on one object share their retries. */
    private final boolean isClassLevel;

    /** Identifies a class-level annotation by its values, for {@link ExhaustedRetries}. */
    private final int annotationHash;

    @SuppressWarnings("unchecked") // The names of the options determine their types.
    RetryPolicy(Retry retry, PlanContext context, Map<String, Object> options) {
        environment = context.environment();
        intercepted = context.method().isIntercepted();
        isClassLevel = !context.method().isOfMethod(Retry.class);
        annotationHash = isClassLevel ? retry.hashCode() : 0;
        exposesAttempt = retry.exposeAttempt();
        // The test by name spares other methods from loading the class Step.
        boolean isStep = context.method().mentions("Step") && context.method().annotation(Step.class) != null;
        settings = RetrySettings.of(retry, isStep);
        callNanos = Nanos.of(retry.callTimeout(), retry.callTimeoutUnit());
        calleeHash = (ToIntBiFunction<@Nullable Object, @Nullable Object>) options.get(RetryLinks.CALLEE_HASH);
        // The state that calls share.
        futileRetries = retry.pauseWhenFutile()
                ? context.stateOrElse(BreakerScope.METHOD, "", FutileRetries.class, new FutileRetries())
                : null;
        answers = retry.awaitRecovery() ? context.state(CalleeAnswers.class, CalleeAnswers::new) : null;
        budgetName = retry.budget();
        budget = budgetName.isEmpty()
                ? null
                : BudgetShare.of(
                        context, name(), budgetName, new BudgetNumbers(retry.budgetRatio(), retry.budgetFloor()));
        meters = new RetryMeters(context.meters());
        pausedRetries = futileRetries == null ? null : RetryMeters.paused(context.meters());
        waits = new BackoffDelays(settings, Boolean.TRUE.equals(options.get(PolicyOptions.CAP_JITTER)));
        // The tests of an outcome.
        matcher = new FailureMatcher(retry.retryOn(), retry.abortOn());
        failureTest = (Predicate<Object>) options.get(PolicyOptions.FAILURE_TEST);
        ignoreTest = (Predicate<Object>) options.get(PolicyOptions.IGNORE_TEST);
        resultTest = retry.on().isEmpty()
                ? adaptResultTest((Predicate<@Nullable Object>) options.get(PolicyOptions.RESULT_TEST), context)
                : context.method().resultTest("Retry.on", retry.on());
        firstResults = resultTest == null || context.method().asynchronous() ? null : new FirstResults(resultTest);
    }

    /** Adapts the predicate of another library, which saw a null result, but not an empty publisher. */
    private static @Nullable ResultTest adaptResultTest(
            @Nullable Predicate<@Nullable Object> test, PlanContext context) {
        boolean seesNull = context.method().deferred() == null;
        return test == null ? null : (self, result) -> (result != null || seesNull) && test.test(result);
    }

    @Override
    public String name() {
        return "Retry";
    }

    @Override
    public @Nullable Admission admission() {
        if (exposesAttempt) {
            return new ExposingLayer.FirstAttempt(new RetryAdmission(this, environment.watch()));
        }
        return timesCalls() || resultTest != null || budget != null
                ? new RetryAdmission(this, environment.watch())
                : null;
    }

    @Override
    public @Nullable TicketTransfer transfer() {
        if (exposesAttempt || testsResults()) {
            return null;
        }
        return timesCalls()
                ? TicketTransfer.ofLimit((self, key, running) -> answered(self, key))
                : TicketTransfer.PLAIN;
    }

    @Override
    public List<Counter> successes() {
        return List.of(meters.succeededAtOnce());
    }

    @Override
    public Layer around(Run run, long ticket) {
        RetryLayer retries = new RetryLayer(this, run, ticket);
        return exposesAttempt ? new ExposingLayer(retries, run, ticket) : retries;
    }

    @Override
    public void activate() {
        if (budget != null) {
            budget.activate();
        }
    }

    /**
     * Returns whether {@code maxDuration} is measured from the start of a call, which is the case if it differs from
     * the default, is a {@code callTimeout}, or the method is intercepted. Otherwise it is measured from the first
     * failure, because reading the clock costs 25 ns, twenty times as much as the rest of a call.
     */
    boolean timesCalls() {
        return settings.maxDurationNanos() != 0 && (intercepted || replacesDefaultLimit());
    }

    /** Returns whether there is a {@code callTimeout}, or {@code maxDuration} differs from its default. */
    boolean replacesDefaultLimit() {
        return callNanos > 0 || settings.maxDurationNanos() != DEFAULT_MAX_DURATION_NANOS;
    }

    long callNanos() {
        return callNanos;
    }

    RetrySettings settings() {
        return settings;
    }

    RetryMeters meters() {
        return meters;
    }

    BackoffDelays waits() {
        return waits;
    }

    // ---- awaitRecovery and pauseWhenFutile

    /** Returns whether the retries of a call depend on the outcomes of other calls; see {@link CalleeFeedback}. */
    boolean learnsFromCalls() {
        return futileRetries != null || answers != null;
    }

    boolean awaitsRecovery() {
        return answers != null;
    }

    /** Records that a callee has answered, which shows the waiting calls that it is up. */
    void answered(@Nullable Object self, @Nullable Object key) {
        if (answers != null) {
            answers.add(callee(self, key));
        }
    }

    /** Returns a number that changes whenever the callee of a call answers. */
    int answers(Run run) {
        return answers == null ? 0 : answers.count(callee(run.self(), run.key()));
    }

    private int callee(@Nullable Object self, @Nullable Object key) {
        return calleeHash == null ? 0 : calleeHash.applyAsInt(self, key);
    }

    /**
     * Returns the key under which a retry is tracked: its callee, the status or exception class of the current outcome,
     * and its number. Returns null unless {@code pauseWhenFutile} is set.
     */
    @Nullable
    Object kindOfRetry(Run run, int number) {
        if (futileRetries == null) {
            return null;
        }
        Throwable failure = run.failure();
        String status = run.classification().status(run.value(), failure);
        String outcome =
                status.isEmpty() && failure != null ? failure.getClass().getName() : status;
        return List.of(callee(run.self(), run.key()), outcome, number);
    }

    /** Returns whether a retry of a kind is paused, and counts it if so. */
    boolean pauses(Object kind) {
        if (futileRetries == null
                || pausedRetries == null
                || futileRetries.permits(kind, environment.clock().nanoTime())) {
            return false;
        }
        pausedRetries.increment();
        return true;
    }

    /** Records whether the call that made a retry of a kind was answered. */
    void retried(Object kind, boolean answered) {
        if (futileRetries == null) {
            return;
        }
        if (answered) {
            futileRetries.succeeded(kind);
        } else {
            futileRetries.failed(kind, environment.clock().nanoTime());
        }
    }

    // ---- The budget

    /** Counts a call for the budget. */
    void called() {
        if (budget != null) {
            budget.called();
        }
    }

    /** Withdraws one retry from the budget, if there is one. Returns false if it is used up. */
    boolean withdrawRetry(Run run) {
        return budget == null || budget.withdraw(run.environment());
    }

    String budgetName() {
        return budgetName;
    }

    // ---- An annotation on the class

    /**
     * Returns whether a nested call on the same object has exhausted its retries on this failure, under the same
     * annotation.
     */
    boolean wasGivenUpWithin(Run run) {
        Throwable failure = run.failure();
        return isClassLevel && failure != null && ExhaustedRetries.remove(failure, run, annotationHash);
    }

    /** Records that a call has exhausted its retries, for the calls around it. */
    void markGivenUp(Run run) {
        Throwable failure = run.failure();
        if (isClassLevel && failure != null) {
            ExhaustedRetries.add(failure, run, annotationHash);
        }
    }

    // ---- The tests of an outcome

    /** Returns whether {@link Retry#on} tests results. */
    boolean testsResults() {
        return resultTest != null;
    }

    @Nullable
    FirstResults firstResults() {
        return firstResults;
    }

    /**
     * Returns whether the outcome of an attempt qualifies for a retry. A result does if its verdict or
     * {@link #resultTest} asks for one. A failure must pass every test: {@code retryOn} and {@code abortOn}, the
     * predicates of the options, its verdict, and {@link RulesOutRetry}.
     *
     * @param decided stands in for {@link #resultTest} if the fast path has applied that to this result
     */
    boolean callsForRetry(Run run, @Nullable ResultTest decided) throws Throwable {
        Throwable failure = run.failure();
        if (failure == null) {
            ResultTest test = decided != null ? decided : resultTest;
            return run.verdict().repeat() != Repeat.NEVER || (test != null && test.test(run.self(), run.value()));
        }
        // A call that awaits a recovery outlasts an open breaker, even if retryOn does not list its rejection.
        boolean awaited = awaitsRecovery() && failure instanceof CircuitBreakerOpenException;
        if (!awaited && !run.classification().matches(matcher, failure)) {
            run.classification().logUnlisted(matcher, failure, run);
            return false;
        }
        return (failureTest == null || run.classification().matches(failureTest, failure))
                && (ignoreTest == null || !run.classification().matches(ignoreTest, failure))
                && run.verdict().repeat() != Repeat.NEVER
                && !FailureMatcher.hasCause(failure, rulesOutRetry);
    }

    /**
     * Recognizes the causes that are not retried. Listing exactly their type in {@code retryOn} overrides that, except
     * for an unknown outcome and a failed set-up. They are tested together because {@code getCause} is synchronized,
     * and so is slow.
     */
    private final class RulesOutRetry implements Predicate<Throwable> {
        @Override
        public boolean test(Throwable cause) {
            // The first test spares an ordinary failure from loading the subclass.
            if (cause instanceof FaultToleranceException && cause instanceof OutcomeUnknownException) {
                return true;
            }
            if (cause instanceof InterruptedException) {
                return !intercepted && !matcher.lists(InterruptedException.class);
            }
            // The first test spares most failures from loading the subclasses.
            return cause instanceof IllegalStateException
                    && (cause instanceof SetupException
                            || (cause instanceof RefusedCallException && !matcher.lists(RefusedCallException.class)));
        }
    }
}
