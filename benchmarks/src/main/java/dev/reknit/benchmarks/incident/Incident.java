package dev.reknit.benchmarks.incident;

import static dev.reknit.benchmarks.incident.EventLoop.MILLISECOND;
import static dev.reknit.benchmarks.incident.EventLoop.SECOND;

import java.util.List;

/**
 * What happens to a server, and when. Calls are counted from the start of the incident until the end of the traffic.
 *
 * @param severity its meaning depends on the kind
 */
record Incident(String name, Kind kind, double severity, long startNanos, long durationNanos, Traffic traffic) {
    /** The utilization of a healthy server that has a limited capacity. */
    private static final double UTILIZATION = 0.7;

    enum Kind {
        /** Healthy, with ample capacity; as many calls as the severity arrive at once, four times. */
        BURSTS,
        /** Healthy, with ample capacity; a tenth of the requests take longer by the severity. */
        MIXED,
        /** All requests take longer by the severity, with ample capacity. */
        SLOWER,
        /** The severity is the share of requests that fail at once. */
        FAILURES,
        /** The severity is the share of requests that are never answered. */
        HANGS,
        /** The workers pause, while requests queue up. */
        STALL,
        /** The workers slow down, so that the severity is the ratio of calls to capacity. */
        OVERLOAD,
        /** Like {@link #OVERLOAD}, but the server rejects requests beyond a short queue. */
        SHEDDING
    }

    /**
     * Calls that arrive at random, whatever became of earlier ones.
     *
     * @param rate calls a second, of all clients together
     * @param serviceNanos the mean time that a healthy server needs for a request
     * @param timeoutNanos the time after which every contender gives up an attempt
     * @param countedNanos how long calls are counted
     */
    record Traffic(int rate, int clients, long serviceNanos, long timeoutNanos, long countedNanos) {
        /** Returns the standard traffic. A few calls a second can overload only a slow server, so times are scaled. */
        static Traffic of(int rate, int clients) {
            long scale = rate < 10 ? 10 : 1;
            return new Traffic(
                    rate,
                    clients,
                    scale * 50 * MILLISECOND,
                    scale * 500 * MILLISECOND,
                    scale * (rate > 1_000 ? 20 : 40) * SECOND);
        }
    }

    static List<Incident> standard(Traffic traffic) {
        long all = traffic.countedNanos;
        long start = all / 8;
        Traffic patient =
                new Traffic(traffic.rate, traffic.clients, traffic.serviceNanos, 10 * traffic.timeoutNanos, all);
        Traffic slow =
                new Traffic(traffic.rate, traffic.clients, 5 * traffic.serviceNanos, 5 * traffic.timeoutNanos, all);
        return List.of(
                new Incident("bursts of 1,000", Kind.BURSTS, 1_000, start, all, traffic),
                new Incident("mixed latencies", Kind.MIXED, 6, 0, all, traffic),
                new Incident("five times slower", Kind.SLOWER, 5, start, all, traffic),
                new Incident("a third fail", Kind.FAILURES, 1 / 3.0, start, all, traffic),
                new Incident("a third fail from the first call, slow answers", Kind.FAILURES, 1 / 3.0, 0, all, slow),
                new Incident("two thirds fail", Kind.FAILURES, 2 / 3.0, start, all, traffic),
                new Incident("a fifth hang", Kind.HANGS, 0.2, start, all, traffic),
                new Incident("short outage", Kind.FAILURES, 1, start, all / 20, traffic),
                new Incident("long outage", Kind.FAILURES, 1, start, all / 2, traffic),
                new Incident("long hang", Kind.HANGS, 1, start, all / 2, traffic),
                new Incident("short stall", Kind.STALL, 1, start, all / 20, traffic),
                new Incident("overload", Kind.OVERLOAD, 2, start, all, traffic),
                new Incident("overload from the first call", Kind.OVERLOAD, 2, 0, all, traffic),
                new Incident("overload that ends", Kind.OVERLOAD, 2, start, all / 2, traffic),
                new Incident("overload, server sheds", Kind.SHEDDING, 2, start, all, traffic),
                new Incident("overload, tenfold timeout", Kind.OVERLOAD, 2, start, all, patient));
    }

    long endNanos() {
        return startNanos + durationNanos;
    }

    long trafficEndNanos() {
        return startNanos + traffic.countedNanos;
    }

    /** Returns whether the incident is in progress. One that lasts as long as the traffic also covers its retries. */
    boolean isActive(long now) {
        return now >= startNanos && (now < endNanos() || durationNanos == traffic.countedNanos);
    }

    int workers() {
        return switch (kind) {
            case BURSTS, MIXED, SLOWER -> Integer.MAX_VALUE;
            default -> (int) Math.ceil(traffic.rate / UTILIZATION * traffic.serviceNanos / SECOND);
        };
    }

    /** Returns the percentage of calls that can be answered without keeping them until the incident is over. */
    double possible() {
        double lost = switch (kind) {
            case OVERLOAD, SHEDDING -> 1 - 1 / severity;
            case FAILURES, HANGS, STALL -> Math.floor(severity);
            default -> 0;
        };
        return 100 * (1 - lost * durationNanos / traffic.countedNanos);
    }
}
