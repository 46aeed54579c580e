package dev.reknit.async.internal;

import dev.reknit.runtime.DeferredResult;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/** An adapter whose calls stay on the Vert.x context of their caller, if it has one. Immutable. */
abstract class Adapter<T> implements DeferredResult<T> {
    private static final boolean HAS_VERTX = AsyncResults.isPresent("io.vertx.core.Vertx");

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
}
