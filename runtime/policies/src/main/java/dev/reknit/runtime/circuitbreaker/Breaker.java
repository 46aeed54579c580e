package dev.reknit.runtime.circuitbreaker;

import dev.reknit.BreakerState;
import dev.reknit.CircuitBreakerOpenException;
import dev.reknit.runtime.circuitbreaker.CircuitState.Closed;
import dev.reknit.runtime.circuitbreaker.CircuitState.Forced;
import dev.reknit.runtime.circuitbreaker.CircuitState.HalfOpen;
import dev.reknit.runtime.circuitbreaker.CircuitState.Open;
import dev.reknit.runtime.internal.AdmissionStack;
import dev.reknit.runtime.time.Clock;
import dev.reknit.runtime.view.BreakerView;
import dev.reknit.runtime.view.Viewed;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.lang.ref.SoftReference;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * A lock-free circuit breaker [1] with the states and rules of MicroProfile [2]. It never waits and has no thread. The
 * clock is an argument, and is read only where a decision needs it: a closed breaker with a count-based window and
 * without slow-call detection never reads it.
 *
 * <p>Each state, with its windows, is one {@link CircuitState}, and a transition replaces that object. A late outcome
 * is therefore recorded in a discarded window, or ignored because its ticket is of an older generation. A successful
 * call on a healthy breaker reads the state and its window, and writes nothing.
 *
 * <p>An admitted call holds a {@link Ticket}. The calls of a half-open breaker are <i>trials</i>. An <i>inner</i> call
 * is nested in another call of the same breaker; {@link NestedCounting} decides which of the two counts.
 *
 * <p>{@link BreakerPolicy} admits a call. It tries the methods that need no clock first: {@link #passQuietly} for the
 * first attempt of a blocking call, then {@link #passWithin} for an inner call or {@link #pass} for any other. If they
 * yield no ticket, {@link #enter} decides. A window is <i>clean</i> while a success would not change it; a call that
 * is admitted then may get a <i>quiet</i> ticket, and its success is ignored if the window is still clean at its end.
 *
 * <p>The end of a call is reported, mostly through {@link NestedCounting}, by one of these methods:
 *
 * <ul>
 *   <li>{@link #ended}: its success or failure counts.
 *   <li>{@link #outerEnded}: its inner calls count in its place; {@link #innerEnded} records those.
 *   <li>{@link #cancelled}: its caller has given up.
 *   <li>{@link #forget}: it says nothing about the callee.
 * </ul>
 *
 * <p>A closed breaker opens when failures or slow calls reach their ratio, or when a {@link FailureSeries} (outermost
 * calls that fail in a row, and whose inner calls count in their place) would fill the window. The first call after the
 * delay makes it half-open, and the trials then close or reopen it. The manual transitions apply in any state.
 *
 * <p>One race is accepted. Between recording the outcome that opens the breaker and replacing the state, other calls
 * may still pass; their outcomes are discarded with the old window.
 *
 * <ol>
 *   <li>M. Nygard, <cite>Release It!</cite>, 2nd ed. 2018, section 5.2.
 *   <li>MicroProfile Fault Tolerance 4.1, <cite>Circuit Breaker Policy</cite>.
 * </ol>
 *
 * @hidden Internal; not part of the API.
 */
public final class Breaker implements Viewed {
    private static final VarHandle PHASE;

    static {
        try {
            PHASE = MethodHandles.lookup().findVarHandle(Breaker.class, "phase", CircuitState.class);
        } catch (ReflectiveOperationException impossible) {
            throw new ExceptionInInitializerError(impossible);
        }
    }

    /** Returned instead of a ticket if the call is rejected. */
    static final long REJECTED = CircuitState.REJECTED;

    /** Identifies this breaker in the {@link AdmissionStack}. */
    final long id = AdmissionStack.newId(/* ofBulkhead= */ false);

    private final String name;
    private final BreakerListener listener;

    /** The source of the numbers of trials, and of the generations that identify the windows of closed states. */
    private final AtomicLong numbers;

    private final BreakerCounters counters = new BreakerCounters();

    /** The current state. Only {@link #replace} changes it. */
    private volatile CircuitState phase;

    /** The last failure. The reference is soft, because a failure may refer to the object that owns this breaker. */
    private volatile @Nullable SoftReference<Throwable> lastFailure;

    /** Null until a call has failed or was nested. */
    private volatile @Nullable NestedCounting counting;

    /** Null until {@link #stillRunning} is called. */
    private volatile @Nullable EarlyFailures earlyFailures;

    /**
     * Creates a closed breaker.
     *
     * @param name its name in messages
     * @param numbers the source of ticket numbers; shared by breakers that may replace one another
     */
    Breaker(String name, BreakerSettings settings, BreakerListener listener, AtomicLong numbers, Clock clock) {
        this.name = new String(name); // See hasThrown.
        this.listener = listener;
        this.numbers = numbers;
        this.phase = Closed.empty(settings, numbers.incrementAndGet(), clock.nanoTime());
    }

    @Override
    public List<BreakerView> views(String ignored, Clock clock) {
        long now = clock.nanoTime();
        CircuitState current = phase;
        BreakerSettings settings = current.settings;
        return List.of(new BreakerView(
                name,
                current.state.name(),
                untilHalfOpenNanos(now) / 1_000_000,
                PackedCounts.total(current.failures(now)),
                PackedCounts.marked(current.failures(now)),
                PackedCounts.marked(current.slow(now)),
                settings.windowNanos() > 0 ? settings.minimumCalls() : settings.volume(),
                settings.failureRatio(),
                settings.slowCallNanos() / 1_000_000,
                settings.slowCallRatio(),
                settings.delayNanos() / 1_000_000,
                settings.successThreshold(),
                counters.failures(),
                counters.rejected(),
                counters.opened()));
    }

    // ---- admitting a call

    /** Returns a ticket if admission needs no clock. A negative result means that {@link #enter} must decide. */
    long pass() {
        return phase.pass;
    }

    /** Admits a call and returns its ticket, or returns {@link #REJECTED}. */
    long enter(Clock clock) {
        long pass = phase.pass;
        return pass == CircuitState.ASK ? decideAdmission(clock) : pass;
    }

    /** Returns a {@linkplain Ticket#quiet quiet} ticket if the window is clean; otherwise a negative number. */
    long passQuietly() {
        CircuitState current = phase;
        return current.quiet.isClean() ? Ticket.quiet(current.pass) : CircuitState.ASK;
    }

    /** Returns the ticket of a call within an admitted call. A negative result means that {@link #enter} must decide. */
    long passWithin(long enclosing) {
        if (isOnTrial(enclosing)) {
            return Ticket.nested(Ticket.number(enclosing));
        }
        return phase instanceof Closed closed ? closed.nested() : CircuitState.ASK;
    }

    /** Returns whether a call is a running trial, or shares one. */
    boolean isOnTrial(long ticket) {
        return phase instanceof HalfOpen current && current.holds(Ticket.trialOf(ticket));
    }

    /** Returns whether an interrupt leaves a trial without an outcome. */
    boolean excusesInterrupt(long ticket) {
        return phase instanceof HalfOpen current && current.excusesInterrupt(Ticket.trialOf(ticket));
    }

    /** Returns whether the success of an inner call has been recorded for a running trial. */
    boolean hasInnerSuccess(long trial) {
        return phase instanceof HalfOpen current && current.hasInnerSuccess(trial);
    }

    /** Returns the object that decides which outcomes count. */
    NestedCounting counting() {
        NestedCounting known = counting;
        return known != null ? known : createCounting();
    }

    private synchronized NestedCounting createCounting() {
        NestedCounting known = counting;
        if (known == null) {
            known = new NestedCounting(this);
            counting = known;
        }
        return known;
    }

    /** Returns whether a successful call may skip {@link #ended}, because it would change nothing. */
    boolean isQuiet() {
        return phase.quiet.isClean();
    }

    /** Returns a ticket or {@link #REJECTED}, after making the transitions that are due by now. */
    private long decideAdmission(Clock clock) {
        long now = clock.nanoTime();
        while (true) {
            CircuitState current = phase;
            if (current.pass != CircuitState.ASK) {
                return current.pass;
            } else if (current instanceof Closed closed) {
                String reason = closed.slowTooOften(now);
                if (reason == null) {
                    return closed.begin(now);
                }
                open(closed, reason, now);
            } else if (current instanceof Open open) {
                if (open.remaining(now) > 0) {
                    return REJECTED;
                }
                transition(open, open.halfOpened(now), "delay is over");
            } else if (current instanceof HalfOpen halfOpen) {
                long ticket = admitTrial(halfOpen, now);
                if (ticket != CircuitState.ASK) {
                    return ticket;
                }
            }
        }
    }

    /** Returns a trial's ticket, {@link #REJECTED}, or {@link CircuitState#ASK} if the state has changed meanwhile. */
    private long admitTrial(HalfOpen current, long now) {
        if (current.hasSlowTrials(now)) {
            transition(current, current.reopened(now), "a trial is slow");
            return CircuitState.ASK;
        }
        long ticket = Ticket.trial(numbers.incrementAndGet());
        HalfOpen next = current.admit(ticket, now);
        if (next == null) {
            return REJECTED;
        }
        return replace(current, next) ? ticket : CircuitState.ASK;
    }

    // ---- ending a call

    /** Records the outcome of an admitted call. Each ticket of {@link #enter} must be ended once. */
    void ended(long ticket, boolean failed, Clock clock) {
        CircuitState current = phase;
        // A call that was admitted while the breaker was forced closed or disabled affects at most the counters.
        if (ticket == Ticket.UNWATCHED) {
            if (failed && current.state == BreakerState.FORCED_CLOSED) {
                counters.failed();
            }
        } else if (Ticket.kind(ticket) == Ticket.TRIAL) {
            trialEnded(ticket, failed, clock.nanoTime());
        } else if (current instanceof Closed closed && closed.gave(ticket)) {
            boolean readsClock = closed.readsClock();
            long now = readsClock ? clock.nanoTime() : 0;
            boolean slow = closed.end(ticket, now);
            count(failed, slow);
            if (!failed) {
                closed.endSeries();
            }
            String failureReason = closed.recordFailed(failed, now);
            String slowReason = closed.recordSlow(slow, now);
            // Too many failures do not open the breaker while running attempts may still outweigh them. Slow calls do.
            EarlyFailures known = earlyFailures;
            boolean failuresInconclusive = known != null
                    && !known.opens(failed, failureReason != null, PackedCounts.marked(closed.failures(now)));
            String reason = failureReason == null || failuresInconclusive ? slowReason : failureReason;
            if (reason != null) {
                open(closed, reason, readsClock ? now : clock.nanoTime());
            }
        }
    }

    /**
     * Records a number of inner calls that all succeeded or all failed. They end a trial only after a whole window of
     * failures: one bad item of a batch must not keep the breaker open, and a successful inner call must not close it
     * for a call that then fails. The trial then counts as failed unless one of its inner calls has succeeded.
     *
     * @param ticket that of an inner call or of the outer call
     */
    void innerEnded(long ticket, boolean failed, int calls, Clock clock) {
        CircuitState current = phase;
        if (current instanceof HalfOpen halfOpen && calls > 0) {
            long trial = Ticket.trialOf(ticket);
            if (!failed) {
                halfOpen.noteInnerSuccess(trial);
            } else if (halfOpen.countInnerFailure(trial)) {
                trialEnded(trial, !halfOpen.hasInnerSuccess(trial), clock.nanoTime());
            }
        } else if (current instanceof Closed closed && (ticket == closed.nested() || closed.gave(ticket))) {
            long now = closed.readsClock() ? clock.nanoTime() : 0;
            String reason = null;
            // Further successes change nothing once the window is clean.
            for (int i = 0; i < calls && (failed || !closed.quiet.isClean()); i++) {
                count(failed, /* slow= */ false);
                reason = closed.recordFailed(failed, now);
            }
            if (reason != null) {
                open(closed, reason, clock.nanoTime());
            }
        }
    }

    /**
     * Ends a call, other than a trial, whose inner calls were counted in its place. It may still be slow. Its success
     * counts only until the window has its minimum of calls, so that it cannot outweigh the failures that it hides.
     *
     * @param outermost false if the call may be one of many levels that pass on a single failure
     */
    void outerEnded(long ticket, boolean failed, boolean outermost, Clock clock) {
        if (phase instanceof Closed closed && closed.gave(ticket)) {
            long now = closed.readsClock() ? clock.nanoTime() : 0;
            boolean slow = closed.end(ticket, now);
            count(/* failed= */ false, slow);
            boolean fillsWindow = !failed && PackedCounts.total(closed.failures(now)) < closed.settings.minimumCalls();
            String reason = fillsWindow ? closed.record(false, slow, now) : closed.recordSlow(slow, now);
            if (!failed) {
                closed.endSeries();
            } else if (outermost && reason == null) {
                reason = closed.extendSeries(now);
            }
            if (reason != null) {
                open(closed, reason, clock.nanoTime());
            }
        }
    }

    /** Records the outcome of a trial that the state still holds, and reopens, closes or stays half-open. */
    private void trialEnded(long ticket, boolean failed, long now) {
        while (phase instanceof HalfOpen current && current.holds(ticket)) {
            boolean slow = current.isSlow(ticket, now);
            CircuitState next;
            String reason = current.reasonToOpen(failed, slow);
            if (reason != null) {
                next = current.reopened(now);
            } else {
                next = current.needsOnlyOne()
                        ? Closed.empty(current.settings, numbers.incrementAndGet(), now)
                        : current.ended(ticket, failed, slow);
            }
            if (transition(current, next, reason != null ? reason : "trials succeeded")) {
                count(failed, slow);
                return;
            }
        }
    }

    /** Reports how many other attempts are running, for {@link EarlyFailures}. Call it before {@link #ended}. */
    void stillRunning(int attempts) {
        EarlyFailures known = earlyFailures;
        if (known == null) {
            known = new EarlyFailures();
            earlyFailures = known;
        }
        known.running(attempts);
    }

    /** Keeps a failure for the rejections that may follow. Call it before {@link #ended}. */
    void remember(Throwable failure) {
        lastFailure = new SoftReference<>(failure);
    }

    @Nullable
    Throwable lastFailure() {
        SoftReference<Throwable> kept = lastFailure;
        return kept == null ? null : kept.get();
    }

    /**
     * Ends a call that its caller has cancelled or interrupted. A caller of parallel calls may cancel every trial,
     * because its other calls are rejected. The breaker can then learn the callee's state only by closing.
     */
    void cancelled(long ticket, Clock clock) {
        while (phase instanceof HalfOpen current && current.holds(ticket)) {
            long now = clock.nanoTime();
            CircuitState next = current.isInconclusive(now)
                    ? Closed.empty(current.settings, numbers.incrementAndGet(), now)
                    : current.cancelled(ticket);
            if (transition(current, next, "trials were cancelled")) {
                return;
            }
        }
        forget(ticket, clock);
    }

    /** Ends a call without an outcome, such as one that never reached the callee. */
    void forget(long ticket, Clock clock) {
        if (Ticket.kind(ticket) == Ticket.TRIAL) {
            while (phase instanceof HalfOpen current && current.holds(ticket)) {
                if (replace(current, current.forgotten(ticket))) {
                    return;
                }
            }
        } else if (phase instanceof Closed closed && closed.gave(ticket)) {
            // Stop timing the call, so that it does not count as a running slow call.
            boolean unused = closed.end(ticket, closed.readsClock() ? clock.nanoTime() : 0);
        }
    }

    private void count(boolean failed, boolean slow) {
        if (failed) {
            counters.failed();
        }
        if (slow) {
            counters.wasSlow();
        }
    }

    /** Opens the breaker if it is still in the given closed state, even if the settings have changed. */
    private void open(Closed from, String reason, long now) {
        while (phase instanceof Closed current && current.isSameAs(from)) {
            if (transition(current, new Open(current.settings, now, 0), reason)) {
                return;
            }
        }
    }

    // ---- settings and transitions

    /** Applies new settings. Recorded outcomes are kept if they have the same meaning under the new settings. */
    void adopt(BreakerSettings settings, Clock clock) {
        while (true) {
            CircuitState current = phase;
            if (current.settings == settings
                    || current.settings.equals(settings)
                    || replace(current, current.with(settings, numbers.incrementAndGet(), clock.nanoTime()))) {
                return;
            }
        }
    }

    /** Enters a forced state, which lasts until another manual transition. */
    void force(BreakerState state, Clock clock) {
        while (true) {
            CircuitState current = phase;
            long now = clock.nanoTime();
            if (current.state == state || transition(current, new Forced(state, current.settings, now), "forced")) {
                return;
            }
        }
    }

    /** Opens from any state; the delay starts now. */
    void openNow(Clock clock) {
        CircuitState current;
        do {
            current = phase;
        } while (!transition(current, new Open(current.settings, clock.nanoTime(), 0), "opened manually"));
    }

    /** Becomes half-open from any state, with no trial under way. */
    void halfOpenNow(Clock clock) {
        CircuitState current;
        do {
            current = phase;
        } while (!transition(current, new HalfOpen(current.settings, clock.nanoTime(), 0), "half-opened manually"));
    }

    /** Closes the breaker with an empty window, from any state. */
    void reset(Clock clock) {
        while (true) {
            CircuitState current = phase;
            long now = clock.nanoTime();
            if (transition(current, Closed.empty(current.settings, numbers.incrementAndGet(), now), "reset")) {
                return;
            }
        }
    }

    /** Replaces the state, unless it has changed meanwhile. Unlike {@link #transition}, it reports nothing. */
    private boolean replace(CircuitState from, CircuitState to) {
        return PHASE.compareAndSet(this, from, to);
    }

    /** Replaces the state, unless it has changed meanwhile, and then counts and reports the transition. */
    private boolean transition(CircuitState from, CircuitState to, String reason) {
        if (!replace(from, to)) {
            return false;
        }
        counters.was(from.state, to.since - from.since);
        if (to.state == BreakerState.CLOSED) {
            lastFailure = null;
        }
        if (from.state != to.state) {
            if (to.state == BreakerState.OPEN) {
                counters.hasOpened();
            }
            listener.changed(this, from.state, to.state, reason);
        }
        return true;
    }

    // ---- rejections and monitoring

    /** Counts a rejected call, and creates its exception. */
    CircuitBreakerOpenException rejection(Clock clock) {
        counters.wasRejected();
        CircuitState current = phase;
        if (current instanceof Forced) {
            return new CircuitBreakerOpenException(name, BreakerState.FORCED_OPEN, Duration.ZERO);
        }
        BreakerState state = current instanceof Open ? BreakerState.OPEN : BreakerState.HALF_OPEN;
        Duration left =
                Duration.ofNanos(current instanceof Open open ? Math.max(0, open.remaining(clock.nanoTime())) : 0);
        // The message of the last failure may contain the data of another caller.
        Throwable last = lastFailure();
        return last == null
                ? new CircuitBreakerOpenException(name, state, left)
                : new CircuitBreakerOpenException(
                        name, state, left, last, last.getClass().getName());
    }

    /**
     * Returns whether this breaker has created a rejection. Names are not unique, so each breaker has a copy of its name
     * that only its own rejections refer to.
     */
    @SuppressWarnings("ReferenceEquality")
    boolean hasThrown(CircuitBreakerOpenException rejection) {
        return rejection.breaker() == name;
    }

    /** Returns the name in messages: the method, with the key if it has one, or the name that was given. */
    public String name() {
        return name;
    }

    /** Returns the counters. */
    public BreakerCounters counters() {
        return counters;
    }

    /** Returns the state. An open breaker becomes half-open only when the next call arrives. */
    public BreakerState state() {
        return phase.state;
    }

    /** Returns the time for which calls are certain to be rejected; 0 unless the breaker is open. */
    long untilHalfOpenNanos(long now) {
        return phase instanceof Open open ? Math.max(0, open.remaining(now)) : 0;
    }

    /** Returns the total time spent in a state, up to now. */
    Duration timeIn(BreakerState state, long now) {
        CircuitState current = phase;
        return Duration.ofNanos(counters.nanos(state) + (current.state == state ? now - current.since : 0));
    }

    BreakerSettings settings() {
        return phase.settings;
    }
}
