package dev.reknit.runtime.event;

/** A {@link Listener} that also receives the time of each event, and the call that it belongs to. */
public interface OccurrenceListener extends Listener {
    /** Takes one event, with its time and call. */
    void on(Occurrence occurrence);

    /**
     * Does nothing. An environment never calls this method, because it always supplies the time and the call with the
     * event.
     */
    @Override
    default void on(Event event) {}
}
