package dev.reknit.runtime.redundancy;

import dev.reknit.runtime.CapturedContext;
import dev.reknit.runtime.metrics.Lifeline;
import dev.reknit.runtime.threads.AttemptThreads;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * A group's record of one instance, apart from its ejections: its load, latency, recent success rate and warm-up.
 * Counts are exact; a latency sample may be lost when several threads record one at once.
 */
final class MemberRecord {
    /**
     * After this time without a new value, half of a measured latency is forgotten, so that a slow instance is tried
     * again.
     */
    private static final double HALF_LIFE_NANOS = 10e9;

    private static final double SMOOTHING = 0.2;

    /** The share of calls that an instance gets when it begins to warm up. */
    private static final double COLD = 0.1;

    /** The calls that are going on. */
    final AtomicInteger running = new AtomicInteger();

    /** Limits the calls that were abandoned and still hold a thread. */
    final AttemptThreads.Share threads = new AttemptThreads.Share();

    /** The calls of the current interval. */
    final AtomicInteger successes = new AtomicInteger();

    final AtomicInteger failures = new AtomicInteger();

    /** Whether a probe says that it is down. */
    volatile boolean down;

    /** Whether it still waits for its first successful probe. */
    volatile boolean starting;

    /** Whether an earlier roster had it. */
    volatile boolean listed;

    /** Whether a probe of it has ended. */
    volatile boolean probed;

    /** Whether its next success must be recorded: it is new, or it or its pool has failed. */
    volatile boolean troubled = true;

    private final Object instance;
    private final MemberId id;
    private final @Nullable DiscoveredMember discovered;
    private volatile double latencyNanos;
    private volatile long measuredAt;

    /** When it joined or returned, if it is still to be spared. */
    private volatile long warmingSince;

    private volatile boolean warming;
    private volatile @Nullable Throwable lastFailure;

    private @Nullable Pulse pulse;

    /** When it failed and came back. */
    final Lifeline lifeline;

    /** The totals to which the lifeline contributes; null until it is registered. */
    volatile PoolLifelines.@Nullable Line line;

    /** Whether it lacks the state of the others, where instances have one. */
    volatile boolean behind;

    /** The calls without a majority that it has to catch up on. */
    final Queue<CapturedContext.Task> missed = new ConcurrentLinkedQueue<>();

    MemberRecord(Object instance, MemberId id, @Nullable DiscoveredMember discovered, long since) {
        this.lifeline = new Lifeline(since);
        this.instance = instance;
        this.id = id;
        this.discovered = discovered;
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

    /** Returns whether its probes, if any, allow calls. */
    boolean isUp() {
        return !down && !starting;
    }

    /** Returns whether Reknit closes it when it leaves. */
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

    /** Records that a call or the probes have failed. */
    void fails(long now) {
        lifeline.fails(now);
        PoolLifelines.Line counted = line;
        if (counted != null) {
            counted.show();
        }
    }

    /** Returns its probe state. */
    synchronized Pulse pulse(ProbePlan plan) {
        Pulse known = pulse;
        if (known == null) {
            known = new Pulse(plan);
            pulse = known;
        }
        return known;
    }

    /** Counts a failed call, in a group that ejects by success rate. */
    void failed(Throwable failure) {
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

    /** Starts the warm-up, during which it gets fewer calls. */
    void warmUp(long now) {
        warmingSince = now;
        warming = true;
    }

    /** The share of its usual calls that it gets, from {@value #COLD} to 1. */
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
