package dev.reknit.async.internal;

import dev.reknit.runtime.DeferredResult;
import dev.reknit.runtime.ReactiveResult;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * The only provider of this artifact. Every library is optional, so an adapter is loaded only when a method declares
 * its type. The weaver knows the same types from {@code Services.adapterArtifact}.
 */
public final class AsyncResults implements ReactiveResult<Void> {
    @Override
    public @Nullable DeferredResult<?> adapterFor(Class<?> declared) {
        // The library may be on the class path, or in a module of another name, while this artifact is a module.
        AsyncResults.class.getModule().addReads(declared.getModule());
        // A switch expression would have the verifier load all adapters, to check their common superclass.
        DeferredResult<?> adapter;
        switch (declared.getName()) {
            case "io.smallrye.mutiny.Uni" -> adapter = new UniResult();
            case "io.reactivex.rxjava3.core.Single" -> adapter = new RxResults.OfSingle();
            case "io.reactivex.rxjava3.core.Maybe" -> adapter = new RxResults.OfMaybe();
            case "io.reactivex.rxjava3.core.Completable" -> adapter = new RxResults.OfCompletable();
            case "io.vertx.core.Future" -> adapter = new VertxFutureResult();
            case "io.lettuce.core.RedisFuture" -> adapter = new RedisFutureResult();
            case "io.smallrye.mutiny.Multi" -> adapter = new MultiResult();
            case "io.reactivex.rxjava3.core.Observable" -> adapter = new RxResults.OfObservable();
            case "io.reactivex.rxjava3.core.Flowable" -> adapter = new RxResults.OfFlowable();
            case "java.util.concurrent.Flow$Publisher" -> adapter = new PublisherResult();
            case "kotlinx.coroutines.flow.Flow" -> adapter = new KotlinFlowResult();
            default -> adapter = null;
        }
        return adapter;
    }

    @Override
    public boolean isOnEventLoop() {
        return Adapter.HAS_VERTX && VertxExecutors.isOnEventLoop();
    }

    @Override
    public @Nullable Executor callersExecutor() {
        return Adapter.HAS_VERTX ? VertxExecutors.current() : null;
    }

    @Override
    public boolean isPerishable(@Nullable Object value) {
        return value != null && ReadStreams.mayBeInValue(value);
    }

    @Override
    public boolean isPerishableType(Class<?> type) {
        return Adapter.HAS_VERTX && ReadStreams.isInType(type);
    }

    static boolean isPresent(String className) {
        try {
            Class<?> found = Class.forName(className, /* initialize= */ false, AsyncResults.class.getClassLoader());
            AsyncResults.class.getModule().addReads(found.getModule());
            return true;
        } catch (ClassNotFoundException notADependency) {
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
