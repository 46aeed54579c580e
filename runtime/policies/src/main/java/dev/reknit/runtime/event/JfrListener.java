package dev.reknit.runtime.event;

import dev.reknit.runtime.internal.SourceProbe;
import jdk.jfr.FlightRecorder;

/**
 * Writes events to the flight recorder, named {@code dev.reknit.} followed by the record's name, in the category
 * "Reknit". They have no stack trace, which would always show the same frames. While no recording is enabled, or if the
 * JVM has no recorder, an event costs the read of a field.
 *
 * @hidden Internal; not part of the API.
 */
public final class JfrListener implements OccurrenceListener {
    /** Whether there is no flight recorder that can define event types. A JVM shows that on the first event. */
    private volatile boolean missing = SourceProbe.IN_NATIVE_IMAGE;

    /** Creates a listener. */
    public JfrListener() {}

    @Override
    public boolean wants(Class<? extends Event> type) {
        if (missing) {
            return false;
        }
        try {
            return FlightRecorder.isInitialized() && JfrType.isRecorded(type);
        } catch (LinkageError noRecorder) {
            missing = true;
            return false;
        }
    }

    /** Writes an event without a call number. */
    @Override
    public void on(Event event) {
        JfrType.of(event.getClass()).write(event, 0);
    }

    @Override
    public void on(Occurrence occurrence) {
        Event event = occurrence.event();
        JfrType.of(event.getClass()).write(event, occurrence.call());
    }
}
