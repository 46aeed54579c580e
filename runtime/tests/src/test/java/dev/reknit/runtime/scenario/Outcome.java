package dev.reknit.runtime.scenario;

import dev.reknit.runtime.event.Event;
import dev.reknit.runtime.event.Site;
import dev.reknit.testkit.RecordedEvents;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The outcome of a call.
 *
 * @param value the result
 * @param failure the thrown exception
 * @param attempts the number of attempts
 * @param begun the start of each attempt, relative to the first
 * @param took the duration of the call
 * @param events the events that listeners received
 * @param site the call site that events name
 */
public record Outcome(
        @Nullable Object value,
        @Nullable Throwable failure,
        int attempts,
        List<Duration> begun,
        Duration took,
        RecordedEvents events,
        Site site) {

    /** The waits between attempts, in milliseconds, rounded down. */
    public List<Long> waits() {
        List<Long> waits = new ArrayList<>();
        for (int i = 1; i < begun.size(); i++) {
            waits.add(begun.get(i).minus(begun.get(i - 1)).toMillis());
        }
        return waits;
    }

    /** Why no other attempt was made. */
    public String reason() {
        return events.only(Event.GaveUp.class).reason();
    }
}
