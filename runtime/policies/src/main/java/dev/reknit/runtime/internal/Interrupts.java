package dev.reknit.runtime.internal;

import dev.reknit.AllInstancesFailedException;
import dev.reknit.OutcomeUnknownException;
import java.lang.reflect.Method;
import java.util.Arrays;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import org.jspecify.annotations.Nullable;

/** Keeps an interrupt visible when a policy does not pass its {@link InterruptedException} on. */
public final class Interrupts {
    /** Limits the traversal of exception causes, which may form a cycle. */
    private static final int MAX_DEPTH = 20;

    private Interrupts() {}

    /** Returns whether a failure reports an interrupt of the thread that threw it, possibly wrapped. */
    public static boolean isReportedBy(@Nullable Throwable failure) {
        Throwable each = failure;
        for (int depth = 0; each != null && !isFromElsewhere(each) && depth < MAX_DEPTH; depth++) {
            if (each instanceof InterruptedException) {
                return true;
            }
            each = each.getCause();
        }
        return false;
    }

    /**
     * Returns whether an exception wraps the failure of another thread, or an interrupt that Reknit has already
     * handled.
     */
    private static boolean isFromElsewhere(Throwable failure) {
        return failure instanceof ExecutionException
                || failure instanceof CompletionException
                || failure instanceof AllInstancesFailedException
                || failure instanceof OutcomeUnknownException;
    }

    /**
     * Restores the interrupt flag unless the method declares the exception. Callers cannot catch an undeclared checked
     * exception by its type, so they need the flag.
     */
    public static void restoreUnlessDeclared(Method method, InterruptedException thrown) {
        if (Arrays.stream(method.getExceptionTypes()).noneMatch(each -> each.isInstance(thrown))) {
            Thread.currentThread().interrupt();
        }
    }
}
