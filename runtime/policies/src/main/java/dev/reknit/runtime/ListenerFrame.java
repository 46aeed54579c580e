package dev.reknit.runtime;

import org.jspecify.annotations.Nullable;

/**
 * A listener that is handling an event. The frames of a thread form a stack, and a listener on that stack receives no
 * further events. Otherwise a listener that sends a message through a guarded method would be notified when that call
 * fails, send another message, and never finish.
 *
 * @param outer the frame of the listener that caused the event; null if no listener did
 */
record ListenerFrame(Object listener, @Nullable ListenerFrame outer) {
    private static final ThreadLocal<@Nullable ListenerFrame> CURRENT = new ThreadLocal<>();

    /** Returns this thread's top frame; null outside of listeners. */
    static @Nullable ListenerFrame current() {
        return CURRENT.get();
    }

    /** Sets this thread's top frame. */
    static void setCurrent(@Nullable ListenerFrame frame) {
        CURRENT.set(frame);
    }

    /** Returns whether the stack that ends in a frame contains a listener. */
    static boolean contains(@Nullable ListenerFrame top, Object listener) {
        for (ListenerFrame each = top; each != null; each = each.outer) {
            if (each.listener == listener) {
                return true;
            }
        }
        return false;
    }
}
