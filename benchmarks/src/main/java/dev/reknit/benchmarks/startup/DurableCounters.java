package dev.reknit.benchmarks.startup;

import dev.reknit.Checkpointed;
import dev.reknit.Journaled;
import java.util.HashMap;
import java.util.Map;

/** The durable object of {@link FirstUse}. */
@Checkpointed(name = "counters")
final class DurableCounters {
    private final Map<String, Long> totals = new HashMap<>();

    @Journaled
    void add(String name) {
        totals.put(name, totals.getOrDefault(name, 0L) + 1);
    }
}
