package dev.reknit.reactor;

import dev.reknit.runtime.DeferredResult;
import dev.reknit.runtime.ReactiveResult;
import org.jspecify.annotations.Nullable;
import reactor.core.scheduler.Schedulers;

/**
 * The only provider of this artifact. Reactor is optional, so an adapter is loaded only when a method declares its
 * type.
 *
 * @hidden Internal; not part of the API.
 */
public final class ReactorResults implements ReactiveResult<Void> {
    private volatile boolean lacksReactor;

    /** Lets this module use Reactor if that is on the class path. */
    static void readReactor() {
        ClassLoader loader = ReactorResults.class.getClassLoader();
        if (loader != null) {
            ReactorResults.class.getModule().addReads(loader.getUnnamedModule());
        }
    }

    @Override
    public @Nullable DeferredResult<?> adapterFor(Class<?> declared) {
        readReactor();
        return switch (declared.getName()) {
            case "reactor.core.publisher.Mono" -> MonoResult.INSTANCE;
            case "reactor.core.publisher.Flux" -> FluxResult.INSTANCE;
            default -> null;
        };
    }

    @Override
    public boolean isOnEventLoop() {
        if (lacksReactor) {
            return false;
        }
        try {
            readReactor();
            return Schedulers.isInNonBlockingThread();
        } catch (LinkageError notADependency) {
            lacksReactor = true;
            return false;
        }
    }

    /** Returns a type that is never looked up, since this provider adapts none itself. */
    @Override
    public Class<?> type() {
        return Void.class;
    }

    @Override
    public Void defer(Call<Void> call) {
        throw new UnsupportedOperationException("Void has no deferred work; use the result of adapterFor");
    }
}
