package dev.reknit.agent.log;

import dev.reknit.runtime.event.Event;
import dev.reknit.runtime.event.Listener;

/** The destination of one class loader's events. */
public interface Sink extends Listener {
    /** Returns whether an event would be written now. */
    boolean takes(Event event);

    /** Returns whether DEBUG is enabled for a topic. */
    default boolean isDebugEnabled(String topic) {
        return false;
    }
}
