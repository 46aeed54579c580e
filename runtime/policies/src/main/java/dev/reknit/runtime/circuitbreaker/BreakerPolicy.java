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
import dev.reknit.runtime.internal.StackTraceQuota;
import dev.reknit.runtime.internal.TicketTransfer;
import dev.reknit.runtime.metrics.BreakerMeters;
import dev.reknit.runtime.metrics.Counter;
import dev.reknit.runtime.time.Clock;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * Rejects calls that would most likely fail. It connects one method to its {@link Breaker}, which makes the decisions.
 *
 * <p>On the fast path, an attempt passes {@link #enterFirst} and {@link #succeeded}. Otherwise its {@link BreakerLayer}
 * calls {@link #judge}, and {@link #enter} for each further attempt.
 *
 * <p>A <i>frame</i> is an attempt's entry in the {@link AdmissionStack}. <i>Inner</i> calls, those within the attempt
 * on the same breaker, find it there and add their outcomes to its <i>tally</i>. Only {@link #enterWithFrame} pushes a
 * frame. {@link #succeededWithFrame} pops it, or else the constructor of the layer takes it. The attempt's
 * {@link Ticket} is one of these:
 *
 * <ul>
 *   <li><i>Frameless</i>: the breaker was <i>quiet</i>, which means that a success would not have changed its window.
 *   <li><i>Unwatched</i>: the breaker is forced closed or disabled. There is no frame, and no call of
 *       {@code succeeded}.
 *   <li>Any other ticket, such as that of an inner call (<i>nested</i>) or of a half-open breaker's test call
 *       (<i>trial</i>). The attempt has a frame if the method {@link #nests}.
 * </ul>
 */
final class BreakerPolicy implements Policy {
    /** The source of {@link #number()}. */
    private static final AtomicInteger NUMBERS = new AtomicInteger();

    /** The result of {@link AdmissionStack#enclosingTicket} for a call that is not an inner call. */
    private static final long NO_ENCLOSING_ATTEMPT = 0;

    private final int number = Math.max(1, NUMBERS.incrementAndGet() & Integer.MAX_VALUE);
    private final BreakerSettings settings;
    private final boolean isByTenant;
    private final BreakerFailures failures;
    private final boolean weighsRunningAttempts;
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

    /** Whether a failed trial may be excused, so that it does not reopen the breaker. MicroProfile excuses none. */
    private final boolean excusesTrials;

    /**
     * Whether a call may be frameless. Its inner calls are then recognized by their thread, so an asynchronous method,
     * whose inner calls end on any thread, always needs a frame.
     */
    private final boolean allowsFrameless;

    /** Created by the first rejection. A race only adds stack traces. */
    private @Nullable StackTraceQuota traces;

    /**
     * Creates the policy of a method.
     *
     * @throws IllegalArgumentException if a number is out of range, or the scope needs a key or receiver that the
     *     method lacks
     */
    BreakerPolicy(CircuitBreaker breaker, PlanContext context, Map<String, Object> options) {
        settings = BreakerSettings.of(breaker, Boolean.TRUE.equals(options.get(PolicyOptions.TRIALS_BY_RATIO)));
        failures = new BreakerFailures(breaker, context.method(), options);
        weighsRunningAttempts = options.containsKey(ResilientParts.MARKER);
        name = breaker.name();
        isByTenant = breaker.scope() == BreakerScope.TENANT;
        method = context.method();
        nests = !method.isIntercepted();
        excusesTrials = !method.isIntercepted();
        allowsFrameless = nests && !method.asynchronous();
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

    /**
     * Returns whether the breaker stays closed while running attempts could still outweigh its failures. Only the
     * breaker of {@code @Resilient} does; see {@link EarlyFailures}.
     */
    boolean weighsRunningAttempts() {
        return weighsRunningAttempts;
    }

    @Override
    public String name() {
        return "CircuitBreaker";
    }

    @Override
    public Admission admission() {
        Admission admission; // A conditional expression would have the verifier load both classes.
        if (breakers instanceof BreakerSelector.One one) {
            admission = new SingleBreakerAdmission(this, one.breaker());
        } else if (isByTenant) {
            return Admission.DETOUR; // The method may change a thread local, so the run keeps the tenant.
        } else {
            admission = new KeyedBreakerAdmission(this);
        }
        return failures.testsResults() ? new ResultAdmission(admission, failures, method.asynchronous()) : admission;
    }

    @Override
    public @Nullable TicketTransfer transfer() {
        if (!(breakers instanceof BreakerSelector.One one) || failures.testsResults()) {
            return null;
        }
        Breaker breaker = one.breaker();
        // The layer of an inner call announces it to the enclosing attempt.
        return TicketTransfer.ofBreaker(breaker.id, ticket -> !Ticket.isNested(ticket), (self, key, running) -> {
            if (weighsRunningAttempts && !breaker.isQuiet()) {
                breaker.stillRunning(running.getAsInt());
            }
        });
    }

    @Override
    public List<Counter> successes() {
        return List.of(meters.succeeded());
    }

    @Override
    public Layer around(Run run, long ticket) {
        return new BreakerLayer(this, run, breaker(run.self(), isByTenant ? run.tenant(site) : run.key()), ticket);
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
        // The result is positive if the breaker is quiet. Asking changes nothing, so the ticket may go unused.
        long frameless = breaker.tryEnterFrameless();
        return frameless > 0 && allowsFrameless ? frameless : enterWithFrame(breaker);
    }

    /** Admits a first attempt, and pushes its frame if it can have inner calls. */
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
        long enclosingTicket = nests ? AdmissionStack.enclosingTicket(stack, breaker.id) : NO_ENCLOSING_ATTEMPT;
        long ticket =
                enclosingTicket == NO_ENCLOSING_ATTEMPT ? breaker.tryEnter() : breaker.tryEnterWithin(enclosingTicket);
        // Both methods are shortcuts that read no clock. A negative result means that they could not admit the call.
        return ticket >= 0 ? ticket : enterOrReject(breaker);
    }

    /** Lets the breaker make its full decision, which may need the time. */
    private long enterOrReject(Breaker breaker) {
        long ticket = breaker.enter(clock());
        if (ticket == Breaker.REJECTED) {
            throw rejection(breaker);
        }
        return ticket;
    }

    private RuntimeException rejection(Breaker breaker) {
        if (traces == null) {
            traces = new StackTraceQuota();
        }
        CircuitBreakerOpenException open = breaker.rejection(clock(), traces);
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
        if (!Ticket.isFrameless(ticket)) {
            succeededWithFrame(breaker, ticket);
        } else if (!breaker.isQuiet()) {
            // The breaker has ceased to be quiet during the call, so the success matters after all.
            breaker.counting().framelessSucceeded(ticket, number, clock());
        }
    }

    private void succeededWithFrame(Breaker breaker, long ticket) {
        long tally = nests ? AdmissionStack.popTally(breaker.id, ticket) : 0;
        boolean hadInnerCalls = tally != 0;
        if (hadInnerCalls || Ticket.isNested(ticket)) {
            breaker.counting().succeeded(ticket, tally, number, clock());
        } else if (!breaker.isQuiet()) {
            breaker.ended(ticket, /* failed= */ false, clock());
        }
    }

    /** Classifies and meters the outcome of an attempt that has a layer. */
    Ending judge(Breaker breaker, long ticket, Run run) {
        Throwable failure = run.failure();
        // Two failures of a trial are excused: a rejection by its own breaker, and certain interrupts.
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

    /**
     * Returns whether an interrupted trial counts as cancelled: its failure says nothing about the callee, or a
     * rejection of another call may have caused the interrupt.
     */
    private boolean cancelsTrial(Breaker breaker, long ticket, Run run) {
        return failures.isNeutral(run) || (failures.isFailure(run) && breaker.excusesInterrupt(ticket));
    }

    /**
     * Returns whether an interrupt has ended an attempt before its deadline. This matters only for trials. A closed
     * breaker counts the failure, since the interrupt may come from a time limit of the application.
     */
    private boolean isInterruptedByCaller(Throwable failure) {
        return excusesTrials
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
        return excusesTrials
                && FailureMatcher.hasCause(
                        failure,
                        each -> each instanceof CircuitBreakerOpenException open
                                && open.state() == BreakerState.HALF_OPEN
                                && open.breaker().equals(breaker.name()));
    }
}
