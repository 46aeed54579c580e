package dev.reknit.workflow.internal.execution;

import dev.reknit.workflow.internal.store.CallingThread;
import org.jspecify.annotations.Nullable;

/** The result of a workflow body: its return value or its exception. */
public record Outcome(@Nullable Object value, @Nullable Throwable failure) {
    public @Nullable Object get() {
        if (failure != null) {
            throw CallingThread.<RuntimeException>rethrow(failure);
        }
        return value;
    }
}
