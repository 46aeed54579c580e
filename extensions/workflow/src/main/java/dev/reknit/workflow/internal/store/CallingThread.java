package dev.reknit.workflow.internal.store;

import dev.reknit.runtime.Environment;
import dev.reknit.runtime.atomic.AtomicUnit;
import dev.reknit.runtime.atomic.Deciders;
import dev.reknit.runtime.state.UndoLog;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Reads the transaction of the current thread, binds its environment, and rethrows its exceptions.
 *
 * @hidden Internal; not part of the API.
 */
public final class CallingThread {
    private CallingThread() {}

    /**
     * Binds an environment to a background thread. The system environment is not bound, since that would only disable
     * the fast paths.
     */
    public static Environment.Binding bind(Environment environment) {
        return environment == Environment.system() ? () -> {} : environment.bind();
    }

    /** Returns whether this thread is in any transaction, including one that only a container knows. */
    public static boolean inTransaction() {
        return inOwnTransaction() || Hooks.IN_TRANSACTION.stream().anyMatch(BooleanSupplier::getAsBoolean);
    }

    /** Runs a task when the transaction of this thread has ended, or now if there is none. */
    public static void afterTransaction(Runnable task) {
        if (AtomicUnit.current() == null) {
            task.run();
        } else {
            UndoLog.afterScopes(task);
        }
    }

    /** Returns whether this thread is in an atomic call, or a database transaction that durable objects can join. */
    public static boolean inOwnTransaction() {
        return AtomicUnit.current() != null
                || Deciders.of(Environment.current()).current() != null;
    }

    /** Resumes a paused undo log for the duration of some work. */
    public static void runWith(@Nullable UndoLog paused, Runnable work) {
        UndoLog.resume(paused);
        try {
            work.run();
        } finally {
            UndoLog _ = UndoLog.pause();
        }
    }

    @SuppressWarnings("unchecked") // The workflow method declares the exception.
    public static <T extends Throwable> T rethrow(Throwable failure) throws T {
        throw (T) failure;
    }
}
