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
    private static final long DELAY_MILLIS = 500;

    /** The loaders that were seen. Weak, like the other collections, so that they can be unloaded. */
    @GuardedBy("KNOWN")
    private static final Set<@Nullable ClassLoader> KNOWN = Collections.newSetFromMap(new WeakHashMap<>());

    /** The loaders that have yet to be searched. */
    @GuardedBy("KNOWN")
    private static final List<WeakReference<@Nullable ClassLoader>> AWAITED = new ArrayList<>();

    /** The classes of the observers that must not be started again. */
    private static final Set<Class<?>> BEGUN =
            Collections.synchronizedSet(Collections.newSetFromMap(new WeakHashMap<>()));

    private Observers() {}

    /**
     * Schedules a search for observers in half a second, if this is the first plan of its class loader.
     *
     * @param owner the class of the method
     */
    static void planned(Class<?> owner) {
        synchronized (KNOWN) {
            if (!KNOWN.add(owner.getClassLoader())) {
                return;
            }
            AWAITED.add(new WeakReference<>(owner.getClassLoader()));
            boolean isSearchScheduled = AWAITED.size() > 1;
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
            List<WeakReference<@Nullable ClassLoader>> asked;
            synchronized (KNOWN) {
                asked = List.copyOf(AWAITED);
                AWAITED.clear();
            }
            boolean isFirstSearch = BEGUN.isEmpty();
            if (isFirstSearch) {
                List<Observer> builtIn = Parts.of(Observer.class, "jmx.JmxObserver");
                builtIn.forEach(each -> BEGUN.add(each.getClass()));
                begin(builtIn, Environment.system());
            }
            for (WeakReference<@Nullable ClassLoader> each : asked) {
                ClassLoader loader = each.get();
                if (loader != null) {
                    begin(unstarted(loader), Environment.system());
                }
            }
        } catch (Throwable failure) {
            ErrorStream.print(RuntimeCode.MONITORING_START_FAILED.with(failure));
        }
    }

    /** Instantiates the observers of a class loader that have not been started. */
    private static List<Observer> unstarted(ClassLoader loader) {
        List<Observer> found = new ArrayList<>();
        Providers<Observer> all = new Providers<>(Observer.class, loader);
        while (true) {
            try {
                if (!all.hasNext()) {
                    return found;
                }
                Provider<Observer> next = all.next();
                if (BEGUN.add(next.type())) {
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
