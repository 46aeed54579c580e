package dev.reknit.runtime.reliability;

import dev.reknit.runtime.Environment;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ThreadLocalRandom;

/**
 * The failure statistics of earlier runs of an application, as recorded in its stores. Thread-safe.
 *
 * @hidden Internal; not part of the API.
 */
public final class LifetimeHistory {
    private final Environment environment;
    private final long run = ThreadLocalRandom.current().nextLong();
    private final Map<String, Lifetimes> earlier = new LinkedHashMap<>();

    private LifetimeHistory(Environment environment) {
        this.environment = environment;
    }

    /** Returns the history of an environment. */
    public static LifetimeHistory of(Environment environment) {
        return environment.part(LifetimeHistory.class, LifetimeHistory::new);
    }

    /** Returns the random id of this run. */
    public long run() {
        return run;
    }

    /**
     * Adds the totals that an earlier run has written for a subject. If several totals are added for one subject, those
     * that cover the longest time are kept.
     */
    public synchronized void take(Lifetimes totals) {
        earlier.merge(
                totals.subject(),
                totals,
                (one, other) -> one.upNanos() + one.downNanos() > other.upNanos() + other.downNanos() ? one : other);
    }

    synchronized List<Lifetimes> addedTo(List<Lifetimes> seen) {
        return seen.stream()
                .map(each -> earlier.containsKey(each.subject()) ? each.plus(earlier.get(each.subject())) : each)
                .toList();
    }

    /** Returns the totals of all runs: the subjects of this run, then those that only earlier runs have seen. */
    public List<Lifetimes> totals() {
        Map<String, Lifetimes> all = new LinkedHashMap<>();
        Lifetimes.of(environment).forEach(each -> all.put(each.subject(), each));
        synchronized (this) {
            earlier.forEach(all::putIfAbsent);
        }
        return List.copyOf(all.values());
    }
}
