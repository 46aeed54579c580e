package dev.reknit.testkit;

import dev.reknit.runtime.event.Event;
import dev.reknit.runtime.event.EventCode;
import dev.reknit.runtime.event.Events;
import dev.reknit.runtime.event.Listener;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Records every event it receives, in the order in which they happened.
 *
 * <pre>{@code
 * assertThat(events.of(Event.AttemptFailed.class)).extracting(Event.AttemptFailed::attempt).containsExactly(1, 2);
 * assertThat(events.only(Event.GaveUp.class).attempts()).isEqualTo(3);
 * }</pre>
 *
 * <p>Safe for use by several threads; the returned lists are copies.
 */
public final class RecordedEvents implements Listener {
    private final List<Event> events = new ArrayList<>();

    /** Creates an empty recorder. */
    public RecordedEvents() {}

    @Override
    public synchronized void on(Event event) {
        events.add(event);
    }

    /** Returns all recorded events. */
    public synchronized List<Event> all() {
        return List.copyOf(events);
    }

    /**
     * Returns the events of a type, such as {@code Event.GaveUp.class}. {@code Event.AtSite.class} selects all events
     * that have a site.
     */
    public <E extends Event> List<E> of(Class<E> type) {
        return all().stream().filter(type::isInstance).map(type::cast).toList();
    }

    /**
     * Returns the only event of a type.
     *
     * @throws AssertionError if there is none or more than one; the message shows all events
     */
    public <E extends Event> E only(Class<E> type) {
        return single(of(type), type.getSimpleName());
    }

    /** Returns the events with a code, such as {@code StoreCode.BACKUP_FAILED} or {@code Kind.GAVE_UP}. */
    public List<Event> withCode(EventCode code) {
        return all().stream()
                .filter(each -> each.eventCode().name().equals(code.name()))
                .toList();
    }

    /** Returns the names of the codes of all events, in order. */
    public List<String> codes() {
        return all().stream().map(each -> each.eventCode().name()).toList();
    }

    /**
     * Returns the values of the only event with a code, by field name.
     *
     * @throws AssertionError if there is none or more than one; the message shows all events
     */
    public Map<String, @Nullable Object> valuesOf(EventCode code) {
        return Events.values(single(withCode(code), code.name()));
    }

    private <E> E single(List<E> found, String name) {
        if (found.size() != 1) {
            throw new AssertionError("expected one " + name + ", found " + found.size() + " among " + this);
        }
        return found.get(0);
    }

    /** Discards the events recorded so far. */
    public synchronized void clear() {
        events.clear();
    }

    /** Returns the events, one per line. */
    @Override
    public String toString() {
        List<Event> all = all();
        return all.stream()
                .map(Event::toString)
                .collect(Collectors.joining("\n  ", all.size() + " events\n  ", ""))
                .stripTrailing();
    }
}
