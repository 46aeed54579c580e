package com.acme.async;

import io.lettuce.core.RedisFuture;
import io.lettuce.core.codec.StringCodec;
import io.lettuce.core.output.StatusOutput;
import io.lettuce.core.protocol.AsyncCommand;
import io.lettuce.core.protocol.Command;
import io.lettuce.core.protocol.CommandType;
import io.reactivex.rxjava3.core.BackpressureStrategy;
import io.reactivex.rxjava3.core.Completable;
import io.reactivex.rxjava3.core.Flowable;
import io.reactivex.rxjava3.core.Maybe;
import io.reactivex.rxjava3.core.Observable;
import io.reactivex.rxjava3.core.Single;
import io.smallrye.mutiny.Multi;
import io.smallrye.mutiny.Uni;
import io.vertx.core.Future;
import java.util.List;
import java.util.function.Function;
import kotlinx.coroutines.channels.BufferOverflow;
import kotlinx.coroutines.flow.FlowKt;
import kotlinx.coroutines.reactive.ReactiveFlowKt;
import org.reactivestreams.FlowAdapters;
import org.reactivestreams.Publisher;
import reactor.core.Disposable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** The result types, each with its method of {@link Client} and its conversions. Reactor's are the control. */
enum Kind {
    MONO(Client::mono, Flux::next, result -> result),
    FLUX(Client::flux, work -> work, result -> result),
    UNI(
            Client::uni,
            work -> Uni.createFrom().publisher(FlowAdapters.toFlowPublisher(work)),
            result -> FlowAdapters.toPublisher(result.convert().toPublisher())),
    MULTI(
            Client::multi,
            work -> Multi.createFrom().publisher(FlowAdapters.toFlowPublisher(work)),
            FlowAdapters::toPublisher),
    SINGLE(Client::single, Single::fromPublisher, Single::toFlowable),
    MAYBE(Client::maybe, Maybe::fromPublisher, Maybe::toFlowable),
    COMPLETABLE(Client::completable, Completable::fromPublisher, Completable::toFlowable),
    OBSERVABLE(Client::observable, Observable::fromPublisher, result -> result.toFlowable(BackpressureStrategy.BUFFER)),
    FLOWABLE(Client::flowable, Flowable::fromPublisher, result -> result),
    VERTX_FUTURE(
            Client::vertxFuture,
            work -> Future.fromCompletionStage(work.next().toFuture()),
            result -> Mono.fromCompletionStage(result.toCompletionStage())),
    REDIS_FUTURE(Client::redisFuture, Kind::command, result -> Mono.fromFuture(result.toCompletableFuture())),
    PUBLISHER(Client::publisher, FlowAdapters::toFlowPublisher, FlowAdapters::toPublisher),
    KOTLIN_FLOW(
            Client::kotlinFlow,
            work -> FlowKt.buffer(ReactiveFlowKt.asFlow(work), 0, BufferOverflow.SUSPEND),
            result -> ReactiveFlowKt.asPublisher(result));

    private final Function<Client, ?> method;
    private final Function<Client, Flux<String>> call;
    private final Function<Flux<String>, ?> asResult;

    <T> Kind(Function<Client, T> method, Function<Flux<String>, T> asResult, Function<T, Publisher<String>> read) {
        this.method = method;
        this.call = client -> Flux.from(read.apply(method.apply(client)));
        this.asResult = asResult;
    }

    /** Calls the method of this type. Subscribing to the returned stream subscribes to the method's result. */
    Flux<String> call(Client client) {
        return call.apply(client);
    }

    /** Calls the method of this type, and returns its own result. */
    Object result(Client client) {
        return method.apply(client);
    }

    /** Converts work to this type. An eager type starts it. */
    Object of(Flux<String> work) {
        return asResult.apply(work);
    }

    boolean isEager() {
        return this == VERTX_FUTURE || this == REDIS_FUTURE;
    }

    boolean isCancellable() {
        return this != VERTX_FUTURE;
    }

    /** Returns what a subscriber receives of an answer. */
    List<String> values(String answer) {
        return this == COMPLETABLE ? List.of() : List.of(answer);
    }

    static List<Kind> cancellable() {
        return List.of(values()).stream().filter(Kind::isCancellable).toList();
    }

    static List<Kind> streams() {
        return List.of(FLUX, MULTI, OBSERVABLE, FLOWABLE, PUBLISHER, KOTLIN_FLOW);
    }

    private static RedisFuture<String> command(Flux<String> work) {
        AsyncCommand<String, String, String> command =
                new AsyncCommand<>(new Command<>(CommandType.GET, new StatusOutput<>(StringCodec.UTF8)));
        Disposable running = work.next().subscribe(command::complete, command::completeExceptionally);
        command.whenComplete((value, failure) -> running.dispose());
        return command;
    }
}
