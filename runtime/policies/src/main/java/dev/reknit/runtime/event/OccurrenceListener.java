package dev.reknit.runtime.event;

/** A {@link Listener} that also receives the time of each event, and the call that it belongs to. */
public interface OccurrenceListener extends Listener {
    /** Takes one event, with its time and call. */
    void on(Occurrence occurrence);

    /** Not called by an environment, which knows the time and the call. */
    @Override
    default void on(Event event) {}
}
