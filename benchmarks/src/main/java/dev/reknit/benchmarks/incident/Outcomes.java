package dev.reknit.benchmarks.incident;

import static dev.reknit.benchmarks.incident.EventLoop.MILLISECOND;
import static dev.reknit.benchmarks.incident.EventLoop.SECOND;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/** What became of the calls of one trial. */
final class Outcomes {
    private final Incident incident;
    private final Server server;
    private final List<Long> latencies = new ArrayList<>();
    private final int[] answersBySecond;
    private int calls;
    private int callsInIncident;
    private long lastFailedStart;

    Outcomes(Incident incident, Server server) {
        this.incident = incident;
        this.server = server;
        answersBySecond = new int[(int) (incident.trafficEndNanos() / SECOND)];
    }

    void add(long start, long end, boolean answered) {
        if (answered && end / SECOND < answersBySecond.length) {
            answersBySecond[(int) (end / SECOND)]++;
        }
        if (start >= incident.startNanos()) {
            calls++;
            callsInIncident += incident.isActive(start) ? 1 : 0;
            if (answered) {
                latencies.add(end - start);
            } else {
                lastFailedStart = Math.max(lastFailedStart, start);
            }
        }
    }

    /** Returns the percentage of the calls that were answered. */
    double answered() {
        return 100.0 * latencies.size() / calls;
    }

    /** Returns the 99th percentile of the answered calls, including their retries; NaN if there are none. */
    double p99Millis() {
        Collections.sort(latencies);
        return latencies.isEmpty() ? Double.NaN : (double) latencies.get(latencies.size() * 99 / 100) / MILLISECOND;
    }

    /** Returns the server's requests for 100 calls during the incident. */
    double load() {
        return 100.0 * server.requestsInIncident() / callsInIncident;
    }

    /** Returns how long after the incident the last failed call began; NaN if the incident does not end. */
    double recoverySeconds() {
        return incident.isActive(incident.endNanos())
                ? Double.NaN
                : (double) Math.max(0, lastFailedStart - incident.endNanos()) / SECOND;
    }

    int[] answersBySecond() {
        return answersBySecond.clone();
    }
}
