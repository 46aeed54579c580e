package dev.reknit.runtime.bulkhead;

/**
 * Finds how many attempts can run at a time before they begin to wait for each other. A system without queues takes the same
 * time for each attempt, however many run; beyond its capacity further ones only wait inside it, and all take
 * longer. So the ratio of the two times, the gradient, tells how far the limit is above the capacity.
 *
 * <p>Time is cut into windows of at least {@value #WINDOW_NANOS} ns and {@value #WINDOW_ATTEMPTS} attempts. At first the
 * limit is the upper bound, and windows are only compared with the earlier ones. Limiting starts when
 * {@value #CONSECUTIVE} in a row are slower than chance explains, so a system whose latency is steady, however noisy, never
 * has a call rejected. From then on, after each window
 * <pre>
 *     gradient = between 0.5 and 1 of  (TOLERANCE × time without load) / mean time in the window
 *     limit    = gradient × limit + √limit
 * </pre>
 * where √limit is the room to grow, and the queue that is accepted: with a capacity of C the limit settles between C and about
 * TOLERANCE × C + √C + 1. Limiting ends when latency is normal and less than half of the limit is used.
 * The time without load is the mean of a window with at most {@value #PROBE_LIMIT} attempts at a time, measured when
 * limiting starts and every {@value #PROBE_INTERVAL_NANOS} ns while latency is raised, so that a system that has become slower for good is not
 * taken for one under load. A capacity of fewer is found as that many.
 *
 * <p>Why so: the ratio as a measure of queueing is TCP Vegas's [1]. The formula is that of Netflix concurrency-limits
 * (GradientLimit and Gradient2Limit [2]) with the root as queue size and without smoothing, which a window's mean makes needless. Gradient2's
 * baseline, a long moving average, drifts up under steady overload until the limit sits at its bound; a baseline that is measured
 * anew with few attempts, as Envoy's adaptive concurrency filter [3] and BBR's ProbeRTT [4] do, does not.
 *
 * <p>While limiting, only attempts that began in the window count, so that a change of the limit is judged by what it led to. O(1) per
 * attempt, no allocation. Not safe for use by several threads: a pure function of its calls.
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

    /** The standard errors that are attributed to noise: before calls are first rejected, and otherwise. */
    private static final int CERTAIN = 4;

    private static final int LIKELY = 2;
    private static final int CONSECUTIVE = 3;

    private enum Phase {
        WATCHING,
        PROBING,
        LIMITING
    }

    private int most;
    private double limit;
    private Phase phase = Phase.WATCHING;

    /** The latency without overload; empty until an attempt has succeeded. */
    private final LatencySample baseline = new LatencySample();

    /** When the first attempt succeeded. Those that began earlier are the first baseline, however late they end. */
    private long firstNanos;

    private long probedNanos;

    /** The load that led to the probe: its mean latency, and its concurrency. */
    private double loadedNanos;

    private double loadedRunning;
    private int relaxedWindows;
    private int slowWindows;
    private int fastWindows;
    private int settledWindows;

    private final LatencySample window = new LatencySample();
    private long windowNanos;
    private int mostRunning;
    private int runningAtStart;

    /** In this window: the time that all attempts have spent running, and the latencies of those that have ended. */
    private double busyNanos;

    private double endedNanos;
    private long lastEndNanos;

    /**
     * Begins at the upper bound.
     *
     * @param most the upper bound of the limit, 1 or more
     */
    GradientLimit(int most, long now) {
        this.most = most;
        limit = most;
        windowNanos = now;
        lastEndNanos = now;
        probedNanos = now - PROBE_INTERVAL_NANOS;
    }

    /** How many attempts may run at a time; 1 or more. */
    int limit() {
        return (int) limit;
    }

    /** Changes the upper bound. */
    void most(int bound) {
        most = bound;
        limit = phase == Phase.WATCHING ? most : Math.min(limit, most);
    }

    /**
     * An attempt has ended. One that failed counts only if it took at least as long as without load: one that fails at once says
     * nothing of the load.
     *
     * @param begun when it began
     * @param running how many ran when it ended, with itself
     * @return whether the limit has changed
     */
    boolean ended(long begun, long now, int running, boolean failed) {
        long took = now - begun;
        busyNanos += (double) running * Math.min(took, now - lastEndNanos);
        endedNanos += took;
        lastEndNanos = now;
        if (failed && (baseline.count() == 0 || took < baseline.mean())) {
            return false;
        }
        boolean watching = phase == Phase.WATCHING;
        if (baseline.count() == 0) {
            firstNanos = now;
            baseline.add(took);
        } else if (watching && begun - firstNanos < 0) {
            baseline.add(took);
        } else if (watching || begun - windowNanos >= 0) {
            window.add(took);
            mostRunning = Math.max(mostRunning, running);
        }
        // Of a burst, the fast attempts end first. So a window that may start the limiting covers two whole bursts.
        int enough = watching ? 2 * Math.max(WINDOW_ATTEMPTS, isPilingUp(running) ? 0 : mostRunning) : WINDOW_ATTEMPTS;
        if (window.count() < enough || now - windowNanos < WINDOW_NANOS) {
            return false;
        }
        int before = limit();
        endWindow(now);
        runningAtStart = running;
        return limit() != before;
    }

    /**
     * Returns whether concurrency and latency are both rising. This distinguishes overload from a burst, whose slow
     * attempts end while concurrency is already falling.
     */
    private boolean isPilingUp(int running) {
        return running > TOLERANCE * runningAtStart
                && window.count() > 0
                && window.slowdown(baseline, CERTAIN) > TOLERANCE;
    }

    private void endWindow(long now) {
        switch (phase) {
            case WATCHING -> watch(now);
            case PROBING -> {
                baseline.replaceBy(window);
                probedNanos = now;
                phase = Phase.LIMITING;
                // By Little's law, this many attempts have the same throughput without a queue.
                double unqueued = loadedRunning * Math.min(1, TOLERANCE * baseline.mean() / loadedNanos);
                limit = Math.min(most, Math.max(PROBE_LIMIT, unqueued));
            }
            case LIMITING -> adjust(now);
        }
        window.clear();
        busyNanos = 0;
        endedNanos = 0;
        windowNanos = now;
        mostRunning = 0;
    }

    private void watch(long now) {
        boolean slow = window.slowdown(baseline, CERTAIN) > TOLERANCE;
        slowWindows = slow ? slowWindows + 1 : 0;
        // When traffic rises, its fast attempts end first. By Little's law, the two sums agree once the slow ones end,
        // too.
        settledWindows = endedNanos * TOLERANCE >= busyNanos ? Math.min(2, settledWindows + 1) : 0;
        boolean settled = settledWindows == 2;
        fastWindows = settled && baseline.slowdown(window, LIKELY) > TOLERANCE ? fastWindows + 1 : 0;
        if ((slow && mostRunning <= PROBE_LIMIT) || fastWindows == CONSECUTIVE) {
            // The system is slower without load, or has become faster.
            baseline.replaceBy(window);
            slowWindows = 0;
            fastWindows = 0;
        } else if (slowWindows == CONSECUTIVE) {
            slowWindows = 0;
            phase = Phase.LIMITING;
            limit = Math.min(most, mostRunning);
            adjust(now);
        } else if (settled && fastWindows == 0 && window.slowdown(baseline, LIKELY) <= TOLERANCE) {
            baseline.addAll(window);
        }
    }

    private void adjust(long now) {
        double slowdown = window.slowdown(baseline, LIKELY);
        double gradient = slowdown <= TOLERANCE ? 1 : Math.max(0.5, TOLERANCE / slowdown);
        double next = Math.max(1, Math.min(most, gradient * limit + Math.sqrt(limit)));
        boolean binds = 2 * mostRunning >= limit();
        relaxedWindows = gradient == 1 && (!binds || next == most) ? relaxedWindows + 1 : 0;
        if (relaxedWindows == CONSECUTIVE) {
            relaxedWindows = 0;
            phase = Phase.WATCHING;
            limit = most;
        } else if (gradient < 1 && now - probedNanos >= PROBE_INTERVAL_NANOS) {
            phase = Phase.PROBING;
            loadedNanos = window.mean();
            loadedRunning = Math.min(limit, mostRunning);
            limit = Math.min(most, PROBE_LIMIT);
        } else if (next < limit || binds) {
            limit = next;
        }
    }
}
