package dev.reknit.runtime.redundancy;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.reknit.Strategy;
import dev.reknit.runtime.CapturedContext;
import dev.reknit.runtime.DetachedAttempt;
import dev.reknit.runtime.Environment;
import dev.reknit.runtime.event.InstanceEvent;
import dev.reknit.runtime.internal.BackgroundTask;
import dev.reknit.runtime.internal.Redaction;
import dev.reknit.runtime.time.Daemons;
import dev.reknit.runtime.time.Nanos;
import dev.reknit.runtime.time.Scheduler.Cancellable;
import dev.reknit.runtime.time.SystemTime;
import java.lang.ref.WeakReference;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Runs the active health checks of a {@link Group}: it probes each member when it joins, and then once in each
 * interval, until the prober is stopped or the group is garbage collected. Thread-safe.
 *
 * <p>There are three parts, in this order:
 *
 * <ol>
 *   <li><i>New members.</i> Calls avoid a member while it is {@link MemberRecord#starting starting}, which lasts until
 *       it is found up. They wait until their {@link Roster}, the current list of members, is <i>ready</i>: until
 *       enough first probes have ended to choose a member.
 *   <li><i>Rounds.</i> A round is a timer task that schedules the next round, and probes every member.
 *   <li><i>Probes.</i> A probe races with its timeout; the first to end passes a result to {@link #ended}. The member's
 *       {@link ProbeState} decides from the results when it goes up or down, and {@link GroupHealth} applies that.
 * </ol>
 *
 * <p>Four flags of a {@link MemberRecord} show the progress. A new member becomes {@code listed} and {@code starting},
 * and {@code probed} with its first result. It is {@code down} while its {@link ProbeState} says so, and <i>up</i> if
 * it is neither starting nor down.
 */
final class Prober {
    /**
     * The maximum number of unfinished probes of a member. It is limited because each probe that ignores its interrupt
     * keeps a thread busy.
     */
    private static final int MAX_UNFINISHED = 8;

    private final Group group;
    private volatile boolean stopped;

    /** The next round; null while there is none. */
    @GuardedBy("this")
    private @Nullable Cancellable nextRound;

    /** The environment of the next round; null while there is none. */
    @GuardedBy("this")
    private @Nullable Environment scheduledIn;

    /** The number of the round that was scheduled last. */
    @GuardedBy("this")
    private long scheduledRoundNumber;

    Prober(Group group) {
        this.group = group;
    }

    // ---- New members

    /** Marks the new members of a roster as starting. Call it before the roster takes effect. */
    void markNewMembers(FieldPlan plan, Roster roster) {
        if (plan.probe() != null && !stopped) {
            roster.records().stream().filter(each -> !each.listed).forEach(each -> each.starting = true);
        }
        roster.records().forEach(each -> each.listed = true);
    }

    /** Probes the new members of a roster that has taken effect, and marks it as ready if calls need not wait. */
    void probeNewMembers(FieldPlan plan, Roster roster, @Nullable Roster previous) {
        if (previous != null) {
            // Calls may still be waiting for the previous roster.
            var _ = roster.ready.thenRun(() -> previous.ready.complete(null));
            // A member that is already up can serve calls while the new ones are probed.
            if (roster.records().stream().anyMatch(MemberRecord::isUp) && plan.strategy() != Strategy.VOTE) {
                roster.ready.complete(null);
            }
        }
        checkReady(plan, roster);
        roster.records().stream().filter(Prober::awaitsFirstProbe).forEach(each -> probe(plan, each));
    }

    /**
     * Marks the roster as ready once calls can begin. Ordinary calls need the probe results up to the first member that
     * is up; votes need the results of all members.
     */
    private static void checkReady(FieldPlan plan, Roster roster) {
        for (MemberRecord each : roster.records()) {
            if (awaitsFirstProbe(each)) {
                return;
            }
            if (each.isUp() && plan.strategy() != Strategy.VOTE) {
                break;
            }
        }
        roster.ready.complete(null);
    }

    private static boolean awaitsFirstProbe(MemberRecord record) {
        return record.starting && !record.probed;
    }

    /** Blocks until a roster is ready, at most for the timeout of a probe. */
    static void awaitReady(FieldPlan plan, Roster roster) {
        ProbePlan probe = plan.probe();
        if (probe == null || roster.ready.isDone()) {
            return;
        }
        try {
            roster.ready.get(probe.timeoutNanos(), TimeUnit.NANOSECONDS);
        } catch (InterruptedException stop) {
            Thread.currentThread().interrupt();
        } catch (ExecutionException | java.util.concurrent.TimeoutException late) {
            roster.ready.complete(null);
        }
    }

    // ---- Rounds

    /**
     * Schedules the next round of probes, unless it is already scheduled. A call in a test moves the rounds to the
     * test's environment, which may differ from the one in which the object was constructed.
     */
    synchronized void start(FieldPlan plan) {
        Environment environment = plan.environment();
        if (nextRound != null && environment != scheduledIn && environment != Environment.system()) {
            nextRound.cancel();
            forgetNextRound();
        }
        ProbePlan probe = plan.probe();
        if (probe != null && nextRound == null && !stopped) {
            scheduledIn = environment;
            nextRound = scheduleRound(
                    new WeakReference<>(this), environment, probe.intervalNanos(), scheduledRoundNumber + 1);
            scheduledRoundNumber++;
        }
    }

    /** Schedules a round. The timer holds the prober weakly, so that the group can be garbage collected. */
    private static Cancellable scheduleRound(
            WeakReference<Prober> reference, Environment environment, long intervalNanos, long number) {
        long due = environment.clock().nanoTime() + intervalNanos;
        Runnable round = () -> {
            Prober prober = reference.get();
            if (prober != null) {
                within(environment, () -> {
                    boolean late = environment.clock().nanoTime() - due > intervalNanos / 2;
                    prober.runRound(environment, number, late);
                });
            }
        };
        boolean isVirtualTime = environment.scheduler() != SystemTime.INSTANCE;
        if (isVirtualTime) {
            Runnable whenDiscarded = () -> {
                Prober prober = reference.get();
                if (prober != null) {
                    prober.forgetNextRound();
                }
            };
            return environment.scheduler().schedule(intervalNanos, new DiscardableTimer(round, whenDiscarded));
        }
        // Rounds go through a queue, because pools that were created together all become due at the same time.
        Runnable supervised = Daemons.supervised(environment.scheduler(), round);
        return Daemons.scheduleUpkeep(environment.scheduler(), intervalNanos, () -> ProbeQueue.ROUNDS.add(supervised));
    }

    /** Schedules the next round, and probes each member. {@code late} means overdue by more than half an interval. */
    private void runRound(Environment environment, long number, boolean late) {
        FieldPlan plan = group.plan();
        synchronized (this) {
            if (environment != scheduledIn || number != scheduledRoundNumber) {
                // Obsolete: the rounds have moved to another environment while this one was starting, or it has already
                // scheduled the next.
                return;
            }
            forgetNextRound();
            start(plan);
        }
        ProbePlan probe = plan.probe();
        if (probe == null || stopped) {
            markAllUp();
            return;
        }
        Roster roster = group.readRoster();
        if (roster == null) {
            return;
        }
        for (int i = 0; i < roster.size(); i++) {
            MemberRecord record = roster.record(i);
            // With a PhiDetector, a member goes down by being silent for too long, which only a round can notice.
            String whyDown =
                    record.probeState(probe).judge(plan.environment().clock().nanoTime(), late);
            if (whyDown != null) {
                group.ensureHealth(plan).down(roster, record);
                plan.environment().publish(new InstanceEvent.Down(plan.site(), record.name(), whyDown));
            }
            probe(plan, record);
        }
    }

    /** Forgets the next round. A call in another environment starts the rounds again. */
    private synchronized void forgetNextRound() {
        nextRound = null;
        scheduledIn = null;
    }

    /** Ends the rounds for good. The results of running probes are ignored. */
    void stop() {
        synchronized (this) {
            stopped = true;
            if (nextRound != null) {
                nextRound.cancel();
            }
        }
        markAllUp();
    }

    /** Marks all members as up, because no probe will do so any more. */
    private void markAllUp() {
        Roster roster = group.cachedRoster();
        if (roster != null) {
            roster.records().stream()
                    .filter(each -> !each.isUp())
                    .forEach(each -> group.ensureHealth(group.plan()).up(roster, each));
            roster.ready.complete(null);
        }
    }

    // ---- Probes

    /** Starts a probe of a member, unless the result of its previous one is pending. */
    private void probe(FieldPlan plan, MemberRecord record) {
        ProbePlan probe = Objects.requireNonNull(plan.probe());
        ProbeState probeState = record.probeState(probe);
        boolean began = probeState.begin();
        if (!began) {
            return;
        }
        try {
            if (probeState.unfinishedProbes.get() >= MAX_UNFINISHED) {
                ended(plan, record, probeState, "earlier probes are still running, although they were interrupted");
            } else if (plan.environment().scheduler() == SystemTime.INSTANCE && probe.phi() == 0) {
                // The queue is not used with a PhiDetector, which would mistake time spent in the queue for
                // silence of the member.
                ProbeQueue.PROBES.add(Daemons.supervised(
                        () -> prepareProbe(plan, record, probeState).runHere()));
            } else {
                prepareProbe(plan, record, probeState).start();
            }
        } catch (Error notStarted) {
            probeState.discarded(); // The next round probes the member again.
            throw notStarted;
        }
    }

    /** Prepares a probe, and starts its timeout. Whichever of the two ends first decides the result. */
    private DetachedAttempt prepareProbe(FieldPlan plan, MemberRecord record, ProbeState probeState) {
        ProbePlan probe = Objects.requireNonNull(plan.probe());
        Environment environment = plan.environment();
        // The result: null for a success, and otherwise a description of the failure or the timeout.
        CompletableFuture<@Nullable String> problem = new CompletableFuture<>();
        DetachedAttempt attempt =
                new DetachedAttempt(CapturedContext.of(environment, plan.site().owner()), () -> {
                    try {
                        probe.probe(group.owner(), record.instance());
                        return problem.complete(null);
                    } catch (Throwable failure) {
                        return problem.complete(Redaction.describe(failure));
                    }
                });
        Cancellable timer =
                environment.scheduler().schedule(probe.timeoutNanos(), timeout(probe, attempt, probeState, problem));
        problem.thenAccept(reason -> {
            try {
                timer.cancel();
                within(environment, () -> ended(plan, record, probeState, reason));
            } catch (Error unrecorded) {
                probeState.discarded(); // The next round probes the member again.
            }
        });
        probeState.unfinishedProbes.incrementAndGet();
        attempt.whenComplete((_, failure) -> probeState.unfinishedProbes.decrementAndGet());
        return attempt;
    }

    /** Creates the timer task that fails and interrupts a probe. If a test discards it, no result is recorded. */
    private static DiscardableTimer timeout(
            ProbePlan probe,
            DetachedAttempt attempt,
            ProbeState probeState,
            CompletableFuture<@Nullable String> problem) {
        Runnable whenDue = () -> {
            if (problem.complete("a probe took longer than " + Nanos.text(probe.timeoutNanos()))) {
                attempt.interrupt();
            }
        };
        Runnable whenDiscarded = () -> {
            if (problem.cancel(false)) {
                probeState.discarded();
                attempt.interrupt();
            }
        };
        return new DiscardableTimer(whenDue, whenDiscarded);
    }

    /** Records the result of a probe; {@code problem} is null for a success. */
    private void ended(FieldPlan plan, MemberRecord record, ProbeState probeState, @Nullable String problem) {
        if (stopped) {
            return;
        }
        Roster roster = Objects.requireNonNull(group.cachedRoster());
        if (problem == null) {
            succeeded(plan, roster, record, probeState);
        } else {
            failed(plan, roster, record, probeState, problem);
        }
        // Read the roster again, because a roster that was installed in the meantime may have missed this probe's
        // result.
        checkReady(plan, Objects.requireNonNull(group.cachedRoster()));
    }

    private void succeeded(FieldPlan plan, Roster roster, MemberRecord record, ProbeState probeState) {
        boolean cameUp = probeState.succeeded(plan.environment().clock().nanoTime());
        if (cameUp) {
            group.ensureHealth(plan).offerTrialIfNeeded(roster, record);
        }
        // A member that is down needs enough successes in a row to come up. A starting member needs only this one.
        if (cameUp || !record.down) {
            group.ensureHealth(plan).up(roster, record);
        }
        record.probed = true;
        if (cameUp) {
            plan.environment().publish(new InstanceEvent.Up(plan.site(), record.name()));
        }
    }

    private void failed(FieldPlan plan, Roster roster, MemberRecord record, ProbeState probeState, String problem) {
        boolean wentDown = probeState.failed();
        // A failure of a member that is already down is recorded too, but only the change is published.
        if (wentDown || record.down) {
            group.ensureHealth(plan).down(roster, record);
        }
        record.probed = true;
        if (wentDown) {
            plan.environment().publish(new InstanceEvent.Down(plan.site(), record.name(), problem));
        }
    }

    /** Runs a callback of a timer or of another thread in the environment of its pool. */
    static void within(Environment environment, Runnable callback) {
        try (Environment.Binding _ = environment == Environment.current() ? () -> {} : environment.bind()) {
            callback.run();
        }
    }

    /** A timer task that a test discards if it is still pending when the test ends. */
    private record DiscardableTimer(Runnable whenDue, Runnable whenDiscarded) implements BackgroundTask {
        @Override
        public void run() {
            whenDue.run();
        }

        @Override
        public void discard() {
            whenDiscarded.run();
        }
    }
}
