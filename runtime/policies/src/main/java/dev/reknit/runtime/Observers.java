package dev.reknit.runtime;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.reknit.runtime.event.ErrorStream;
import dev.reknit.runtime.event.RuntimeCode;
import dev.reknit.runtime.internal.Providers;
import dev.reknit.runtime.time.Daemons;
import dev.reknit.runtime.time.SystemTime;
import java.lang.ref.WeakReference;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.ServiceConfigurationError;
import java.util.ServiceLoader.Provider;
import java.util.Set;
import java.util.WeakHashMap;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Starts the {@link Observer}s: the runtime's own, and those of each class loader with guarded methods. Each loader is
 * searched, because an application's observers are visible neither to an agent's runtime nor to another application.
 */
final class Observers implements Runnable {
    /** The delay of a search, which keeps it from slowing down the start of the application. */
    private static final long DELAY_MILLIS = 500;

    /** The loaders that were seen. Weak, like the other collections, so that they can be unloaded. */
    @GuardedBy("SEEN_LOADERS")
    private static final Set<@Nullable ClassLoader> SEEN_LOADERS = Collections.newSetFromMap(new WeakHashMap<>());

    /** The loaders that have yet to be searched. Whoever adds the first one schedules the search. */
    @GuardedBy("SEEN_LOADERS")
    private static final List<WeakReference<@Nullable ClassLoader>> PENDING_LOADERS = new ArrayList<>();

    /** The classes of the observers that must not be started again. */
    private static final Set<Class<?>> STARTED_OBSERVERS =
            Collections.synchronizedSet(Collections.newSetFromMap(new WeakHashMap<>()));

    private Observers() {}

    /**
     * Schedules a search for observers in half a second, if this is the first plan or store of its class loader.
     *
     * @param owner the application class that it belongs to
     */
    static void planned(Class<?> owner) {
        synchronized (SEEN_LOADERS) {
            if (!SEEN_LOADERS.add(owner.getClassLoader())) {
                return;
            }
            PENDING_LOADERS.add(new WeakReference<>(owner.getClassLoader()));
            boolean isSearchScheduled = PENDING_LOADERS.size() > 1;
            if (isSearchScheduled) {
                return;
            }
        }
        Daemons.create("reknit-observers", new Observers()).start();
    }

    /** Waits, and then starts the observers of the class loaders that have appeared. */
    @Override
    public void run() {
        try {
            TimeUnit.MILLISECONDS.sleep(DELAY_MILLIS);
            // The runtime has been shut down, so the search is postponed until it is used again.
            if (SystemTime.isPaused()) {
                SystemTime.scheduleUpkeep(SystemTime.INSTANCE, 0, this);
                return;
            }
            List<WeakReference<@Nullable ClassLoader>> due;
            synchronized (SEEN_LOADERS) {
                due = List.copyOf(PENDING_LOADERS);
                PENDING_LOADERS.clear();
            }
            boolean isFirstSearch = STARTED_OBSERVERS.isEmpty();
            if (isFirstSearch) {
                List<Observer> builtIn = Services.of(Observer.class, "jmx.JmxObserver");
                builtIn.forEach(each -> STARTED_OBSERVERS.add(each.getClass()));
                begin(builtIn, Environment.system());
            }
            for (WeakReference<@Nullable ClassLoader> each : due) {
                ClassLoader loader = each.get();
                if (loader != null) {
                    begin(claimUnstarted(loader), Environment.system());
                }
            }
        } catch (Throwable failure) {
            ErrorStream.print(RuntimeCode.MONITORING_START_FAILED.with(failure));
        }
    }

    /** Instantiates the observers of a class loader that have not been started, and records them as started. */
    private static List<Observer> claimUnstarted(ClassLoader loader) {
        List<Observer> found = new ArrayList<>();
        Providers<Observer> all = new Providers<>(Observer.class, loader);
        while (true) {
            try {
                if (!all.hasNext()) {
                    return found;
                }
                Provider<Observer> next = all.next();
                if (STARTED_OBSERVERS.add(next.type())) {
                    found.add(next.get());
                }
            } catch (ServiceConfigurationError | LinkageError broken) {
                ErrorStream.print(RuntimeCode.SERVICE_PROVIDER_SKIPPED.with("Observer", broken));
            }
        }
    }

    /**
     * Starts each observer on its own thread, because an observer may never return, such as an exporter that runs in a
     * loop.
     */
    static void begin(List<Observer> observers, Environment environment) {
        for (Observer each : observers) {
            String name = each.getClass().getName();
            Runnable task = () -> {
                try {
                    each.observe(environment);
                } catch (Throwable failure) {
                    ErrorStream.print(RuntimeCode.OBSERVER_FAILED.with(name, failure));
                }
            };
            Daemons.create("reknit-observer " + name, task).start();
        }
    }
}
