package dev.reknit.runtime.durable.changes;

import dev.reknit.runtime.durable.context.ObjectContext;

/**
 * The reference from an {@link UnsavedState} and its helpers to their durable object, its journal mode and its
 * listener. They share this holder so that all can be redirected at once, when a standby replica becomes the primary.
 * Read by any thread.
 */
final class StateBinding {
    private volatile ObjectContext object;
    private volatile JournalMode mode;
    private volatile ChangeListener listener;

    /** Whether the object has replaced this state with another. */
    private volatile boolean retired;

    StateBinding(ObjectContext object, JournalMode mode, ChangeListener listener) {
        this.object = object;
        this.mode = mode;
        this.listener = listener;
    }

    void moveTo(ObjectContext newObject, JournalMode newMode, ChangeListener newListener) {
        object = newObject;
        mode = newMode;
        listener = newListener;
    }

    ObjectContext object() {
        return object;
    }

    JournalMode mode() {
        return mode;
    }

    ChangeListener listener() {
        return listener;
    }

    void retire() {
        retired = true;
    }

    boolean isRetired() {
        return retired;
    }
}
