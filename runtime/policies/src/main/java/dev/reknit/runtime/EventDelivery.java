package dev.reknit.runtime;

import dev.reknit.runtime.event.ErrorStream;
import dev.reknit.runtime.event.Event;
import dev.reknit.runtime.event.JfrListener;
import dev.reknit.runtime.event.Listener;
import dev.reknit.runtime.event.Occurrence;
import dev.reknit.runtime.event.OccurrenceListener;
import dev.reknit.runtime.event.RuntimeCode;
import dev.reknit.runtime.event.Slf4jListener;
import dev.reknit.runtime.internal.DebugLog;
import dev.reknit.runtime.internal.IntegratedCall;
import dev.reknit.runtime.internal.StackReserve;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/** Holds the listeners of an {@link Environment}, and delivers events to them. Thread-safe. */
final class EventDelivery {
    private static final long LOG_START_SECONDS = 30;

    private final Environment environment;
    private volatile List<Listener> listeners = List.of();

    /** Whether the log and the flight recorder have yet to be added to the listeners. */
    private volatile boolean lacksDefaultListeners;

    /** The lock that is held while SLF4J initializes. */
    private final ReentrantLock logStart = new ReentrantLock();

    /** Whether the stderr listener was removed, possibly before it was added as a default listener. Guarded by this. */
    private boolean isStderrRemoved;

    EventDelivery(Environment environment, boolean hasDefaultListeners) {
        this.environment = environment;
        this.lacksDefaultListeners = hasDefaultListeners;
    }

    synchronized void add(Listener listener) {
        List<Listener> more = new ArrayList<>(listeners);
        more.add(listener);
        listeners = List.copyOf(more);
    }

    synchronized void remove(Listener listener) {
        isStderrRemoved |= listener == ErrorStream.INSTANCE;
        List<Listener> fewer = new ArrayList<>(listeners);
        fewer.remove(listener);
        listeners = List.copyOf(fewer);
    }

    boolean followsAttempts() {
        for (Listener each : listeners) {
            if (each.followsAttempts()) {
                return true;
            }
        }
        return false;
    }

    /** Returns the listeners. The first event of the system environment adds the default ones. */
    List<Listener> listeners() {
        if (lacksDefaultListeners) {
            try {
                StackReserve.require();
                addDefaultListeners();
            } catch (VirtualMachineError exhausted) {
                // The next event tries again to add the default listeners. The free stack space is checked first,
                // because a logging library whose initialization overflows the stack stays broken.
            }
        }
        return listeners;
    }

    /**
     * Adds the default listeners. The lock is taken only after SLF4J is initialized, since that initialization may run
     * the application's code.
     */
    private void addDefaultListeners() {
        Listener log = startLog();
        synchronized (this) {
            if (lacksDefaultListeners) {
                List<Listener> all = new ArrayList<>();
                if (log != null || !isStderrRemoved) {
                    all.add(log != null ? log : ErrorStream.INSTANCE);
                }
                all.add(new JfrListener());
                all.addAll(listeners);
                listeners = List.copyOf(all);
                lacksDefaultListeners = false;
            }
        }
    }

    /**
     * Starts SLF4J, or waits while another thread does, because SLF4J may drop what is logged meanwhile. The wait is
     * bounded, because the other thread may need a lock that this one holds.
     */
    private @Nullable Listener startLog() {
        boolean interrupted = Thread.interrupted();
        boolean locked = false;
        try {
            locked = logStart.tryLock(LOG_START_SECONDS, TimeUnit.SECONDS);
        } catch (InterruptedException meanwhile) {
            interrupted = true;
        }
        try {
            return applicationLog();
        } finally {
            if (locked) {
                logStart.unlock();
            }
            if (interrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }

    /**
     * Returns the listener that logs to SLF4J; null if SLF4J is missing or fails to start. Such a failure must not
     * reach the call that publishes the event.
     */
    private @Nullable Listener applicationLog() {
        try {
            return Slf4jListener.ifPresent().orElse(null);
        } catch (RuntimeException failure) {
            ErrorStream.print(RuntimeCode.LISTENER_FAILED.with(Slf4jListener.class.getName(), failure));
            return null;
        }
    }

    /** Returns whether any listener wants events of a type. */
    boolean wants(Class<? extends Event> type) {
        List<Listener> all = listeners();
        for (int i = 0; i < all.size(); i++) {
            if (wants(all.get(i), type)) {
                return true;
            }
        }
        return false;
    }

    private boolean wants(Listener listener, Class<? extends Event> type) {
        try {
            return listener.wants(type);
        } catch (Throwable failure) {
            environment.reportBrokenListener(listener, failure);
            return false;
        }
    }

    /** Returns the listeners that write a log with DEBUG enabled for a topic of a class. */
    List<Listener> debugLogs(Class<?> owner, String topic) {
        List<Listener> all = listeners();
        List<Listener> enabled = List.of();
        for (int i = 0; i < all.size(); i++) {
            Listener each = all.get(i);
            if (logsDebug(each, owner, topic)) {
                enabled = new ArrayList<>(enabled);
                enabled.add(each);
            }
        }
        return enabled;
    }

    private static boolean logsDebug(Listener listener, Class<?> owner, String topic) {
        if (listener instanceof Slf4jListener own) {
            return own.isDebugEnabled(topic);
        }
        return listener instanceof DebugLog ofAgent && ofAgent.isDebugEnabled(owner, topic);
    }

    /** Notifies the given listeners, except those that have caused the event; see {@link ListenerFrame}. */
    void deliver(List<Listener> all, Event event, @Nullable Throwable failure, @Nullable Run run) {
        ListenerFrame current = ListenerFrame.current();
        // The cause is the listener that this thread is in, or else the one that made the call.
        ListenerFrame cause = current == null && run != null ? run.causedBy() : current;
        Occurrence occurrence = null;
        IntegratedCall integration = run == null ? null : run.integration();
        for (int i = 0; i < all.size(); i++) {
            Listener each = all.get(i);
            if (ListenerFrame.contains(cause, each) || !wants(each, event.getClass())) {
                continue;
            }
            ListenerFrame.setCurrent(new ListenerFrame(each, cause));
            try {
                if (each instanceof OccurrenceListener timed) {
                    occurrence = occurrence != null ? occurrence : occurrence(event, failure, run);
                    timed.on(occurrence);
                } else if (integration != null && each instanceof Slf4jListener log) {
                    log.on(event, integration.describe());
                } else {
                    each.on(event);
                }
            } catch (Throwable broken) {
                environment.reportBrokenListener(each, broken);
            } finally {
                ListenerFrame.setCurrent(current);
            }
        }
    }

    private Occurrence occurrence(Event event, @Nullable Throwable failure, @Nullable Run run) {
        long call = run == null ? CallNumbers.ofEvent(event, failure) : run.number();
        return new Occurrence(event, environment.clock().instant(), call);
    }
}
