package dev.reknit.runtime.time;

import java.security.AccessController;
import java.security.PrivilegedAction;

/**
 * Creates the runtime's threads: daemons that retain nothing of the call that happens to create them.
 *
 * @hidden Internal; not part of the API.
 */
public final class Daemons {
    private Daemons() {}

    /** Returns an unstarted thread without inherited thread locals and without a context class loader. */
    @SuppressWarnings("removal")
    public static Thread create(String name, Runnable task) {
        // Up to Java 23, a thread retains the protection domains of its creator's frames, and so their class loaders.
        // Within doPrivileged, it retains only this class's.
        return AccessController.doPrivileged(new Creation(name, task));
    }

    private record Creation(String name, Runnable task) implements PrivilegedAction<Thread> {
        @Override
        public Thread run() {
            Thread thread = new Thread(null, task, name, 0, false);
            thread.setDaemon(true);
            thread.setContextClassLoader(null);
            return thread;
        }
    }
}
