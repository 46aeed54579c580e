package dev.reknit.runtime.reliability;

import dev.reknit.runtime.Environment;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ThreadLocalRandom;

/**
 * What earlier runs of a program have seen, as its stores tell. Not for applications. Safe for use by several threads.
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

    /** That of an environment. */
    public static LifetimeHistory of(Environment environment) {
        return environment.part(LifetimeHistory.class, LifetimeHistory::new);
    }

    /** What tells this run from others. */
    public long run() {
        return run;
    }

    /** Takes the totals of a subject that an earlier run has written. Of several, that of the longest time is the newest. */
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

    /** The totals of all runs: the subjects of this one, then those that it has not met. */
    public List<Lifetimes> totals() {
        Map<String, Lifetimes> all = new LinkedHashMap<>();
        Lifetimes.of(environment).forEach(each -> all.put(each.subject(), each));
        synchronized (this) {
            earlier.forEach(all::putIfAbsent);
        }
        return List.copyOf(all.values());
    }
}
