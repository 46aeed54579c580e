package dev.reknit.workflow.internal.store;

import java.lang.reflect.Method;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Extension points for containers and tests. Add an element to install it, and remove it to uninstall it.
 *
 * @hidden Internal; not part of the API.
 */
public final class Hooks {
    /** Hooks that wrap each attempt of a step, inside its policies. */
    public static final List<Around> AROUND = new CopyOnWriteArrayList<>();

    /** Hooks that report whether the calling thread is in a transaction that Reknit may not know about. */
    public static final List<BooleanSupplier> IN_TRANSACTION = new CopyOnWriteArrayList<>();

    /** Listeners that observe the writing of records. */
    public static final List<RecordListener> LISTENERS = new CopyOnWriteArrayList<>();

    private Hooks() {}

    /** Wraps an attempt. Its outcome is recorded only after this returns. */
    @FunctionalInterface
    public interface Around {
        /** Calls the attempt, and returns its result. */
        @Nullable
        Object around(@Nullable Object self, Method method, Callable<@Nullable Object> attempt) throws Exception;
    }

    /**
     * Observes the writing of records. An error thrown by a listener drops the execution as a crash would, and reaches
     * the caller. The next call replays the run.
     */
    @FunctionalInterface
    public interface RecordListener {
        /** Called before a record is written, and again when it is durable. The index counts all records of the run. */
        void onRecord(String name, String key, int index, boolean durable);
    }
}
