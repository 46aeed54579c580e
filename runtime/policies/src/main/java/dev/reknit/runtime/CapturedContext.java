package dev.reknit.runtime;

import dev.reknit.runtime.context.ContextCarrier.Captured;
import dev.reknit.runtime.context.ContextCarrier.Restored;
import dev.reknit.runtime.context.Contexts;
import dev.reknit.runtime.internal.AdmissionStack;
import dev.reknit.runtime.internal.AdmittedAttempt;
import dev.reknit.runtime.internal.AttemptStack;
import dev.reknit.runtime.internal.Internal;
import dev.reknit.runtime.repeat.AttemptMark;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * The context that a call propagates to other threads: its environment, its deadline, the admissions of
 * the enclosing calls, the values of
 * {@linkplain dev.reknit.runtime.context.ContextCarrier carriers}, and the context class loader. Immutable.
 *
 * @apiNote SPI, for authors of extensions.
 */
public final class CapturedContext {
    private final Environment environment;
    private final Deadline deadline = Deadline.current();
    private final @Nullable ListenerFrame listenerFrame = ListenerFrame.current();
    private final AttemptStack.@Nullable Entry attempt = AttemptStack.current();
    private final AttemptMark mark = AttemptMark.current();
    private final AdmittedAttempt[] admitted = AdmissionStack.capture();
    private final Captured context;
    private final @Nullable ClassLoader loader = Thread.currentThread().getContextClassLoader();
    private final boolean isOfVirtualThread = Thread.currentThread().isVirtual();
    private final @Nullable Executor executor;

    private CapturedContext(Environment environment, Captured context, @Nullable Executor executor) {
        this.executor = executor;
        this.environment = environment;
        this.context = context;
    }

    /**
     * Captures the context of the current thread, with the given environment.
     *
     * @param owner the guarded class
     */
    public static CapturedContext of(Environment environment, Class<?> owner) {
        return of(environment, owner, /* executor= */ null);
    }

    static CapturedContext of(Environment environment, Class<?> owner, @Nullable Executor executor) {
        return new CapturedContext(environment, Contexts.capture(owner), executor);
    }

    /** Returns the {@linkplain DeferredResult#callersExecutor executor of the caller}; null if it has none. */
    @Internal
    public @Nullable Executor executor() {
        return executor;
    }

    /** Returns the captured environment. */
    Environment environment() {
        return environment;
    }

    boolean isOfVirtualThread() {
        return isOfVirtualThread;
    }

    Deadline deadline() {
        return deadline;
    }

    /** A task that returns a result. */
    @FunctionalInterface
    public interface Task {
        /** Runs the task. */
        @Nullable
        Object run() throws Throwable;
    }

    /** Runs a task with this context on the current thread, and restores the previous context afterwards. */
    public @Nullable Object run(Task task) throws Throwable {
        Thread current = Thread.currentThread();
        ClassLoader before = current.getContextClassLoader();
        ListenerFrame frameBefore = ListenerFrame.current();
        current.setContextClassLoader(loader);
        if (listenerFrame != frameBefore) {
            ListenerFrame.setCurrent(listenerFrame);
        }
        if (attempt != null) {
            AttemptStack.push(attempt);
        }
        long admittedBefore = AdmissionStack.bind(admitted, /* hides= */ true);
        try (Environment.Binding inEnvironment = environment == Environment.current() ? () -> {} : environment.bind();
                Environment.Binding withDeadline = deadline.bind();
                AttemptMark.Binding marked = mark.bind();
                Restored inContext = context.restore()) {
            return context == Captured.NOTHING ? task.run() : runWrapped(task);
        } finally {
            AdmissionStack.unbind(admittedBefore);
            if (attempt != null) {
                AttemptStack.pop();
            }
            if (listenerFrame != frameBefore) {
                ListenerFrame.setCurrent(frameBefore);
            }
            current.setContextClassLoader(before);
        }
    }

    private @Nullable Object runWrapped(Task task) {
        WrappedTask body = new WrappedTask(task);
        context.wrap(body).run();
        return body.result;
    }

    private static final class WrappedTask implements Runnable {
        private final Task task;
        private @Nullable Object result;

        WrappedTask(Task task) {
            this.task = task;
        }

        @Override
        public void run() {
            try {
                result = task.run();
            } catch (Throwable failure) {
                throw Gate.undeclared(failure);
            }
        }
    }
}
