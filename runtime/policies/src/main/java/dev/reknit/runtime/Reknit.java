package dev.reknit.runtime;

import dev.reknit.runtime.circuitbreaker.CircuitBreakers;
import dev.reknit.runtime.config.Configuration;
import dev.reknit.runtime.event.Event;
import dev.reknit.runtime.event.ExtensionEvent;
import dev.reknit.runtime.event.Listener;
import dev.reknit.runtime.internal.ExitHook;
import dev.reknit.runtime.internal.Unloading;
import dev.reknit.runtime.lock.LeaseRegistry;
import dev.reknit.runtime.metrics.Metrics;
import dev.reknit.runtime.time.SystemTime;
import dev.reknit.runtime.view.ProgramView;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * The entry point for configuration, events, metrics, circuit breakers and shutdown.
 *
 * <pre>{@code
 * Reknit.configuration().set("Retry/maxRetries", "5");
 * Reknit.addListener(event -> System.out.println(event));
 * Reknit.circuitBreakers().named("payments").forEach(breaker -> breaker.forceOpen());
 * Reknit.shutdown();
 * }</pre>
 *
 * <p>Reknit needs no initialization. Each method acts on the same {@link Environment} as the guarded calls of the
 * current thread: the application's, or the test's within a {@code @ReknitTest}. All methods are thread-safe.
 */
public final class Reknit {
    private Reknit() {}

    /** Returns the configuration. A change of a policy applies to calls that start after it. */
    public static Configuration configuration() {
        return Environment.current().configuration();
    }

    /**
     * Registers a listener for all events. It runs on the thread that causes the event, so it should return quickly.
     *
     * @return a registration that removes the listener when it is closed, from any thread
     */
    public static Registration addListener(Listener listener) {
        Environment environment = Environment.current();
        environment.add(Objects.requireNonNull(listener, "listener"));
        AtomicBoolean closed = new AtomicBoolean();
        return () -> {
            if (!closed.getAndSet(true)) {
                environment.remove(listener);
            }
        };
    }

    /** Sends an application's own {@link Event} to all listeners, including the application log. */
    public static void publish(ExtensionEvent event) {
        Environment.current().publish(Objects.requireNonNull(event, "event"));
    }

    /** Returns the meters of all policies, pools and stores. */
    public static Metrics metrics() {
        return Environment.current().metrics();
    }

    /** Returns the circuit breakers. Those of Spring beans exist from the start, and others from their first call. */
    public static CircuitBreakers circuitBreakers() {
        return CircuitBreakers.of(Environment.current());
    }

    /** Returns a snapshot of the guarded methods, breakers, limits, pools and stores. */
    public static ProgramView view() {
        return Environment.current().view();
    }

    /**
     * Checkpoints the durable objects, closes all stores, and then gives up leaderships and closes the lock store.
     *
     * <p>Call this method after the last request when the application stops but the JVM continues, as in an application
     * server, or before closing a connection pool that a store uses. It is not needed when the JVM exits, or with the
     * Spring Boot starter.
     *
     * <p>A call that runs meanwhile is either stored or throws. Concurrent callers of this method wait for one close.
     *
     * <p>Existing durable objects reject journaled calls afterwards. Constructing a durable object again reopens its
     * store; a store that the application bound must be bound again by the application. Policies keep working. If a
     * store fails to close, the failure is logged and the other stores are still closed. The method is idempotent.
     *
     * <p>If Reknit is in a WAR's {@code WEB-INF/lib}, the method also unregisters the MBeans, pauses probes,
     * discovery and the reloading of settings, and lets idle threads end. The class loader can then be garbage
     * collected. The next call of a guarded method or pool, or the opening of a store, starts all of these again.
     */
    public static void shutdown() {
        shutdown(Environment.current());
    }

    /**
     * Does the same as {@link #shutdown()} for a given environment.
     *
     * @hidden Internal; not part of the API.
     */
    public static void shutdown(Environment environment) {
        try {
            environment.closeParts();
        } finally {
            // Release the leases last, so that the next leader finds the stores closed.
            try {
                LeaseRegistry.of(environment).close();
            } finally {
                if (Unloading.IS_POSSIBLE && environment == Environment.system() && !ExitHook.isExiting()) {
                    SystemTime.pause();
                    // The next call must look up its policies, which ends the pause.
                    FastPaths.clearAllCaches();
                    environment.statesChanged();
                }
            }
        }
    }

    /** The registration of a listener. */
    public interface Registration extends AutoCloseable {
        /** Removes the listener. Further calls have no effect. */
        @Override
        void close();
    }
}
