package dev.reknit.runtime.internal;

import org.jspecify.annotations.Nullable;

/**
 * An exception that the log prints with an event, because no caller receives it. Events retain no application objects,
 * so it is attached only while the event is published.
 *
 * @param printed whether the log prints its stack trace; if not, the event names only its {@linkplain #classOf class}
 */
public record LoggedFailure(Object event, @Nullable Throwable failure, boolean printed) {
    private static final ThreadLocal<@Nullable LoggedFailure> CURRENT = new ThreadLocal<>();

    /** Attaches an exception whose stack trace is printed. */
    public LoggedFailure(Object event, @Nullable Throwable failure) {
        this(event, failure, true);
    }

    /** Runs the task that publishes the event. */
    public void during(Runnable publication) {
        LoggedFailure outer = CURRENT.get();
        CURRENT.set(this);
        try {
            publication.run();
        } finally {
            CURRENT.set(outer);
        }
    }

    /** Returns the exception to print with an event that this thread is publishing; null if it has none. */
    public static @Nullable Throwable of(Object event) {
        LoggedFailure current = CURRENT.get();
        return current != null && current.event == event && current.printed ? current.failure : null;
    }

    /** Returns the class name of the exception of an event that this thread is publishing; null if it has none. */
    public static @Nullable String classOf(Object event) {
        LoggedFailure current = CURRENT.get();
        Throwable attached = current != null && current.event == event ? current.failure : null;
        return attached == null ? null : attached.getClass().getName();
    }
}
