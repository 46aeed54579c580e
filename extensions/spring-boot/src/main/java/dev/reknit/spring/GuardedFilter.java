package dev.reknit.spring;

import dev.reknit.spring.ServerGuard.Payload;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.springframework.http.HttpHeaders;
import org.springframework.web.reactive.function.BodyInserters;
import org.springframework.web.reactive.function.client.ClientRequest;
import org.springframework.web.reactive.function.client.ClientResponse;
import org.springframework.web.reactive.function.client.ExchangeFilterFunction;
import org.springframework.web.reactive.function.client.ExchangeFunction;
import org.springframework.web.reactive.function.client.WebClient;
import org.springframework.web.reactive.function.client.WebClientRequestException;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Operators;
import reactor.util.context.Context;
import reactor.util.context.ContextView;

/**
 * Guards a {@code WebClient}. This filter is the first, and makes the attempts. {@link #LAST} ends silent bodies and
 * records the outcomes.
 *
 * @param clientNanos the connector's own read timeout; 0 for none
 */
record GuardedFilter(long clientNanos) implements ExchangeFilterFunction {
    private static final ExchangeFilterFunction LAST = GuardedFilter::observe;
    private static final String ON_DROPPED = "reactor.onErrorDropped.local";

    /** Guards a builder that is otherwise complete. */
    static WebClient.Builder guard(WebClient.Builder builder) {
        GuardedFilter first = new GuardedFilter(ClientInternals.inspect(ClientInternals.read(builder, "connector")));
        return builder.filters(filters -> {
            filters.removeIf(each -> each instanceof GuardedFilter || each == LAST);
            filters.add(0, first);
            filters.add(LAST);
        });
    }

    @Override
    public Mono<ClientResponse> filter(ClientRequest request, ExchangeFunction next) {
        return Mono.deferContextual(context -> {
            Object declared = request.attributes().get(ReknitHttp.IDEMPOTENT);
            HttpCall call = HttpServers.call(
                    request.method().name(), request.url().toString(), declared, Payload.SMALL, clientNanos);
            return call == null ? next.exchange(request) : new Exchange(call, request, next, context).start();
        });
    }

    private static Mono<ClientResponse> observe(ClientRequest request, ExchangeFunction next) {
        if (!(request.attributes().get(HttpCall.ATTEMPT) instanceof HttpCall.Attempt attempt)) {
            return next.exchange(request);
        }
        return next.exchange(request)
                .map(response -> watched(response, attempt.call()))
                .doOnNext(attempt::observed)
                .doOnError(WebClientRequestException.class, failure -> {
                    // An invalid header or URL is not the server's fault, and the message quotes it.
                    if (!(failure.getCause() instanceof IllegalArgumentException)) {
                        attempt.observed(failure);
                    }
                });
    }

    private static ClientResponse watched(ClientResponse response, HttpCall call) {
        long nanos = call.silenceNanos(response.headers().asHttpHeaders().getFirst(HttpHeaders.CONTENT_TYPE));
        return nanos == 0
                ? response
                : response.mutate()
                        .body(body -> PublisherWatch.download(body, call, nanos))
                        .build();
    }

    /**
     * One subscription. Whether a body is a stream becomes known only within an attempt. The guard's call then ends,
     * so that neither its time limits nor its retries apply, and the exchange continues under a watch for silence.
     */
    private static final class Exchange {
        private final HttpCall call;
        private final ClientRequest request;
        private final ExchangeFunction next;
        private final ContextView context;
        private final RecordedBody body;
        private volatile CompletableFuture<ClientResponse> pending = new CompletableFuture<>();

        Exchange(HttpCall call, ClientRequest request, ExchangeFunction next, ContextView context) {
            this.call = call;
            this.request = request;
            this.next = next;
            this.context = context;
            this.body = new RecordedBody(request.body());
        }

        Mono<ClientResponse> start() {
            return Mono.fromFuture(
                            call.guard.guard().stage(call.server, this::attempt).toCompletableFuture())
                    .onErrorResume(failure ->
                            call.isReported(failure) ? Mono.just(HttpCall.NO_RESPONSE) : Mono.error(wrap(failure)))
                    .flatMap(this::deliver);
        }

        private Mono<ClientResponse> deliver(Object result) {
            if (result instanceof PublisherWatch upload) {
                return upload.limit(Mono.fromFuture(pending), this::wrap);
            }
            Throwable thrown = call.thrown();
            if (thrown != null) {
                return Mono.error(thrown);
            }
            return result instanceof ClientResponse response ? Mono.just(response) : Mono.empty();
        }

        private Throwable wrap(Throwable failure) {
            return new WebClientRequestException(failure, request.method(), request.url(), request.headers());
        }

        private CompletableFuture<Object> attempt() {
            Throwable before = call.thrown();
            HttpCall.Attempt attempt = call.begin();
            if (body.isSpent()) {
                // The body's source had not delivered when the last attempt ended, and may not do so twice.
                return CompletableFuture.completedFuture(
                        attempt.failed(before != null ? before : wrap(call.silent(call.guard.timeoutNanos()))));
            }
            // A subclass, because the runtime would cancel only a copy of a plain future.
            CompletableFuture<Object> outcome = new CompletableFuture<>() {};
            ClientRequest.Builder copy = ClientRequest.from(request).attribute(HttpCall.ATTEMPT, attempt);
            if (!request.body().equals(BodyInserters.empty())) {
                PublisherWatch upload = new PublisherWatch(call, call.guard.streamNanos());
                copy.body(body.inserter(upload, () -> outcome.complete(upload)));
            }
            CompletableFuture<ClientResponse> exchange = Mono.defer(() -> next.exchange(copy.build()))
                    .contextWrite(Context.of(context).put(ON_DROPPED, (Consumer<Throwable>) this::dropped))
                    .toFuture();
            pending = exchange;
            var unused = exchange.whenComplete((response, thrown) -> complete(outcome, attempt, response, thrown));
            var unusedToo = outcome.whenComplete((result, failure) -> {
                if (outcome.isCancelled() && !exchange.cancel(true) && !exchange.isCompletedExceptionally()) {
                    var unusedRelease =
                            exchange.thenAccept(late -> late.releaseBody().toFuture());
                }
            });
            return outcome;
        }

        /** The JDK's connector fails after it is cancelled, which Reactor would log as an error at each timeout. */
        private void dropped(Throwable failure) {
            if (!(failure.getCause() instanceof CancellationException)) {
                Operators.onErrorDropped(failure, Context.of(context));
            }
        }

        private static void complete(
                CompletableFuture<Object> outcome,
                HttpCall.Attempt attempt,
                @Nullable ClientResponse response,
                @Nullable Throwable thrown) {
            if (outcome.isDone()) {
                return;
            }
            Object seen = thrown != null ? attempt.failed(thrown) : response != null ? response : HttpCall.NO_RESPONSE;
            if (seen instanceof Throwable failure) {
                outcome.completeExceptionally(failure);
            } else {
                outcome.complete(seen);
            }
        }
    }
}
