package dev.reknit.runtime.redundancy;

import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * The probe state of one instance. It goes down after {@code fall} failed probes in a row or, if {@code phi} is set,
 * when its {@link PhiDetector} finds the <i>silence</i> since its last successful probe unusually long. It comes up
 * after {@code rise} successful probes in a row. Thread-safe.
 */
final class ProbeState {
    /** The number of probes that are still executing, including those that have timed out. */
    final AtomicInteger unfinishedProbes = new AtomicInteger();

    private ProbePlan plan;
    private PhiDetector silence;
    private int successes;
    private int failures;
    private boolean down;

    /** When the silence was last checked by {@link #judge}. */
    private long judgedAt;

    /** Whether the latest probe has neither ended nor timed out. */
    private boolean awaitsResult;

    ProbeState(ProbePlan plan) {
        this.plan = plan;
        this.silence = new PhiDetector(plan.intervalNanos());
    }

    /** Applies new settings. The gaps that the detector has learned are dropped if the interval changes. */
    synchronized void adopt(ProbePlan next) {
        if (next.intervalNanos() != plan.intervalNanos()) {
            silence = new PhiDetector(next.intervalNanos());
        }
        plan = next;
    }

    /** Marks a probe as running. Returns false if one already is. */
    synchronized boolean begin() {
        boolean free = !awaitsResult;
        awaitsResult = true;
        return free;
    }

    /** Ends a probe without a result. */
    synchronized void discarded() {
        awaitsResult = false;
    }

    /** Records a successful probe, and returns whether it has brought the instance up. */
    synchronized boolean succeeded(long now) {
        // An instance that is down but has not failed a probe has only paused, and its gap is learned. That does not
        // hold if the silence exceeds two intervals plus the timeout of a probe.
        boolean wasOutage =
                down && (failures > 0 || silence.nanos(now) - 2 * plan.intervalNanos() > plan.timeoutNanos());
        awaitsResult = false;
        failures = 0;
        successes++;
        // With phi set, each round that probes the instance first calls judge.
        boolean hasMissedRound = now - judgedAt > 2 * plan.intervalNanos();
        if (wasOutage || hasMissedRound) {
            // Exclude this gap from the statistics, because it would delay the detection of the next failure.
            silence.forgive(now);
        }
        silence.heartbeat(now);
        if (!down || successes < plan.rise()) {
            return false;
        }
        down = false;
        return true;
    }

    /** Records a failed probe, and returns whether it has taken the instance down. */
    synchronized boolean failed() {
        awaitsResult = false;
        successes = 0;
        failures++;
        // The detector can judge only an instance that has answered before. It then replaces the count of failures.
        boolean isJudgedBySilence = plan.phi() > 0 && silence.hasHeard();
        if (down || isJudgedBySilence || failures < plan.fall()) {
            return false;
        }
        down = true;
        return true;
    }

    /**
     * Judges the silence of an instance.
     *
     * @param wasLate whether this check ran late, so that the length of the silence is unknown
     * @return the reason if the instance has just gone down; otherwise null
     */
    synchronized @Nullable String judge(long now, boolean wasLate) {
        if (plan.phi() == 0) {
            return null;
        }
        judgedAt = now;
        if (wasLate) {
            silence.forgive(now);
        }
        double phi = silence.phi(now);
        if (down || phi < plan.phi()) {
            return null;
        }
        down = true;
        successes = 0;
        return "silent for longer than usual, phi is " + Math.round(phi * 10) / 10.0;
    }
}
