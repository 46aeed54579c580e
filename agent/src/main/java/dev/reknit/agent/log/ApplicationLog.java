package dev.reknit.agent.log;

import dev.reknit.runtime.Environment;
import dev.reknit.runtime.event.ErrorStream;
import dev.reknit.runtime.event.Event;
import dev.reknit.runtime.event.Listener;
import dev.reknit.runtime.internal.DebugLog;
import java.lang.ref.WeakReference;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.WeakHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Writes each event to the log of its class loader. An event that has no class loader, such as a configuration change,
 * goes to the logs of all loaders that have had events. A log lives as long as a class that used it, and does not
 * retain its class loader.
 */
public final class ApplicationLog implements Listener, DebugLog {
    /** Lets the classes of a loader share one log. The values are weak, so that they cannot retain their keys. */
    private final Map<ClassLoader, WeakReference<LoaderLog>> byLoader = new WeakHashMap<>();

    /** Holds each log strongly from the classes that have used it, which keeps it in {@link #byLoader}. */
    private final ClassValue<LoaderLog> byOwner = new ClassValue<>() {
        @Override
        protected LoaderLog computeValue(Class<?> owner) {
            return logOf(owner.getClassLoader());
        }
    };

    private final LogMode mode;
    private boolean listens;

    /** Creates a log that has not looked for any SLF4J yet. */
    public ApplicationLog(LogMode mode) {
        this.mode = mode;
    }

    /** Subscribes to the runtime's events, unless the runtime sees SLF4J itself. */
    public synchronized void listen() {
        // Without SLF4J, the runtime writes to stderr. This class replaces that listener, even if the log is off.
        Environment.system().remove(ErrorStream.INSTANCE);
        if (listens || isOff()) {
            return;
        }
        listens = true;
        if (mode == LogMode.DEBUG) {
            Environment.system().add(new EveryEvent());
        }
        ClassLoader runtimeLoader = Event.class.getClassLoader();
        boolean runtimeSeesSlf4j = runtimeLoader != null && logOf(runtimeLoader).seesSlf4j();
        if (!runtimeSeesSlf4j) {
            Environment.system().add(this);
        }
    }

    boolean isOff() {
        return mode == LogMode.OFF;
    }

    @Override
    public void on(Event event) {
        logsFor(event).forEach(log -> log.on(event));
    }

    @Override
    public boolean isDebugEnabled(Class<?> owner, String topic) {
        return byOwner.get(owner).isDebugEnabled(topic);
    }

    /** Writes every event to stderr, for {@code log=debug}. */
    private static final class EveryEvent implements Listener, DebugLog {
        @Override
        public void on(Event event) {
            ErrorStream.print(event);
        }

        @Override
        public boolean isDebugEnabled(Class<?> owner, String topic) {
            return true;
        }
    }

    /** Returns whether an event goes to SLF4J. Does not initialize SLF4J. */
    boolean reachesSlf4j(Event event) {
        return logsFor(event).stream().anyMatch(LoaderLog::seesSlf4j);
    }

    /** Returns whether an event would be written now. This initializes SLF4J. */
    boolean takes(Event event) {
        return logsFor(event).stream().anyMatch(log -> log.takes(event));
    }

    private Collection<LoaderLog> logsFor(Event event) {
        if (event instanceof Event.AtSite at) {
            return List.of(byOwner.get(at.site().owner()));
        }
        ClassLoader loader = event.loader();
        return loader == null ? all() : List.of(logOf(loader));
    }

    /** Returns one log for each copy of SLF4J, or stderr if there is none. */
    private Collection<LoaderLog> all() {
        Map<String, LoaderLog> bySlf4j = new HashMap<>();
        synchronized (byLoader) {
            for (ClassLoader loader : List.copyOf(byLoader.keySet())) {
                LoaderLog log = logOf(loader);
                if (log.slf4j() != null) {
                    bySlf4j.putIfAbsent(log.slf4j(), log);
                }
            }
        }
        return bySlf4j.isEmpty() ? List.of(new LoaderLog(null)) : bySlf4j.values();
    }

    private LoaderLog logOf(@Nullable ClassLoader loader) {
        if (loader == null) {
            return new LoaderLog(null);
        }
        synchronized (byLoader) {
            WeakReference<LoaderLog> known = byLoader.get(loader);
            LoaderLog log = known == null ? null : known.get();
            if (log == null) {
                log = new LoaderLog(loader);
                byLoader.put(loader, new WeakReference<>(log));
            }
            return log;
        }
    }
}
