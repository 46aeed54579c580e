package dev.reknit.runtime.circuitbreaker;

import dev.reknit.BreakerScope;
import dev.reknit.BreakerState;
import dev.reknit.CircuitBreaker;
import dev.reknit.CircuitBreakerOpenException;
import dev.reknit.ResultRejectedException;
import dev.reknit.runtime.Admission;
import dev.reknit.runtime.Deadline;
import dev.reknit.runtime.Environment;
import dev.reknit.runtime.FailureMatcher;
import dev.reknit.runtime.Guarded;
import dev.reknit.runtime.Layer;
import dev.reknit.runtime.PlanContext;
import dev.reknit.runtime.Policy;
import dev.reknit.runtime.Run;
import dev.reknit.runtime.circuitbreaker.NestedCounting.Ending;
import dev.reknit.runtime.event.Event.CallRejected;
import dev.reknit.runtime.event.Site;
import dev.reknit.runtime.internal.AdmissionStack;
import dev.reknit.runtime.internal.Interrupts;
import dev.reknit.runtime.internal.PolicyOptions;
import dev.reknit.runtime.internal.ResilientParts;
import dev.reknit.runtime.metrics.BreakerMeters;
import dev.reknit.runtime.metrics.Counter;
import dev.reknit.runtime.time.Clock;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * Rejects calls that would most likely fail. The decisions are made by {@link Breaker}, which also defines the terms.
 *
 * <p>On the fast path, an attempt passes {@link #enterFirst} and {@link #succeeded}. Otherwise its {@link BreakerLayer}
 * calls {@link #judge}, and {@link #enter} for each further attempt. A <i>frame</i> is the attempt's entry in the
 * {@link AdmissionStack}, by which inner calls find it; its <i>tally</i> holds their outcomes.
 */
final class BreakerPolicy implements Policy {
    /** The source of {@link #number()}. */
    private static final AtomicInteger NUMBERS = new AtomicInteger();

    private final int number = Math.max(1, NUMBERS.incrementAndGet() & Integer.MAX_VALUE);
    private final BreakerSettings settings;
    private final BreakerFailures failures;
    private final boolean awaitsRunning;
    private final String name;
    private final Guarded method;
    private final Site site;
    private final Environment environment;
    private final BreakerSelector breakers;

    /** This method's use of a named breaker; null if the breaker has no name. */
    private final NamedSettings.@Nullable Use namedUse;

    private final BreakerMeters meters;

    /** Whether a call may belong to an enclosing attempt. MicroProfile specifies that every call counts. */
    private final boolean nests;

    /**
     * Whether calls need no frame in the {@link AdmissionStack} while the window is clean. The inner calls of a stage
     * end on any thread.
     */
    private final boolean passesQuietly;

    /**
     * Creates the policy of a method.
     *
     * @throws IllegalArgumentException if a number is out of range, or the scope needs a key or receiver that the
     *     method lacks
     */
    BreakerPolicy(CircuitBreaker breaker, PlanContext context, Map<String, Object> options) {
        settings = BreakerSettings.of(breaker, Boolean.TRUE.equals(options.get(PolicyOptions.TRIALS_BY_RATIO)));
        failures = new BreakerFailures(breaker, context.method(), options);
        awaitsRunning = options.containsKey(ResilientParts.MARKER);
        name = breaker.name();
        method = context.method();
        nests = !method.isIntercepted();
        passesQuietly = nests && !method.asynchronous();
        site = method.site();
        environment = context.environment();
        meters = new BreakerMeters(context.meters());
        breakers = BreakerSelector.of(breaker, settings, meters, context);
        BreakerSelector.register(breakers, context);
        monitor(context);
        namedUse = name.isEmpty()
                ? null
                : context.named(name, NamedSettings.class, NamedSettings::new).new Use(name, settings, context);
    }

    /**
     * Registers the gauges and the bean. Both describe a single breaker, so a method with many breakers has no bean,
     * and its gauges read 0.
     */
    private void monitor(PlanContext context) {
        if (breakers instanceof BreakerSelector.One one) {
            BreakerMonitoring monitoring = new BreakerMonitoring(one.breaker(), clock());
            context.stateOrElse(BreakerScope.METHOD, name, BreakerMonitoring.class, monitoring);
            context.meters().whenRead(monitoring);
        } else {
            BreakerMeters.addGauges(context.meters(), () -> null, () -> 0, () -> 0, () -> 0);
        }
    }

    /** Returns whether {@link EarlyFailures} applies, as it does to the breaker of {@code @Resilient}. */
    boolean awaitsRunning() {
        return awaitsRunning;
    }

    @Override
    public String name() {
        return "CircuitBreaker";
    }

    @Override
    public Admission admission() {
        Admission admission = breakers instanceof BreakerSelector.One one
                ? new OneAdmission(this, one.breaker())
                : new ManyAdmission(this);
        return failures.testsResults() ? new ResultAdmission(admission, failures, method.asynchronous()) : admission;
    }

    @Override
    public List<Counter> successes() {
        return List.of(meters.succeeded());
    }

    @Override
    public Layer around(Run run, long ticket) {
        return new BreakerLayer(this, run, breaker(run.self(), run.key()), ticket);
    }

    @Override
    public void activate() {
        if (namedUse != null) {
            namedUse.activate();
        }
        breakers.adopt(settings, clock());
    }

    /** Returns the breaker for a receiver and a key. */
    Breaker breaker(@Nullable Object self, @Nullable Object key) {
        return breakers.of(self, key);
    }

    /** Returns the positive number that identifies this method among those of its breaker. */
    int number() {
        return number;
    }

    /** Returns whether other calls can be nested in an admitted attempt. */
    boolean hasInnerCalls(long ticket) {
        return nests && ticket != Ticket.UNWATCHED;
    }

    Clock clock() {
        return environment.clock();
    }

    // ---- admitting an attempt

    /** Admits a first attempt and returns its ticket, or throws the rejection. */
    long enterFirst(Breaker breaker) {
        long ticket = breaker.tryEnterQuietly();
        return ticket > 0 && passesQuietly ? ticket : enterWithFrame(breaker);
    }

    private long enterWithFrame(Breaker breaker) {
        long[] stack = AdmissionStack.ofThread();
        long ticket = enter(breaker, stack);
        if (hasInnerCalls(ticket)) {
            // A listener of a transition may have made calls that replaced the stack.
            long[] currentStack = Ticket.isTrial(ticket) ? AdmissionStack.ofThread() : stack;
            AdmissionStack.push(currentStack, breaker.id, ticket);
        }
        return ticket;
    }

    /** Admits an attempt on the thread of a stack and returns its ticket, or throws the rejection. */
    long enter(Breaker breaker, long[] stack) {
        long enclosing = nests ? AdmissionStack.enclosingTicket(stack, breaker.id) : 0;
        long ticket = enclosing == 0 ? breaker.tryEnter() : breaker.tryEnterWithin(enclosing);
        // A negative result is not a ticket: the breaker needs the clock to decide, or rejects all calls.
        return ticket >= 0 ? ticket : enterOrReject(breaker);
    }

    private long enterOrReject(Breaker breaker) {
        long ticket = breaker.enter(clock());
        if (ticket == Breaker.REJECTED) {
            throw rejection(breaker);
        }
        return ticket;
    }

    private RuntimeException rejection(Breaker breaker) {
        CircuitBreakerOpenException open = breaker.rejection(clock());
        RuntimeException rejection = method.translate(open);
        meters.prevented();
        if (environment.wants(CallRejected.class)) {
            environment.publish(new CallRejected(site, name(), reason(open)), rejection);
        }
        return rejection;
    }

    private static String reason(CircuitBreakerOpenException rejection) {
        return switch (rejection.state()) {
            case OPEN -> "open for another " + rejection.untilHalfOpen().toMillis() + "ms";
            case HALF_OPEN -> "half-open, and all trial calls are in progress";
            default -> "forced open";
        };
    }

    // ---- ending an attempt

    /** Records a success on the fast path. */
    void succeeded(Breaker breaker, long ticket) {
        // A quiet call has no frame, and counts only if the window has stopped being clean meanwhile.
        if (!Ticket.isQuiet(ticket)) {
            succeededWithFrame(breaker, ticket);
        } else if (!breaker.isQuiet()) {
            breaker.counting().quietSucceeded(ticket, number, clock());
        }
    }

    private void succeededWithFrame(Breaker breaker, long ticket) {
        long tally = nests ? AdmissionStack.popTally(breaker.id, ticket) : 0;
        if (tally != 0 || Ticket.isNested(ticket)) {
            breaker.counting().succeeded(ticket, tally, number, clock());
        } else if (!breaker.isQuiet()) {
            breaker.ended(ticket, /* failed= */ false, clock());
        }
    }

    /** Classifies and meters the outcome of an attempt that has a layer. */
    Ending judge(Breaker breaker, long ticket, Run run) {
        Throwable failure = run.failure();
        // A trial does not fail because of a rejection by its own breaker, or an interrupt that is excused.
        if (failure != null && breaker.isOnTrial(ticket)) {
            if (isOwnRejection(breaker, failure)) {
                return Ending.SUCCESS;
            }
            if (isInterruptedByCaller(failure) && cancelsTrial(breaker, ticket, run)) {
                return Ending.CANCELLED;
            }
        }
        if (failures.isNeutral(run)) {
            return Ending.NEUTRAL;
        }
        boolean failed = failures.isFailure(run);
        meters.ended(!failed);
        if (failed) {
            remember(breaker, run);
        }
        return failed ? Ending.FAILURE : Ending.SUCCESS;
    }

    /** Returns whether an interrupted trial counts as cancelled: its failure is neutral, or the breaker excuses it. */
    private boolean cancelsTrial(Breaker breaker, long ticket, Run run) {
        return failures.isNeutral(run) || (failures.isFailure(run) && breaker.excusesInterrupt(ticket));
    }

    /**
     * Returns whether an interrupt has ended an attempt before its deadline. This matters only for trials. A closed
     * breaker counts the failure, since the interrupt may come from a time limit of the application.
     */
    private boolean isInterruptedByCaller(Throwable failure) {
        return nests
                && (Interrupts.isReportedBy(failure) || Thread.currentThread().isInterrupted())
                && Deadline.remainingNanos(environment) > 0;
    }

    private static void remember(Breaker breaker, Run run) {
        Throwable failure = run.failure();
        // The remembered failure omits the result, which may hold a connection.
        breaker.remember(
                failure != null
                        ? failure
                        : new ResultRejectedException(
                                "the result " + run.classification().describeFailed(run.value()), null));
    }

    /**
     * Returns whether a trial has failed because its own breaker rejected a call within it. Such a call was made on a
     * thread of the application, where its enclosing attempt is unknown. Every later trial would end in the same way,
     * so the breaker can learn the callee's state only by closing.
     */
    private boolean isOwnRejection(Breaker breaker, Throwable failure) {
        return nests
                && FailureMatcher.hasCause(
                        failure,
                        each -> each instanceof CircuitBreakerOpenException open
                                && open.state() == BreakerState.HALF_OPEN
                                && open.breaker().equals(breaker.name()));
    }
}
