package dev.reknit.runtime.event;

import jdk.jfr.FlightRecorder;

/**
 * Writes each event to Java's flight recorder, as {@code dev.reknit.} and the name of its record: in the category
 * "Reknit", without stack trace, which would show the same frames every time. While no recording wants them, events
 * cost a read of a field; in a Java without the recorder, the same.
 *
 * @hidden Internal; not part of the API.
 */
public final class JfrListener implements OccurrenceListener {
    /** Whether this Java has no flight recorder; found out by the first event. */
    private volatile boolean missing;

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

    /** Writes an event of which no call is known. */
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
