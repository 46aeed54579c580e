package dev.reknit.runtime;

import dev.reknit.runtime.event.ErrorStream;
import dev.reknit.runtime.event.RuntimeCode;
import dev.reknit.runtime.internal.Providers;
import dev.reknit.runtime.time.Daemons;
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
 * Begins the {@link Observer}s of the program: its own, and those that each class loader with guarded methods sees, since
 * an application's are not seen by the runtime of an agent, nor by the application beside it.
 */
final class Observers implements Runnable {
    private static final long DELAY_MILLIS = 500;

    /** Held weakly, as all here: the program may unload them. Guarded by itself. */
    private static final Set<@Nullable ClassLoader> KNOWN = Collections.newSetFromMap(new WeakHashMap<>());

    /** Those that are still to be asked; guarded by the former. */
    private static final List<WeakReference<@Nullable ClassLoader>> AWAITED = new ArrayList<>();

    private static final Set<Class<?>> BEGUN =
            Collections.synchronizedSet(Collections.newSetFromMap(new WeakHashMap<>()));

    private Observers() {}

    /**
     * A plan was made; the first time for a class loader, that is asked for observers half a second later.
     *
     * @param owner the class of the method
     */
    static void planned(Class<?> owner) {
        synchronized (KNOWN) {
            if (!KNOWN.add(owner.getClassLoader())) {
                return;
            }
            AWAITED.add(new WeakReference<>(owner.getClassLoader()));
            if (AWAITED.size() > 1) {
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
            List<WeakReference<@Nullable ClassLoader>> asked;
            synchronized (KNOWN) {
                asked = List.copyOf(AWAITED);
                AWAITED.clear();
            }
            if (BEGUN.isEmpty()) {
                List<Observer> own = Parts.of(Observer.class, "jmx.JmxObserver");
                own.forEach(each -> BEGUN.add(each.getClass()));
                begin(own, Environment.system());
            }
            for (WeakReference<@Nullable ClassLoader> each : asked) {
                ClassLoader loader = each.get();
                if (loader != null) {
                    begin(further(loader), Environment.system());
                }
            }
        } catch (Throwable failure) {
            ErrorStream.print(RuntimeCode.MONITORING_START_FAILED.with(failure));
        }
    }

    /** Those that a class loader sees and that have not begun; others are not even created. */
    private static List<Observer> further(ClassLoader loader) {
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

    /** Each on a thread of its own: one may never return, such as an exporter that sends its numbers in a loop. */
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
