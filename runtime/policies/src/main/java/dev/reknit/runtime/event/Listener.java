package dev.reknit.runtime.event;

/**
 * Receives events synchronously, on the thread that causes them, so it should return quickly. Its exceptions are
 * written to stderr once per listener class, and otherwise ignored. It does not receive the events of its own guarded
 * calls. Must be thread-safe. For timestamps, implement {@link OccurrenceListener}.
 */
@FunctionalInterface
public interface Listener {
    /** Handles one event. */
    void on(Event event);

    /**
     * Returns whether to publish the start and end of each attempt, which slows down every guarded call. Called
     * once, when the listener is added. The default is false.
     */
    default boolean followsAttempts() {
        return false;
    }

    /**
     * Returns whether this listener wants events of a type; an event that no listener wants is not created. Called for
     * each event, so it should be quick. The default is true.
     */
    default boolean wants(Class<? extends Event> type) {
        return true;
    }
}
