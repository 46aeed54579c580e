package dev.reknit.runtime.redundancy;

import dev.reknit.runtime.CapturedContext;
import dev.reknit.runtime.metrics.AvailabilityHistory;
import dev.reknit.runtime.metrics.MemberMeters;
import dev.reknit.runtime.threads.AttemptThreads;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * A group's record of one instance, apart from its ejections: its load, latency, recent success rate and warm-up.
 * Counts are exact; a latency sample may be lost when several threads record one at once.
 *
 * <p>It also holds flags that other classes maintain: {@link Prober} has {@code listed} and {@code probed}, and sets
 * {@code starting}. {@link GroupHealth} clears that, and has {@code down} and {@code troubled}. {@code behind} and
 * {@code missed} serve the {@link Lockstep} of a vote.
 */
final class MemberRecord {
    /**
     * The half-life of a measured latency while no new value arrives. The decay ensures that a slow instance is
     * eventually tried again.
     */
    private static final double HALF_LIFE_NANOS = 10e9;

    private static final double SMOOTHING = 0.2;

    /** The share of calls that an instance gets when it begins to warm up. */
    private static final double COLD = 0.1;

    /** The number of calls in progress. */
    final AtomicInteger running = new AtomicInteger();

    /** Limits the calls that were abandoned and still hold a thread. */
    final AttemptThreads.Share threads = new AttemptThreads.Share();

    /** The number of successful calls in the current interval; the next field counts the failed calls. */
    final AtomicInteger successes = new AtomicInteger();

    final AtomicInteger failures = new AtomicInteger();

    /** Whether probes have found the instance down. */
    volatile boolean down;

    /** Whether the instance is still waiting for its first successful probe. */
    volatile boolean starting;

    /**
     * Whether the instance was part of an earlier roster, so that the {@link Prober} does not mark it as starting
     * again.
     */
    volatile boolean listed;

    /** Whether at least one probe of the instance has completed. */
    volatile boolean probed;

    /**
     * Whether the instance's next success must be recorded, because the instance is new, or it or its pool has failed.
     * Other successes would change no record, and are skipped for speed.
     */
    volatile boolean troubled = true;

    private final Object instance;
    private final MemberId id;
    private final @Nullable DiscoveredMember discovered;
    private volatile double latencyNanos;
    private volatile long measuredAt;

    /** The time at which the instance joined or returned. Meaningful only while the instance is warming up. */
    private volatile long warmingSince;

    private volatile boolean warming;
    private volatile @Nullable Throwable lastFailure;

    private @Nullable ProbeState probeState;

    /** Null until a call is counted. */
    private volatile @Nullable MemberMeters meters;

    /** The history of the instance's failures and recoveries. */
    final AvailabilityHistory availability;

    /** The totals to which the availability history contributes; null until it is registered. */
    volatile PoolAvailability.@Nullable Line line;

    /** Whether a stateful instance is out of date with respect to the other instances. */
    volatile boolean behind;

    /** The calls that ended without a majority and that the instance must still execute to catch up. */
    final Queue<CapturedContext.Task> missed = new ConcurrentLinkedQueue<>();

    MemberRecord(Object instance, MemberId id, @Nullable DiscoveredMember discovered, long since) {
        this.availability = new AvailabilityHistory(since);
        this.instance = instance;
        this.id = id;
        this.discovered = discovered;
    }

    /** Returns the {@linkplain MemberMeters stamp} of a call that begins now. */
    long beginCall(FieldPlan plan) {
        MemberMeters known = plan.environment().metrics().countsSuccesses() ? meters(plan) : null;
        return known == null ? MemberMeters.UNTIMED : known.begin();
    }

    /** Counts a call in the meters. */
    void countCall(FieldPlan plan, MemberMeters.Outcome outcome, long stamp) {
        MemberMeters known = meters(plan);
        if (known != null) {
            known.ended(outcome, stamp);
        }
    }

    /** Counts a success, if successes are counted. */
    void countSuccess(FieldPlan plan, long stamp) {
        if (plan.environment().metrics().countsSuccesses()) {
            countCall(plan, MemberMeters.Outcome.SUCCEEDED, stamp);
        }
    }

    private @Nullable MemberMeters meters(FieldPlan plan) {
        PoolAvailability.Line registered = meters == null ? line : null;
        if (registered != null) {
            meters = registered.memberMeters(
                    plan.site().owner().getName() + "." + plan.site().member(), name());
        }
        return meters;
    }

    Object instance() {
        return instance;
    }

    MemberId id() {
        return id;
    }

    String name() {
        return id.name();
    }

    /** Returns whether the instance's probes, if any, allow calls. */
    boolean isUp() {
        return !down && !starting;
    }

    /** Returns whether Reknit closes the instance when it leaves the pool. */
    boolean isOwned() {
        return discovered != null && discovered.isOwned();
    }

    /** Counts a call, and keeps the member open for it; returns false if it is closed. */
    boolean acquire() {
        if (discovered != null && !discovered.acquire()) {
            return false;
        }
        running.incrementAndGet();
        return true;
    }

    void release() {
        running.decrementAndGet();
        if (discovered != null) {
            discovered.release();
        }
    }

    boolean isOf(@Nullable DiscoveredMember member) {
        return discovered == member;
    }

    /**
     * Records in the availability history that a call or the probes have failed, and publishes the meters that show
     * this.
     */
    void recordOutage(long now) {
        availability.fails(now);
        PoolAvailability.Line counted = line;
        if (counted != null) {
            counted.publishMeters();
        }
    }

    /** Returns the probe state of the instance, creating it on first use. */
    synchronized ProbeState probeState(ProbePlan plan) {
        ProbeState known = probeState;
        if (known == null) {
            known = new ProbeState(plan);
            probeState = known;
        }
        known.adopt(plan);
        return known;
    }

    /** Counts a failed call, in a group that ejects by success rate. */
    void countFailure(Throwable failure) {
        failures.incrementAndGet();
        lastFailure = failure;
    }

    @Nullable
    Throwable lastFailure() {
        return lastFailure;
    }

    /** Records the latency of a call. */
    void took(long nanos, long now) {
        double before = latencyNanos;
        latencyNanos = before == 0 ? Math.max(1, nanos) : before + SMOOTHING * (nanos - before);
        measuredAt = now;
    }

    /** Returns the smoothed latency, decayed by its age; 0 if it is unknown. */
    double latencyNanos(long now) {
        double known = latencyNanos;
        return known == 0 ? 0 : known * Math.pow(0.5, (now - measuredAt) / HALF_LIFE_NANOS);
    }

    /** Starts the warm-up, during which the instance receives fewer calls. */
    void warmUp(long now) {
        warmingSince = now;
        warming = true;
    }

    /** Returns the fraction of its usual calls that the instance currently receives, from {@value #COLD} to 1. */
    double warmth(long lastsNanos, long now) {
        if (!warming) {
            return 1;
        }
        long passed = now - warmingSince;
        if (passed >= lastsNanos) {
            warming = false;
            return 1;
        }
        return Math.max(COLD, (double) passed / lastsNanos);
    }
}
