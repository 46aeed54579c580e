package dev.reknit.runtime.store;

import dev.reknit.runtime.Environment;
import dev.reknit.runtime.event.StoreEvent;
import org.jspecify.annotations.Nullable;

/** Tells what is no failure of a call, to the listeners of the thread's environment. */
final class Notices {
    private Notices() {}

    /**
     * Tells it.
     *
     * @param where the folder, or what else it is about
     * @param what a sentence
     */
    static void tell(Object where, String what, @Nullable Throwable failure) {
        tell(Environment.current(), where, what, failure);
    }

    /** The same to the listeners of an environment, from a thread that is not its own. */
    static void tell(Environment environment, Object where, String what, @Nullable Throwable failure) {
        environment.publish(new StoreEvent.Noticed(where.toString(), what, failure));
    }
}
