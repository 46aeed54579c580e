package dev.reknit.runtime;

import dev.reknit.runtime.metrics.EventCount;
import dev.reknit.runtime.metrics.Metrics;

/** The counters of an environment for extension events, by record type. */
final class EventCounts extends PerClass<EventCount> {
    private final Metrics metrics;

    EventCounts(Environment environment) {
        super(environment == Environment.system());
        metrics = environment.metrics();
    }

    @Override
    protected EventCount computeValue(Class<?> record) {
        return new EventCount(metrics, record);
    }
}
