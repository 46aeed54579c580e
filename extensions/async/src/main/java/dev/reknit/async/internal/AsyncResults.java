package dev.reknit.async.internal;

import dev.reknit.runtime.DeferredResult;
import org.jspecify.annotations.Nullable;

/**
 * The only provider of this artifact. Every library is optional, so an adapter is loaded only when a method declares
 * its type. The weaver knows the same types and their dependencies from {@code Parts.adapterArtifacts}.
 */
public final class AsyncResults implements DeferredResult<Void> {
    @Override
    public @Nullable DeferredResult<?> adapterFor(Class<?> declared) {
        return switch (declared.getName()) {
            case "io.smallrye.mutiny.Uni" -> new UniResult();
            case "io.reactivex.rxjava3.core.Single" -> new RxResults.OfSingle();
            case "io.reactivex.rxjava3.core.Maybe" -> new RxResults.OfMaybe();
            case "io.reactivex.rxjava3.core.Completable" -> new RxResults.OfCompletable();
            case "io.vertx.core.Future" -> new VertxFutureResult();
            case "io.lettuce.core.RedisFuture" -> new RedisFutureResult();
            case "io.smallrye.mutiny.Multi" -> hasReactor() ? new MultiResult() : null;
            case "io.reactivex.rxjava3.core.Observable" -> hasReactor() ? new RxResults.OfObservable() : null;
            case "io.reactivex.rxjava3.core.Flowable" -> hasReactor() ? new RxResults.OfFlowable() : null;
            case "java.util.concurrent.Flow$Publisher" -> hasReactor() ? new PublisherResult() : null;
            case "kotlinx.coroutines.flow.Flow" ->
                hasReactor() && isPresent("kotlinx.coroutines.reactive.ReactiveFlowKt") ? new KotlinFlowResult() : null;
            default -> null;
        };
    }

    private static boolean hasReactor() {
        return isPresent("dev.reknit.reactor.FluxResult");
    }

    static boolean isPresent(String className) {
        try {
            Class.forName(className, /* initialize= */ false, AsyncResults.class.getClassLoader());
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
