package dev.reknit.runtime.bulkhead;

/**
 * Finds how many attempts can run at a time before they begin to wait for each other. Below its capacity, a system takes
 * the same time for each attempt, however many run. Beyond its capacity, further attempts only wait inside the system,
 * and all attempts take longer. The ratio of these two times, the gradient, therefore shows how far the limit is above
 * the capacity.
 *
 * <p>Time is divided into windows of at least {@value #WINDOW_NANOS} ns and {@value #WINDOW_ATTEMPTS} attempts. At first
 * the limit is the upper bound, and each window is only compared with the earlier windows. Limiting starts when
 * {@value #CONSECUTIVE} consecutive windows are slower than chance explains, so no call is rejected in a system whose
 * latency is steady, however noisy. From then on, the limit is updated after each window:
 * <pre>
 *     gradient = (TOLERANCE × time without load) / mean time in the window, clamped to [0.5, 1]
 *     limit    = gradient × limit + √limit
 * </pre>
 * The term √limit gives the limit room to grow, and is the accepted queue length: with a capacity of C, the limit
 * settles between C and about TOLERANCE × C + √C + 1. Limiting ends when latency is normal and less than half of the
 * limit is used.
 *
 * <p>The time without load is the mean latency of a window with at most {@value #PROBE_LIMIT} concurrent attempts. It is
 * measured when limiting starts, and every {@value #PROBE_INTERVAL_NANOS} ns while latency is raised, so that a system
 * that has become permanently slower is not mistaken for a system under load. A capacity below {@value #PROBE_LIMIT} is
 * estimated as {@value #PROBE_LIMIT}.
 *
 * <p>The ratio as a measure of queueing comes from TCP Vegas [1]. The formula comes from Netflix concurrency-limits
 * (GradientLimit and Gradient2Limit [2]), with the square root as the queue size. It omits smoothing, which the mean
 * over a window makes unnecessary. Gradient2's baseline, a long moving average, drifts up under steady overload until
 * the limit reaches its bound. This class avoids that drift by measuring the baseline again with few attempts, as
 * Envoy's adaptive concurrency filter [3] and BBR's ProbeRTT [4] do.
 *
 * <p>While limiting, only attempts that began in the window count, so that a change of the limit is judged by its own
 * effects. Each attempt takes O(1) time and allocates nothing. The state depends only on the calls made to this object.
 * Not thread-safe.
 *
 * <ol>
 *   <li>L. Brakmo, S. O'Malley, L. Peterson: TCP Vegas: New Techniques for Congestion Detection and Avoidance. SIGCOMM 1994,
 *       section 3.2.
 *   <li>E. Landau, W. Thurston, T. Bozarth: Performance Under Load. Netflix Technology Blog, 2018;
 *       github.com/Netflix/concurrency-limits.
 *   <li>Envoy documentation: Adaptive Concurrency, Gradient Controller.
 *   <li>N. Cardwell et al.: BBR: Congestion-Based Congestion Control. ACM Queue 14(5), 2016.
 * </ol>
 */
final class GradientLimit {
    static final long WINDOW_NANOS = 100_000_000;
    static final int WINDOW_ATTEMPTS = 10;
    static final int PROBE_LIMIT = 3;
    static final long PROBE_INTERVAL_NANOS = 30_000_000_000L;

    /** How much longer an attempt may take before that counts as waiting. */
    static final double TOLERANCE = 1.1;

    /** The standard errors by which a slowdown must exceed noise before calls are rejected. */
    private static final int CERTAIN_ERRORS = 4;

    /** The standard errors by which a change of latency must exceed noise in all other decisions. */
    private static final int LIKELY_ERRORS = 2;

    private static final int CONSECUTIVE = 3;

    /** The number of consecutive windows that must be settled; see {@link #watch}. */
    private static final int SETTLED_WINDOWS = 2;

    private enum Phase {
        /** The limit is the upper bound. {@code watch} changes to LIMITING after consecutive slow windows. */
        WATCHING,
        /** The limit is at most {@code PROBE_LIMIT} for one window, which becomes the baseline. LIMITING follows. */
        PROBING,
        /** {@code adjust} applies the formula after each window, or changes to PROBING or WATCHING. */
        LIMITING
    }

    private int maxLimit;
    private double limit;
    private Phase phase = Phase.WATCHING;

    /** The latency without overload; empty until an attempt has succeeded. */
    private final LatencySample baseline = new LatencySample();

    /**
     * When the first attempt succeeded. The attempts that began earlier form the first baseline, however late they end.
     */
    private long firstSuccessNanos;

    /** When the latest probe, a measurement of the time without load, ended. */
    private long probedNanos;

    /** The mean latency under the load that led to the probe. */
    private double loadedNanos;

    /** The concurrency under the load that led to the probe. */
    private double loadedRunning;

    // The numbers of consecutive windows in which:
    private int relaxedWindows; // the limit was not needed
    private int slowWindows; // latency was above the baseline
    private int fastWindows; // latency was below the baseline
    private int settledWindows; // the attempts that ended accounted for the busy time

    /** The latencies that count in the current window. */
    private final LatencySample window = new LatencySample();

    private long windowStartNanos;
    private int peakRunning;

    /** The number of running attempts when the current window began. */
    private int runningAtStart;

    /** The total time that all attempts have spent running in this window. */
    private double busyNanos;

    /** The sum of the latencies of the attempts that have ended in this window. */
    private double endedNanos;

    private long lastEndNanos;

    /**
     * Creates a limit that starts at the upper bound.
     *
     * @param maxLimit the upper bound of the limit, 1 or more
     */
    GradientLimit(int maxLimit, long now) {
        this.maxLimit = maxLimit;
        limit = maxLimit;
        windowStartNanos = now;
        lastEndNanos = now;
        probedNanos = now - PROBE_INTERVAL_NANOS;
    }

    /** Returns how many attempts may run at a time; 1 or more. */
    int limit() {
        return (int) limit;
    }

    /** Changes the upper bound. */
    void upperBound(int bound) {
        maxLimit = bound;
        limit = phase == Phase.WATCHING ? maxLimit : Math.min(limit, maxLimit);
    }

    /**
     * Records that an attempt has ended. A failed attempt counts only if it took at least as long as an attempt without
     * load, since an immediate failure says nothing about the load.
     *
     * @param begun when the attempt began
     * @param running the number of attempts that were running when it ended, including itself
     * @return whether the limit has changed
     */
    boolean ended(long begun, long now, int running, boolean failed) {
        long took = now - begun;
        // The concurrency is known only when an attempt ends. It is assumed to have held since the previous end, but
        // not before this attempt began.
        busyNanos += (double) running * Math.min(took, now - lastEndNanos);
        endedNanos += took;
        lastEndNanos = now;
        if (failed && (baseline.count() == 0 || took < baseline.mean())) {
            return false;
        }
        addSample(begun, now, running);
        if (window.count() < neededSamples(running) || now - windowStartNanos < WINDOW_NANOS) {
            return false;
        }
        int before = limit();
        endWindow(now);
        runningAtStart = running;
        return limit() != before;
    }

    /** Adds a latency to the first baseline or to the window. */
    private void addSample(long begun, long now, int running) {
        long took = now - begun;
        boolean watching = phase == Phase.WATCHING;
        if (baseline.count() == 0) {
            firstSuccessNanos = now;
            baseline.add(took);
        } else if (watching && begun - firstSuccessNanos < 0) {
            baseline.add(took);
        } else if (watching || begun - windowStartNanos >= 0) {
            // While limiting or probing, only the attempts that began in this window count.
            window.add(took);
            peakRunning = Math.max(peakRunning, running);
        }
    }

    /** Returns how many samples the current window needs before it may end. */
    private int neededSamples(int running) {
        if (phase != Phase.WATCHING) {
            return WINDOW_ATTEMPTS;
        }
        // The fast attempts of a burst end first, so a window that may start the limiting must cover two whole bursts.
        int burst = isPilingUp(running) ? 0 : peakRunning;
        return 2 * Math.max(WINDOW_ATTEMPTS, burst);
    }

    /**
     * Returns whether concurrency and latency are both rising. This distinguishes overload from a burst, whose slow
     * attempts end while concurrency is already falling.
     */
    private boolean isPilingUp(int running) {
        return running > TOLERANCE * runningAtStart
                && window.count() > 0
                && window.slowdown(baseline, CERTAIN_ERRORS) > TOLERANCE;
    }

    private void endWindow(long now) {
        switch (phase) {
            case WATCHING -> watch(now);
            case PROBING -> endProbe(now);
            case LIMITING -> adjust(now);
        }
        window.clear();
        busyNanos = 0;
        endedNanos = 0;
        windowStartNanos = now;
        peakRunning = 0;
    }

    /**
     * Compares a window with the baseline while there is no limit. Slow windows start the limiting, unless the load is
     * low. A fast or normal window changes the baseline only if it is <i>settled</i>: if the attempts that ended in it
     * account for its busy time, so that its latencies are representative.
     */
    private void watch(long now) {
        boolean slow = window.slowdown(baseline, CERTAIN_ERRORS) > TOLERANCE;
        slowWindows = slow ? slowWindows + 1 : 0;
        // When traffic rises, the fast attempts end first. By Little's law, endedNanos and busyNanos agree once the
        // slow attempts end too.
        settledWindows = endedNanos * TOLERANCE >= busyNanos ? Math.min(SETTLED_WINDOWS, settledWindows + 1) : 0;
        boolean settled = settledWindows == SETTLED_WINDOWS;
        fastWindows = settled && baseline.slowdown(window, LIKELY_ERRORS) > TOLERANCE ? fastWindows + 1 : 0;
        if ((slow && peakRunning <= PROBE_LIMIT) || fastWindows == CONSECUTIVE) {
            // Replace the baseline: either the system is slow even without load, or it has become faster.
            baseline.replaceBy(window);
            slowWindows = 0;
            fastWindows = 0;
        } else if (slowWindows == CONSECUTIVE) {
            slowWindows = 0;
            phase = Phase.LIMITING;
            limit = Math.min(maxLimit, peakRunning);
            adjust(now);
        } else if (settled && fastWindows == 0 && window.slowdown(baseline, LIKELY_ERRORS) <= TOLERANCE) {
            baseline.addAll(window); // A normal window refines the baseline.
        }
    }

    /** Takes the window as the time without load, and estimates the capacity from it. */
    private void endProbe(long now) {
        baseline.replaceBy(window);
        probedNanos = now;
        phase = Phase.LIMITING;
        // By Little's law, this many attempts have the same throughput without a queue.
        double unqueued = loadedRunning * Math.min(1, TOLERANCE * baseline.mean() / loadedNanos);
        limit = Math.min(maxLimit, Math.max(PROBE_LIMIT, unqueued));
    }

    /** Applies the formula, unless limiting can end or a probe is due. */
    private void adjust(long now) {
        double slowdown = window.slowdown(baseline, LIKELY_ERRORS);
        double gradient = slowdown <= TOLERANCE ? 1 : Math.max(0.5, TOLERANCE / slowdown);
        double next = Math.max(1, Math.min(maxLimit, gradient * limit + Math.sqrt(limit)));
        boolean isHalfUsed = 2 * peakRunning >= limit();
        boolean isUnneeded = gradient == 1 && (!isHalfUsed || next == maxLimit);
        relaxedWindows = isUnneeded ? relaxedWindows + 1 : 0;
        if (relaxedWindows == CONSECUTIVE) {
            relaxedWindows = 0;
            phase = Phase.WATCHING;
            limit = maxLimit;
        } else if (gradient < 1 && now - probedNanos >= PROBE_INTERVAL_NANOS) {
            phase = Phase.PROBING;
            loadedNanos = window.mean();
            loadedRunning = Math.min(limit, peakRunning);
            limit = Math.min(maxLimit, PROBE_LIMIT);
        } else if (next < limit || isHalfUsed) {
            limit = next; // A limit that is mostly unused does not grow.
        }
    }
}
