package dev.reknit.runtime;

/**
 * A management interface or metrics exporter, found by {@link java.util.ServiceLoader}. It starts on its own thread
 * half a second after the first plan is built, so it does not delay startup. Its exceptions are logged and otherwise
 * ignored.
 *
 * @apiNote SPI, for authors of extensions.
 */
@FunctionalInterface
public interface Observer {
    /** Starts observing; called once. It may run indefinitely, and does not prevent the JVM from exiting. */
    void observe(Environment system);
}
