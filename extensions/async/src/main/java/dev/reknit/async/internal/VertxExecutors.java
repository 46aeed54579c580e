package dev.reknit.async.internal;

import dev.reknit.runtime.Environment;
import dev.reknit.runtime.time.Scheduler;
import io.vertx.core.Context;
import io.vertx.core.Vertx;
import io.vertx.core.internal.ContextInternal;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import org.jspecify.annotations.Nullable;

/** Executors that continue a call on the Vert.x context of its caller. Quarkus keeps the request scope there. */
final class VertxExecutors {
    private static final boolean IS_SUPPORTED = AsyncResults.isPresent("io.vertx.core.internal.ContextInternal");

    private VertxExecutors() {}

    /** Rejects Vert.x 4, whose failures from a message are no exceptions, and so would silently not be retried. */
    static void requireSupportedVersion() {
        if (!IS_SUPPORTED) {
            throw new IllegalStateException(
                    "Reknit does not support this version of Vert.x. Use Vert.x 5, or Quarkus 4, which contains it");
        }
    }

    /** Returns the executor for the current thread; null if it has no context. */
    static @Nullable Executor current() {
        Context context = Vertx.currentContext();
        if (context == null) {
            return null;
        }
        requireSupportedVersion();
        if (context.isEventLoopContext() && isOnEventLoop()) {
            return new OnContext(context);
        }
        return new OffEventLoop(context, Environment.current().scheduler());
    }

    static boolean isOnEventLoop() {
        return Context.isOnEventLoopThread();
    }

    /** Passes on a successful value. A caller that may block gets it in the turn of the event loop that made it. */
    static void deliver(Executor callers, Runnable task) {
        if (callers instanceof OffEventLoop blocking && !blocking.usesQueue) {
            blocking.runHere(task);
        } else {
            callers.execute(task);
        }
    }

    /** Blocking code has the context of an event loop too, but runs on another thread. */
    private static boolean isOn(Context context) {
        return Vertx.currentContext() == context && context.isEventLoopContext() == Context.isOnEventLoopThread();
    }

    /** Runs tasks as the context runs its handlers. */
    private record OnContext(Context context) implements Executor {
        @Override
        public void execute(Runnable task) {
            if (isOn(context)) {
                task.run();
                return;
            }
            try {
                context.runOnContext(ignored -> task.run());
            } catch (RejectedExecutionException closed) {
                task.run(); // The call must still end, and release its permits.
            }
        }
    }

    /**
     * Runs the tasks of a caller that may block, and whose method may therefore block too. They do not use the worker
     * pool of Vert.x, because all its threads may be waiting for such calls. A worker verticle gets its tasks in its
     * queue, but only once the calling handler has returned, since that handler may be waiting too.
     */
    private static final class OffEventLoop implements Executor {
        private final Context context;
        private final Scheduler scheduler;
        private volatile boolean usesQueue;

        OffEventLoop(Context context, Scheduler scheduler) {
            this.context = context;
            this.scheduler = scheduler;
            try {
                if (!context.isEventLoopContext()) {
                    context.runOnContext(handlerHasReturned -> usesQueue = true);
                }
            } catch (RejectedExecutionException closed) {
                // The queue runs no further task, so the call stays outside it.
            }
        }

        @Override
        public void execute(Runnable task) {
            if (usesQueue) {
                new OnContext(context).execute(task);
            } else if (isOnEventLoop()) {
                var unused = scheduler.schedule(0, () -> runHere(task));
            } else {
                runHere(task);
            }
        }

        /** Runs a task with the context on the current thread, which the public API of Vert.x cannot do. */
        private void runHere(Runnable task) {
            ((ContextInternal) context).dispatch(task);
        }
    }
}
