package dev.reknit.runtime.jmx;

import dev.reknit.runtime.Environment;
import dev.reknit.runtime.event.Event;
import dev.reknit.runtime.event.Events;
import dev.reknit.runtime.event.Occurrence;
import dev.reknit.runtime.event.OccurrenceListener;
import dev.reknit.runtime.event.Severity;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;

/** Keeps the latest events as numbered lines. Recording starts when the events are first requested. Thread-safe. */
final class LatestEvents implements OccurrenceListener {
    private static final int MAX_EVENTS = 1_000;

    private final Deque<String> lines = new ArrayDeque<>();

    /** The number of the latest line, from 1. */
    private long latest;

    private LatestEvents() {}

    static LatestEvents of(Environment environment) {
        return environment.sharedPart(LatestEvents.class, any -> {
            LatestEvents begun = new LatestEvents();
            any.add(begun);
            return begun;
        });
    }

    @Override
    public void on(Occurrence occurrence) {
        Event event = occurrence.event();
        if (event.severity() == Severity.DEBUG) {
            return;
        }
        StringBuilder line = new StringBuilder(occurrence.time().toString())
                .append(' ')
                .append(event.severity())
                .append(' ')
                .append(event.topic())
                .append(" - ")
                .append(Events.line(event));
        for (int i = 0; i < line.length(); i++) {
            if (Character.isISOControl(line.charAt(i))) {
                line.setCharAt(i, ' ');
            }
        }
        String method = event instanceof Event.AtSite at
                ? at.site().owner().getName() + "." + at.site().member().replace('\t', ' ')
                : "";
        synchronized (this) {
            latest++;
            lines.addLast(method + '\t' + line);
            if (lines.size() > MAX_EVENTS) {
                lines.removeFirst();
            }
        }
    }

    /** Returns the number of the latest line, followed by the lines after the given number. Each of those
     * begins with its method, or else nothing, and a tab. */
    synchronized List<String> after(long number) {
        List<String> found = new ArrayList<>();
        found.add(Long.toString(latest));
        long next = latest - lines.size();
        for (String each : lines) {
            if (++next > number) {
                found.add(each);
            }
        }
        return found;
    }
}
