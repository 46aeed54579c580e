package dev.reknit.samples.mirrorsync.server;

import java.util.LinkedHashMap;
import java.util.Map;

/** Counts faults by mirror and kind. Safe for use by several threads. */
public final class Ledger {
    private final Map<Line, Integer> counts = new LinkedHashMap<>();

    private record Line(String mirror, Fault fault) {}

    /** Counts one fault. */
    public synchronized void add(String mirror, Fault fault) {
        counts.merge(new Line(mirror, fault), 1, Integer::sum);
    }

    /** Returns the count for a mirror and a kind of fault. */
    public synchronized int count(String mirror, Fault fault) {
        return counts.getOrDefault(new Line(mirror, fault), 0);
    }

    /** Returns the total number of faults. */
    public synchronized int total() {
        return counts.values().stream().mapToInt(Integer::intValue).sum();
    }
}
