package dev.reknit.runtime.redundancy;

import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/** The probe state of one instance: whether it is up, judged by consecutive results or by its silence. Thread-safe. */
final class Pulse {
    /** The number of probes that have not ended, including abandoned ones. */
    final AtomicInteger underWay = new AtomicInteger();

    private ProbePlan plan;
    private PhiDetector silence;
    private int successes;
    private int failures;
    private boolean down;

    /** When the silence was last checked by {@link #judge}. */
    private long judgedAt;

    /** Whether a probe is going on. */
    private boolean probing;

    Pulse(ProbePlan plan) {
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
        boolean free = !probing;
        probing = true;
        return free;
    }

    /** Ends a probe without a result. */
    synchronized void discarded() {
        probing = false;
    }

    /** Records a successful probe, and returns whether it has brought the instance up. */
    synchronized boolean succeeded(long now) {
        // A suspected instance that answers in time, without a failed probe, has only paused. Its gap is learned.
        boolean wasOutage =
                down && (failures > 0 || silence.nanos(now) - 2 * plan.intervalNanos() > plan.timeoutNanos());
        probing = false;
        failures = 0;
        successes++;
        if (wasOutage || now - judgedAt > 2 * plan.intervalNanos()) {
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
        probing = false;
        successes = 0;
        failures++;
        if (down || (plan.phi() > 0 && silence.hasHeard()) || failures < plan.fall()) {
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
