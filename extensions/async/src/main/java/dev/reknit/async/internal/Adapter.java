package dev.reknit.async.internal;

import dev.reknit.runtime.ReactiveResult;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/** An adapter whose calls stay on the Vert.x context of their caller, if it has one. Immutable. */
abstract class Adapter<T> implements ReactiveResult<T> {
    static final boolean HAS_VERTX = AsyncResults.isPresent("io.vertx.core.Vertx");

    private final Class<?> type;

    Adapter(Class<?> type) {
        this.type = type;
    }

    @Override
    public final Class<?> type() {
        return type;
    }

    @Override
    public final @Nullable Executor callersExecutor() {
        return HAS_VERTX ? VertxExecutors.current() : null;
    }

    /** The first element of a stream stays on the thread that emits it, like the others. */
    @Override
    public final void deliver(Executor callers, Runnable task) {
        if (givesOneValue()) {
            VertxExecutors.deliver(callers, task);
        } else {
            task.run();
        }
    }

    /** An adapter of a type with several elements. */
    abstract static class OfStream<T> extends Adapter<T> {
        OfStream(Class<?> type) {
            super(type);
        }

        @Override
        public final boolean givesOneValue() {
            return false;
        }
    }
}
