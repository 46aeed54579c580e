package dev.reknit.workflow.internal.execution;

import dev.reknit.workflow.internal.StoredRun;
import java.lang.reflect.Method;
import org.jspecify.annotations.Nullable;

/**
 * Puts the workflow and key of a run into the MDC of the application's SLF4J. Uses reflection, because SLF4J may be
 * absent or invisible to this class. Thread-safe.
 */
final class LogContext {
    private static final String WORKFLOW = "workflow";
    private static final String KEY = "workflowKey";

    private @Nullable Method get;
    private @Nullable Method put;
    private @Nullable Method remove;
    private @Nullable Method clear;

    LogContext(@Nullable ClassLoader loader) {
        try {
            Class<?> mdc = Class.forName("org.slf4j.MDC", true, loader);
            put = mdc.getMethod("put", String.class, String.class);
            remove = mdc.getMethod("remove", String.class);
            clear = mdc.getMethod("clear");
            get = mdc.getMethod("get", String.class);
        } catch (ReflectiveOperationException | LinkageError absent) {
            get = null;
        }
    }

    /**
     * Sets the entries for this thread, and returns the task that restores the previous ones. A background execution
     * begins and ends with an empty MDC, because a wait leaves the body before that has removed its own entries.
     */
    Runnable enter(StoredRun run, boolean background) {
        if (background) {
            clear(); // Some providers let a new thread inherit the entries of its creator.
        }
        Object workflow = replace(WORKFLOW, run.name());
        Object key = replace(KEY, run.key());
        if (background) {
            return this::clear;
        }
        return () -> {
            replace(WORKFLOW, workflow);
            replace(KEY, key);
        };
    }

    private void clear() {
        try {
            if (clear != null) {
                clear.invoke(null);
            }
        } catch (ReflectiveOperationException brokenProvider) {
            // Logging must not stop a run.
        }
    }

    private @Nullable Object replace(String name, @Nullable Object value) {
        if (get == null || put == null || remove == null) {
            return null;
        }
        try {
            Object previous = get.invoke(null, name);
            Object _ = value == null ? remove.invoke(null, name) : put.invoke(null, name, value);
            return previous;
        } catch (ReflectiveOperationException brokenProvider) {
            return null; // Logging must not stop a run.
        }
    }
}
