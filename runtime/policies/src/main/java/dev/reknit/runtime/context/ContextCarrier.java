package dev.reknit.runtime.context;

/**
 * Propagates thread-local context, such as an MDC or a trace, to the threads on which Reknit continues a call:
 * asynchronous retries, abandoned attempts and hedges. Register it for {@link java.util.ServiceLoader}, in the class
 * loader of the guarded class or of the runtime. Must be thread-safe.
 *
 * <p>An exception of a carrier is reported once, on standard error, and does not reach the application.
 *
 * @apiNote SPI, for authors of extensions.
 */
public interface ContextCarrier {
    /** Captures the context of the current thread. */
    Captured capture();

    /** A captured context. It may be installed on several threads, even concurrently. */
    @FunctionalInterface
    interface Captured {
        /** The empty context. */
        Captured NOTHING = () -> () -> {};

        /** Installs the context on the current thread. */
        Restored restore();

        /**
         * Wraps a task so that it runs with the context that can be bound only around a call, such as scoped values.
         */
        default Runnable wrap(Runnable task) {
            return task;
        }
    }

    /** Undoes {@link Captured#restore}, on the same thread. */
    @FunctionalInterface
    interface Restored extends AutoCloseable {
        /** Restores the thread's previous context. */
        @Override
        void close();
    }
}
