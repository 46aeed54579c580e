package dev.reknit.runtime.circuitbreaker;

import dev.reknit.BreakerState;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The state of a breaker, with its windows and settings. A transition replaces it by one compare-and-set, so late calls
 * of an earlier state write to discarded windows. Immutable except for the windows and counts.
 *
 * <p>The states are {@link Closed}, {@link Open}, {@link HalfOpen} and {@link Forced}. They compute their successors
 * and the reasons to open; {@link Breaker} makes the transitions.
 *
 * <ul>
 *   <li>A <i>window</i> holds the recent outcomes of a closed breaker. It is <i>clean</i> while a further success would
 *       not change it. Successful calls are then not recorded at all.
 *   <li>A <i>trial</i> is a call that a half-open breaker admits to test whether the callee has recovered.
 *   <li>An <i>inner</i> call is made within an <i>outer</i> call of the same breaker.
 *   <li>A {@link Ticket} identifies an admitted call, and the state that has admitted it.
 *   <li>Times are nanoseconds of the clock, except for <i>steps</i>, the coarser unit that fits into a ticket.
 * </ul>
 */
abstract sealed class CircuitState {
    /** Used instead of a ticket if admission depends on the time or on other calls. */
    static final long UNDECIDED = -1;

    /** Used instead of a ticket if the call is rejected. */
    static final long REJECTED = -2;

    /** A placeholder that lets {@link #isClean} return false without a branch. Nothing is recorded in it. */
    private static final Window NEVER_CLEAN = new BitWindow(1);

    /**
     * The ticket that every call gets in this state; {@link #UNDECIDED} if each call needs its own decision, or
     * {@link #REJECTED} if all calls are rejected.
     */
    final long sharedTicket;

    /**
     * The window of failures if this state is closed and does not time its calls. Every other state must see each
     * success, and has {@link #NEVER_CLEAN}.
     */
    private final Window windowToCheck;

    final BreakerState state;
    final BreakerSettings settings;

    /** When this state began. A change of the settings does not restart it. */
    final long since;

    private CircuitState(
            long sharedTicket, Window windowToCheck, BreakerState state, BreakerSettings settings, long since) {
        this.sharedTicket = sharedTicket;
        this.windowToCheck = windowToCheck;
        this.state = state;
        this.settings = settings;
        this.since = since;
    }

    /** Returns whether a success would change nothing, and need not be recorded, whichever state admitted the call. */
    final boolean isClean() {
        return windowToCheck.isClean();
    }

    /** Returns the {@link PackedCounts} of failures in the window; 0 in a state that has no window. */
    long failures(long now) {
        return 0;
    }

    /**
     * Returns the {@link PackedCounts} of slow calls in the window, including running calls. Like {@link #failures},
     * returns 0 in a state that has no window.
     */
    long slow(long now) {
        return 0;
    }

    /** Returns the same state with other settings. */
    abstract CircuitState with(BreakerSettings other, long generation, long now);

    /**
     * Admits calls and records their outcomes: in a window of failures and, if slow calls are detected, in a second
     * window of slow calls. A <i>reason to open</i> is a message such as "5 of 10 calls failed".
     */
    static final class Closed extends CircuitState {
        /** Identifies the windows, so that a ticket that was issued for earlier ones is ignored. */
        private final long generation;

        private final Window failures;

        /** Null unless slow calls are detected. */
        private final @Nullable Timing timing;

        /**
         * The outer calls that have failed in a row while their inner calls were recorded in their place; holds null if
         * there are none. Successful inner calls can outnumber those failures in the window, so a long series opens the
         * breaker by itself. {@link #extendSeries} adds a call, and any successful outer call ends the series.
         */
        private final AtomicReference<@Nullable FailureSeries> series = new AtomicReference<>();

        /** The state for detecting slow calls: their window, the running calls, and the time of step 0. */
        private record Timing(Window slow, InFlightCalls running, long origin) {
            long step(long now) {
                return Math.max(0, Ticket.steps(now - origin));
            }
        }

        private Closed(
                BreakerSettings settings, long since, long generation, Window failures, @Nullable Timing timing) {
            super(
                    timing == null ? Ticket.counted(generation) : UNDECIDED,
                    timing == null ? failures : NEVER_CLEAN,
                    BreakerState.CLOSED,
                    settings,
                    since);
            this.generation = generation;
            this.failures = failures;
            this.timing = timing;
        }

        /** Creates a closed state with empty windows. */
        static Closed empty(BreakerSettings settings, long generation, long now) {
            // Adds one step to the threshold, so that rounding the start and the end cannot make a call seem slow.
            Timing timing = settings.slowCallNanos() == 0
                    ? null
                    : new Timing(
                            settings.window(now), new InFlightCalls(Ticket.steps(settings.slowCallNanos()) + 1), now);
            return new Closed(settings, now, generation, settings.window(now), timing);
        }

        @Override
        CircuitState with(BreakerSettings other, long nextGeneration, long now) {
            if (other.keepsOutcomesOf(settings)) {
                return new Closed(other, since, generation, failures, timing);
            }
            Closed emptied = empty(other, nextGeneration, now);
            return new Closed(other, since, nextGeneration, emptied.failures, emptied.timing);
        }

        @Override
        long failures(long now) {
            return failures.tally(0, now);
        }

        @Override
        long slow(long now) {
            return timing == null ? 0 : timing.slow.tally(timing.running.slow(timing.step(now)), now);
        }

        /**
         * Returns whether this generation issued the ticket of an outer call, perhaps under other settings. That ticket
         * is {@code COUNTED}, or {@code TIMED} if slow calls are detected. The result is false for every other ticket.
         */
        boolean issued(long ticket) {
            return Ticket.kind(ticket) == Ticket.COUNTED
                    ? ticket == sharedTicket
                    : Ticket.kind(ticket) == Ticket.TIMED && Ticket.isOf(ticket, generation);
        }

        /** Returns the ticket that all inner calls share. They are not timed. */
        long innerTicket() {
            return Ticket.nested(generation);
        }

        /** Admits a call, starts timing it if necessary, and returns its ticket. */
        long begin(long now) {
            if (timing == null) {
                return sharedTicket;
            }
            long step = timing.step(now);
            timing.running.begin(step);
            return Ticket.timed(generation, step);
        }

        /** Stops timing a call, and returns whether it was slow. */
        boolean end(long ticket, long now) {
            if (timing == null) {
                return false;
            }
            long step = timing.step(now);
            long began = Ticket.began(ticket, step);
            timing.running.end(began);
            return step - began > timing.running.slowSteps();
        }

        /** Records an outcome, and returns the reason to open, or null. */
        @Nullable
        String record(boolean failed, boolean slow, long now) {
            String failureReason = recordInFailureWindow(failed, now);
            String slowReason = recordInSlowWindow(slow, now);
            return failureReason == null ? slowReason : failureReason;
        }

        /** Like {@link #record}, for the window of failures alone. */
        @Nullable
        String recordInFailureWindow(boolean failed, long now) {
            if (failed && isClean()) {
                // While the window was clean, successes that would have ended the series were not recorded.
                endSeries();
            }
            return settings.failedTooOften(failures.record(failed, now));
        }

        /** Adds a call to the {@link FailureSeries}, and returns the reason to open, or null. */
        @Nullable
        String extendSeries(long now) {
            FailureSeries before;
            FailureSeries after;
            do {
                before = series.get();
                after = FailureSeries.extend(before, settings, now);
            } while (!series.compareAndSet(before, after));
            return after.fillsWindow(settings, now) ? after.calls() + " calls in a row failed" : null;
        }

        /** Discards the series of failures. Reads first, so that most successes write nothing. */
        void endSeries() {
            if (series.get() != null) {
                series.set(null);
            }
        }

        /** Like {@link #record}, for the window of slow calls alone. */
        @Nullable
        String recordInSlowWindow(boolean slow, long now) {
            if (timing != null) {
                timing.slow.record(slow, now);
            }
            return slowTooOften(now);
        }

        /** Returns the reason to open because of slow calls, including running ones, or null. */
        @Nullable
        String slowTooOften(long now) {
            return timing == null ? null : settings.slowTooOften(slow(now));
        }

        /** Returns whether recording an outcome needs the time. */
        boolean readsClock() {
            return timing != null || settings.windowNanos() > 0;
        }

        /** Returns whether both states have the same windows; their settings may differ. */
        boolean hasWindowsOf(Closed other) {
            return generation == other.generation;
        }
    }

    /** Rejects calls until the delay is over. */
    static final class Open extends CircuitState {
        /** How often trials have reopened the breaker since it was last closed. */
        private final int failedTrials;

        Open(BreakerSettings settings, long since, int failedTrials) {
            super(UNDECIDED, NEVER_CLEAN, BreakerState.OPEN, settings, since);
            this.failedTrials = failedTrials;
        }

        HalfOpen halfOpened(long now) {
            return new HalfOpen(settings, now, failedTrials);
        }

        @Override
        CircuitState with(BreakerSettings other, long generation, long now) {
            return new Open(other, since, failedTrials);
        }

        /** Returns how much longer calls are rejected; 0 or less once the delay is over. */
        long remaining(long now) {
            return settings.openNanos(failedTrials) - Math.max(0, now - since);
        }
    }

    /**
     * Admits a limited number of trial calls, whose outcomes decide whether the breaker closes. The running and the
     * ended trials together may not exceed {@code successThreshold}. Each trial that begins or ends yields a new
     * instance.
     *
     * <p>A caller of parallel calls often cancels or interrupts all of them when one is rejected, so that no trial ever
     * finishes. {@link #isInconclusive} and {@link #excusesInterrupt} let the breaker recover in that case.
     */
    static final class HalfOpen extends CircuitState {
        /** How often trials have reopened the breaker since it was last closed. */
        private final int failedTrials;

        private final Outcomes outcomes;

        /** The running trials. */
        private final List<Trial> trials;

        /** The number of trials that their callers have cancelled or interrupted. */
        private final int cancelled;

        /** How many trials have ended, and how many of them failed or were slow. */
        private record Outcomes(int all, int failed, int slow) {
            Outcomes plus(boolean hasFailed, boolean wasSlow) {
                return new Outcomes(all + 1, hasFailed ? failed + 1 : failed, wasSlow ? slow + 1 : slow);
            }

            /** Returns the outcomes that remain under other settings, which need at least one more trial. */
            Outcomes under(BreakerSettings other) {
                int kept = Math.min(all, other.neededTrials() - 1);
                // Successes alone can be truncated. Failed or slow trials are kept only if all outcomes fit and a
                // window of trials judges them; otherwise the count starts again.
                boolean onlySuccesses = failed + slow == 0;
                boolean fitsTrialWindow = kept == all && other.trialWindow() > 0;
                return onlySuccesses || fitsTrialWindow ? new Outcomes(kept, failed, slow) : new Outcomes(0, 0, 0);
            }

            @Nullable
            String reasonToOpen(BreakerSettings settings) {
                return settings.trialsFailed(all, failed, slow);
            }
        }

        /** A call that is on trial. */
        private static final class Trial {
            final long ticket;
            final long began;
            final AtomicInteger innerFailures = new AtomicInteger();

            /** Whether an inner call has succeeded. A trial that handles inner failures needs that to succeed. */
            volatile boolean innerSucceeded;

            /** Whether another call was rejected while this one ran. */
            volatile boolean contended;

            Trial(long ticket, long began) {
                this.ticket = ticket;
                this.began = began;
            }
        }

        HalfOpen(BreakerSettings settings, long since, int failedTrials) {
            this(settings, since, failedTrials, 0, new Outcomes(0, 0, 0), List.of());
        }

        private HalfOpen(
                BreakerSettings settings,
                long since,
                int failedTrials,
                int cancelled,
                Outcomes outcomes,
                List<Trial> trials) {
            super(UNDECIDED, NEVER_CLEAN, BreakerState.HALF_OPEN, settings, since);
            this.failedTrials = failedTrials;
            this.cancelled = cancelled;
            this.outcomes = outcomes;
            this.trials = trials;
        }

        @Override
        CircuitState with(BreakerSettings other, long generation, long now) {
            return new HalfOpen(other, since, failedTrials, cancelled, outcomes.under(other), trials);
        }

        Open reopened(long now) {
            return new Open(settings, now, failedTrials == Integer.MAX_VALUE ? failedTrials : failedTrials + 1);
        }

        /** Returns whether a ticket is that of a running trial. */
        boolean holds(long ticket) {
            return trials.stream().anyMatch(each -> each.ticket == ticket);
        }

        /** Returns whether the running trials that have already become slow are enough to open the breaker. */
        boolean hasSlowTrials(long now) {
            Outcomes expected = outcomes;
            for (Trial each : trials) {
                if (settings.isSlow(now - each.began)) {
                    expected = expected.plus(/* hasFailed= */ false, /* wasSlow= */ true);
                }
            }
            return expected.reasonToOpen(settings) != null;
        }

        /** Returns the reason to open after one more outcome, or null. */
        @Nullable
        String reasonToOpen(boolean failed, boolean slow) {
            return outcomes.plus(failed, slow).reasonToOpen(settings);
        }

        boolean isSlow(long ticket, long now) {
            return trials.stream().anyMatch(each -> each.ticket == ticket && settings.isSlow(now - each.began));
        }

        /**
         * Returns the state with one more trial, dropping those that have timed out; null if there are enough trials.
         */
        @Nullable
        HalfOpen admit(long ticket, long now) {
            List<Trial> live = trials.stream()
                    .filter(each -> now - each.began < settings.trialTimeoutNanos())
                    .toList();
            if (outcomes.all + live.size() >= settings.successThreshold()) {
                live.forEach(each -> each.contended = true);
                return null;
            }
            Trial added = new Trial(ticket, now);
            return new HalfOpen(
                    settings,
                    since,
                    failedTrials,
                    cancelled,
                    outcomes,
                    Stream.concat(live.stream(), Stream.of(added)).toList());
        }

        /** Returns whether one more outcome closes the breaker, unless it opens it. */
        boolean needsOneMoreOutcome() {
            return outcomes.all + 1 >= settings.neededTrials();
        }

        HalfOpen ended(long ticket, boolean failed, boolean slow) {
            return without(ticket, cancelled, outcomes.plus(failed, slow));
        }

        /** Returns the state without a trial that has no outcome, so that another can begin. */
        HalfOpen forgotten(long ticket) {
            return without(ticket, cancelled, outcomes);
        }

        HalfOpen cancelled(long ticket) {
            return without(ticket, cancelled + 1, outcomes);
        }

        /**
         * Returns whether the breaker should close when a trial is cancelled, instead of admitting another. It should
         * once it has been half-open for longer than {@code delay}, or {@code minimumCalls} trials were cancelled
         * before.
         */
        boolean isInconclusive(long now) {
            return now - since > settings.delayNanos() || cancelled >= settings.minimumCalls();
        }

        /**
         * Returns whether an interrupted trial counts as cancelled instead of failed, because a rejection may have made
         * its caller interrupt it. This holds if the breaker has rejected a call during the trial. Rejections by other
         * breakers are unknown here, so they are assumed once trials have reopened the breaker {@code minimumCalls}
         * times.
         */
        boolean excusesInterrupt(long ticket) {
            return failedTrials >= settings.minimumCalls()
                    || trials.stream().anyMatch(each -> each.ticket == ticket && each.contended);
        }

        void noteInnerSuccess(long ticket) {
            trials.stream().filter(each -> each.ticket == ticket).forEach(each -> each.innerSucceeded = true);
        }

        boolean hasInnerSuccess(long ticket) {
            return trials.stream().anyMatch(each -> each.ticket == ticket && each.innerSucceeded);
        }

        /**
         * Counts a failed inner call, and returns whether the trial has had {@code minimumCalls} of them, which ends
         * it.
         */
        boolean countInnerFailure(long ticket) {
            for (Trial each : trials) {
                if (each.ticket == ticket) {
                    return each.innerFailures.incrementAndGet() >= settings.minimumCalls();
                }
            }
            return false;
        }

        private HalfOpen without(long ticket, int nowCancelled, Outcomes nowEnded) {
            return new HalfOpen(
                    settings,
                    since,
                    failedTrials,
                    nowCancelled,
                    nowEnded,
                    trials.stream().filter(each -> each.ticket != ticket).toList());
        }
    }

    /** A state that an operator has forced. */
    static final class Forced extends CircuitState {
        Forced(BreakerState state, BreakerSettings settings, long since) {
            super(state == BreakerState.FORCED_OPEN ? REJECTED : Ticket.UNWATCHED, NEVER_CLEAN, state, settings, since);
        }

        @Override
        CircuitState with(BreakerSettings other, long generation, long now) {
            return new Forced(state, other, since);
        }
    }
}
