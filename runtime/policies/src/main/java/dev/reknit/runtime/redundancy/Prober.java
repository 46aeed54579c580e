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
 * Probes the members of a group when they join and once in each interval, until it is stopped or the group is garbage
 * collected. A member has one probe at a time. Thread-safe.
 *
 * <p>A <i>round</i> is a timer task that probes every member. {@link #start} schedules the first, and each {@link
 * #round} the next. If the rounds move to another environment, a round of the old one recognizes by its number that it
 * is obsolete. A probe goes through {@link #probe}, {@link #prepareProbe} and {@link #ended}. The member's
 * {@link Pulse} collects the results, and decides when it goes up or down.
 *
 * <p>{@link Group} calls {@link #hold} before it installs a roster, and {@link #joined} afterwards. The flags of a
 * {@link MemberRecord} mean:
 *
 * <ul>
 *   <li>{@code listed}: {@code hold} has seen the member, so it is not new in a later roster;
 *   <li>{@code starting}: it is new, and has not been found up yet;
 *   <li>{@code probed}: at least one of its probes has ended;
 *   <li>{@code down}: probes have found it down, and not up since.
 * </ul>
 */
final class Prober {
    /**
     * The maximum number of unfinished probes of a member. It is limited because each probe that ignores its interrupt
     * keeps a thread busy.
     */
    private static final int MAX_UNDER_WAY = 8;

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
            nextRound =
                    schedule(new WeakReference<>(this), environment, probe.intervalNanos(), scheduledRoundNumber + 1);
            scheduledRoundNumber++;
        }
    }

    /** Schedules a round. The timer holds the prober weakly, so that the group can be garbage collected. */
    private static Cancellable schedule(
            WeakReference<Prober> reference, Environment environment, long nanos, long number) {
        long due = environment.clock().nanoTime() + nanos;
        Runnable round = () -> {
            Prober prober = reference.get();
            if (prober != null) {
                within(
                        environment,
                        () -> prober.round(
                                environment, number, environment.clock().nanoTime() - due > nanos / 2));
            }
        };
        if (environment.scheduler() != SystemTime.INSTANCE) {
            return environment.scheduler().schedule(nanos, new Discardable(round, () -> {
                Prober prober = reference.get();
                if (prober != null) {
                    prober.forgetNextRound();
                }
            }));
        }
        // Rounds go through a queue, because pools that were created together all become due at the same time.
        Runnable supervised = Daemons.supervised(environment.scheduler(), round);
        return Daemons.scheduleUpkeep(environment.scheduler(), nanos, () -> ProbeQueue.ROUNDS.add(supervised));
    }

    /** A timer that may be pending when a test ends. */
    private record Discardable(Runnable whenDue, Runnable whenDiscarded) implements BackgroundTask {
        @Override
        public void run() {
            whenDue.run();
        }

        @Override
        public void discard() {
            whenDiscarded.run();
        }
    }

    /** Forgets the next round. A call in another environment starts the rounds again. */
    private synchronized void forgetNextRound() {
        nextRound = null;
        scheduledIn = null;
    }

    /** Runs a callback of a timer or of another thread in the environment of its pool. */
    static void within(Environment environment, Runnable callback) {
        try (Environment.Binding ignored = environment == Environment.current() ? () -> {} : environment.bind()) {
            callback.run();
        }
    }

    void stop() {
        synchronized (this) {
            stopped = true;
            if (nextRound != null) {
                nextRound.cancel();
            }
        }
        admitAll();
    }

    /** Marks all members as up, because no probe will do so any more. */
    private void admitAll() {
        Roster roster = group.latest();
        if (roster != null) {
            roster.records().stream()
                    .filter(each -> !each.isUp())
                    .forEach(each -> group.health(group.plan()).up(roster, each));
            roster.ready.complete(null);
        }
    }

    /** Marks the newly joined members of a roster as starting, so that calls avoid them until a probe succeeds. */
    void hold(FieldPlan plan, Roster roster) {
        if (plan.probe() != null && !stopped) {
            roster.records().stream().filter(each -> !each.listed).forEach(each -> each.starting = true);
        }
        roster.records().forEach(each -> each.listed = true);
    }

    /** Probes the new members of a roster that has taken effect. */
    void joined(FieldPlan plan, Roster roster, @Nullable Roster before) {
        if (before != null) {
            var unused = roster.ready.thenRun(() -> before.ready.complete(null));
            if (roster.records().stream().anyMatch(MemberRecord::isUp) && plan.strategy() != Strategy.VOTE) {
                roster.ready.complete(null);
            }
        }
        checkReady(plan, roster);
        roster.records().stream().filter(each -> each.starting && !each.probed).forEach(each -> probe(plan, each));
    }

    /**
     * Marks the roster as ready once calls can begin. Ordinary calls need the probe results up to the first member that
     * is up; votes need the results of all members.
     */
    private static void checkReady(FieldPlan plan, Roster roster) {
        for (MemberRecord each : roster.records()) {
            if (each.starting && !each.probed) {
                return;
            }
            if (each.isUp() && plan.strategy() != Strategy.VOTE) {
                break;
            }
        }
        roster.ready.complete(null);
    }

    /** Blocks until a roster is ready, at most for the timeout of a probe. */
    static void await(FieldPlan plan, Roster roster) {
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

    /** Schedules the next round, and probes each member. {@code late} means overdue by more than half an interval. */
    private void round(Environment environment, long number, boolean late) {
        FieldPlan plan = group.plan();
        synchronized (this) {
            if (environment != scheduledIn || number != scheduledRoundNumber) {
                return; // The rounds have moved while this one was starting, or it has already scheduled the next.
            }
            forgetNextRound();
            start(plan);
        }
        ProbePlan probe = plan.probe();
        if (probe == null || stopped) {
            admitAll();
            return;
        }
        Roster roster = group.present();
        for (int i = 0; roster != null && i < roster.size(); i++) {
            MemberRecord record = roster.record(i);
            String whyDown =
                    record.pulse(probe).judge(plan.environment().clock().nanoTime(), late);
            if (whyDown != null) {
                group.health(plan).down(roster, record);
                plan.environment().publish(new InstanceEvent.Down(plan.site(), record.name(), whyDown));
            }
            probe(plan, record);
        }
    }

    /** Starts a probe of a member, unless the result of its previous one is pending. */
    private void probe(FieldPlan plan, MemberRecord record) {
        ProbePlan probe = Objects.requireNonNull(plan.probe());
        Pulse pulse = record.pulse(probe);
        if (!pulse.begin()) {
            return;
        }
        try {
            if (pulse.underWay.get() >= MAX_UNDER_WAY) {
                ended(plan, record, pulse, "earlier probes are still running, although they were interrupted");
            } else if (plan.environment().scheduler() == SystemTime.INSTANCE && probe.phi() == 0) {
                // The queue is not used with phi, because the detector would mistake time spent in the queue for
                // silence of the member.
                ProbeQueue.PROBES.add(Daemons.supervised(
                        () -> prepareProbe(plan, record, pulse).runHere()));
            } else {
                prepareProbe(plan, record, pulse).start();
            }
        } catch (Error notStarted) {
            pulse.discarded(); // The next round probes the member again.
            throw notStarted;
        }
    }

    /** Prepares a probe, and starts its timeout. Whichever of the two ends first decides the result. */
    private DetachedAttempt prepareProbe(FieldPlan plan, MemberRecord record, Pulse pulse) {
        ProbePlan probe = Objects.requireNonNull(plan.probe());
        Environment environment = plan.environment();
        // The probe completes this with null or its failure, or the timer does with a timeout. It is cancelled, and
        // nothing is recorded, if a test discards the timer.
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
        Runnable timeUp = () -> {
            if (problem.complete("a probe took longer than " + Nanos.text(probe.timeoutNanos()))) {
                attempt.interrupt();
            }
        };
        Cancellable timer = environment.scheduler().schedule(probe.timeoutNanos(), new Discardable(timeUp, () -> {
            if (problem.cancel(false)) {
                pulse.discarded();
                attempt.interrupt();
            }
        }));
        problem.thenAccept(reason -> {
            try {
                timer.cancel();
                within(environment, () -> ended(plan, record, pulse, reason));
            } catch (Error unrecorded) {
                pulse.discarded(); // The next round probes the member again.
            }
        });
        pulse.underWay.incrementAndGet();
        attempt.whenComplete((none, failure) -> pulse.underWay.decrementAndGet());
        return attempt;
    }

    /** Records the result of a probe; {@code problem} is null for a success. */
    private void ended(FieldPlan plan, MemberRecord record, Pulse pulse, @Nullable String problem) {
        if (stopped) {
            return;
        }
        Roster roster = Objects.requireNonNull(group.latest());
        // Whether this result takes the member up or down.
        boolean changed =
                problem == null ? pulse.succeeded(plan.environment().clock().nanoTime()) : pulse.failed();
        if (problem == null && changed) {
            group.health(plan).offerTrialIfNeeded(roster, record);
        }
        if (problem == null && (changed || !record.down)) {
            group.health(plan).up(roster, record);
        } else if (problem != null && (changed || record.down)) {
            group.health(plan).down(roster, record);
        }
        record.probed = true;
        if (changed) {
            plan.environment()
                    .publish(
                            problem == null
                                    ? new InstanceEvent.Up(plan.site(), record.name())
                                    : new InstanceEvent.Down(plan.site(), record.name(), problem));
        }
        // Read the roster again, because a roster that was installed in the meantime may have missed this probe's
        // result.
        checkReady(plan, Objects.requireNonNull(group.latest()));
    }
}
