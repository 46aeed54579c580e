package dev.reknit.spring.internal.http;

import dev.reknit.Verdict;
import dev.reknit.runtime.Environment;
import dev.reknit.spring.SpringCode;
import java.time.Duration;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.reactivestreams.Subscription;
import org.springframework.core.io.buffer.DataBuffer;
import org.springframework.core.io.buffer.DefaultDataBufferFactory;
import org.springframework.web.reactive.function.BodyInserters;
import org.springframework.web.reactive.function.client.ClientRequest;
import org.springframework.web.reactive.function.client.ClientResponse;
import org.springframework.web.reactive.function.client.ExchangeFunction;
import org.springframework.web.reactive.function.client.WebClient;
import org.springframework.web.reactive.function.client.WebClientRequestException;
import org.springframework.web.reactive.function.client.support.ClientResponseWrapper;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Operators;
import reactor.util.context.Context;
import reactor.util.context.ContextView;

/**
 * One subscription to a request of a {@code WebClient}. Thread-safe.
 *
 * <p>Whether a body is a stream becomes known only within an attempt. The guard's call then ends, so that neither its
 * time limits nor its retries apply, and the exchange continues under a watch for silence.
 *
 * <p>A response is either delivered or released, and only by this class. A failed response stays open until the
 * next request is sent, because the caller gets it if that request differs from the {@link FirstRequest}.
 */
final class GuardedExchange extends HttpCall.Attempts<CompletableFuture<Object>> {
    private static final String ON_DROPPED = "reactor.onErrorDropped.local";
    private static final String URI_TEMPLATE = WebClient.class.getName() + ".uriTemplate";

    private static final String DIFFERS = "the filters may not produce the same request on another thread";
    private static final String PAUSED =
            "retries are paused, since the last ones have used up turns of the load balancer without being sent";
    private static final String READ_ONCE =
            "the request body may not be readable twice; supply it as a Mono that is, such as Mono.just(bytes)";

    /** How long an unwanted body is read to keep its connection, which is closed after that. */
    private static final Duration DRAIN = Duration.ofSeconds(1);

    private final ClientRequest request;
    private final ExchangeFunction next;
    private final ContextView context;
    private final RecordedBody body;
    private final Environment environment = Environment.current();
    private volatile @Nullable Pass latest;
    private volatile @Nullable FirstRequest first;

    /** The pass of {@link HttpCall#isUncertain the uncertain attempt}, once it is discarded. */
    private volatile @Nullable Pass uncertain;

    private volatile boolean ended;

    GuardedExchange(HttpCall call, ClientRequest request, ExchangeFunction next, ContextView context) {
        super(call, () -> HttpCall.templatePath(request.attributes().get(URI_TEMPLATE)));
        this.request = request;
        this.next = next;
        this.context = context;
        this.body = new RecordedBody(request.body());
    }

    Mono<ClientResponse> start() {
        return Mono.fromFuture(call.guard.guard().stage(call.server, this).toCompletableFuture())
                .onErrorResume(failure ->
                        call.isReported(failure) ? Mono.just(HttpCall.NO_RESPONSE) : Mono.error(wrap(failure)))
                .flatMap(this::deliver)
                .doOnError(failure -> end())
                .doOnCancel(this::end);
    }

    private Mono<ClientResponse> deliver(Object result) {
        Pass pass = latest;
        if (pass == null) {
            return Mono.empty();
        }
        // If a cancellation has taken the response, an empty result would be logged as an error.
        Mono<ClientResponse> response = Mono.defer(() -> Mono.justOrEmpty(pass.unclaimed.getAndSet(null)))
                .switchIfEmpty(Mono.defer(() -> ended ? Mono.never() : Mono.empty()));
        if (result instanceof PublisherWatch upload) {
            return upload.limit(Mono.fromFuture(pass.answered), this::wrap).then(response);
        }
        Throwable thrown = call.thrown();
        if (thrown != null) {
            latest = pass.previous; // A filter's exception may carry its response, which therefore stays open.
            return Mono.error(thrown);
        }
        return response;
    }

    private void end() {
        ended = true;
        for (Pass each = latest; each != null; each = each.previous) {
            each.discard();
        }
    }

    private Throwable wrap(Throwable failure) {
        return new WebClientRequestException(failure, request.method(), request.url(), request.headers());
    }

    @Override
    public @Nullable String requestRetry(Verdict verdict, @Nullable Throwable failure) {
        Pass pass = latest;
        if (pass == null || pass.sent.get() != 1) {
            return DIFFERS;
        }
        FirstRequest original = first;
        if (original != null
                && original.isBalanced()
                && call.unsentRetries.isPaused(call.server, original.kind(request))) {
            return PAUSED;
        }
        if (failure != null) {
            pass.judged = failure; // That of a timeout is not the attempt's own.
        }
        return super.requestRetry(verdict, failure);
    }

    @Override
    public CompletableFuture<Object> make() {
        Pass before = latest;
        Pass pass = new Pass(before);
        latest = pass;
        if (before != null && body.isSpent()) {
            // The body's source had not delivered when the last attempt ended, and may not do so twice.
            pass.withhold(before, READ_ONCE);
        } else {
            pass.begin();
        }
        // A cancellation may have missed this pass, or have come before its subscription.
        if (ended || pass.discarded) {
            pass.discard();
        }
        return pass.outcome;
    }

    /** One attempt's pass through the filters. */
    final class Pass {
        final HttpCall.Attempt attempt = call.begin();

        /** For the policies. A subclass, because the runtime would cancel only a copy of a plain future. */
        private final CompletableFuture<Object> outcome = new CompletableFuture<>() {};

        /** Completes when the filters have returned, which for an upload is after the outcome. */
        private final CompletableFuture<Boolean> answered = new CompletableFuture<>();

        private final AtomicReference<@Nullable ClientResponse> unclaimed = new AtomicReference<>();
        private final AtomicReference<@Nullable Subscription> subscription = new AtomicReference<>();
        private final AtomicInteger sent = new AtomicInteger();
        private final ClientRequest copy;

        /** The pass before this one, until it is discarded. */
        private volatile @Nullable Pass previous;

        /** The result or failure that the policies have seen. */
        private volatile Object judged = HttpCall.NO_RESPONSE;

        private volatile @Nullable ClientResponse saved;
        private volatile boolean discarded;

        /** Whether a load balancer has selected an instance for this pass. */
        volatile boolean hasUsedTurn;

        private Pass(@Nullable Pass previous) {
            this.previous = previous;
            ClientRequest.Builder builder = ClientRequest.from(request).attribute(HttpCall.ATTEMPT, this);
            if (!request.body().equals(BodyInserters.empty())) {
                PublisherWatch upload = new PublisherWatch(call, call.guard.streamNanos());
                builder.body(body.forFilters(body.inserter(upload, () -> outcome.complete(upload)), first != null));
            }
            copy = builder.build();
        }

        private void begin() {
            var _ = Mono.defer(() -> next.exchange(copy))
                    .doOnSubscribe(subscription::set)
                    .contextWrite(Context.of(context).put(ON_DROPPED, (Consumer<Throwable>) this::dropped))
                    .toFuture()
                    .whenComplete(this::returned);
            var unusedToo = outcome.whenComplete((result, failure) -> {
                if (outcome.isCancelled()) {
                    discard();
                }
            });
        }

        /** Sends a request that has passed all filters, unless it is a retry that may be for another tenant. */
        Mono<ClientResponse> send(ClientRequest filtered, ExchangeFunction client) {
            boolean replacesBody = !filtered.body().equals(copy.body());
            if (sent.getAndIncrement() > 0) {
                return client.exchange(filtered);
            }
            FirstRequest original = first;
            if (original == null) {
                first = new FirstRequest(filtered, replacesBody);
                return client.exchange(filtered);
            }
            ClientRequest retry = original.complete(filtered, call.guard.renewedHeaders());
            Pass before = previous;
            String difference = before == null ? null : difference(original, retry, replacesBody);
            if (before != null && difference != null) {
                environment.publish(SpringCode.SPRING_RETRY_DIFFERS.with(call.server, difference));
                recordTurn(/* isSent= */ false);
                withhold(before, DIFFERS);
                return Mono.never(); // A filter could answer an error with yet another request.
            }
            recordTurn(/* isSent= */ true);
            discardPrevious();
            return client.exchange(retry);
        }

        /** Records whether a retry has made use of the instance that a load balancer has selected, if any. */
        private void recordTurn(boolean isSent) {
            FirstRequest original = first;
            if (original == null || !hasUsedTurn) {
                return;
            }
            if (isSent) {
                call.unsentRetries.sent(call.server, original.kind(request));
            } else {
                call.unsentRetries.notSent(call.server, original.kind(request));
            }
        }

        private @Nullable String difference(FirstRequest original, ClientRequest retry, boolean replacesBody) {
            if (body.outdated || (body.isEdited() && !original.hasSameHost(retry))) {
                return ":body";
            }
            return original.difference(retry, replacesBody, call.guard.renewedHeaders());
        }

        /** Ends the call with the outcome of an earlier pass. */
        private void withhold(Pass before, String reason) {
            call.denyRetries(reason);
            latest = before;
            before.attempt.restore();
            before.unclaimed.compareAndSet(null, before.saved);
            discard();
            report(before.judged);
        }

        private void returned(@Nullable ClientResponse response, @Nullable Throwable thrown) {
            if (response != null && sent.get() > 0 && !attempt.isObserved()) {
                attempt.observed(response); // A filter has replaced the request.
            }
            Object seen = thrown != null ? attempt.failed(thrown) : response != null ? response : HttpCall.NO_RESPONSE;
            unclaimed.set(seen instanceof ClientResponse open ? open : null);
            Pass before = previous;
            Pass executed = uncertain;
            if (!discarded && sent.get() == 0) {
                recordTurn(/* isSent= */ false); // A filter has failed or answered by itself.
            }
            if (discarded) {
                discard();
            } else if (before != null) {
                withhold(before, DIFFERS); // A filter has failed or answered by itself, perhaps for lack of the tenant.
            } else if (executed != null && HttpCall.failsPrecondition(attempt, seen)) {
                withhold(executed, HttpCall.OWN_CONFLICT);
            } else {
                boolean _ = thrown == null ? answered.complete(true) : answered.completeExceptionally(thrown);
                report(seen instanceof ClientResponse open ? new Unreleased(open) : seen);
            }
        }

        private void report(Object seen) {
            judged = seen;
            if (seen instanceof Throwable failure) {
                outcome.completeExceptionally(failure);
            } else {
                outcome.complete(seen);
            }
        }

        private void discardPrevious() {
            Pass before = previous;
            previous = null;
            if (before != null) {
                if (call.isUncertain(before.attempt)) {
                    uncertain = before;
                    before.save();
                }
                before.discard();
            }
        }

        /** Frees the connection by reading the response into memory. A body that is slow or large is dropped. */
        private void save() {
            ClientResponse response = unclaimed.getAndSet(null);
            if (response != null) {
                subscription.set(null); // A cancellation would release the body.
                CompletableFuture<byte[]> content = response.bodyToMono(byte[].class)
                        .timeout(DRAIN)
                        .onErrorComplete()
                        .contextWrite(Context.of(ON_DROPPED, (Consumer<Throwable>) failure -> {}))
                        .toFuture();
                saved = response.mutate()
                        .body(consumed -> Mono.fromFuture(content)
                                .<DataBuffer>map(DefaultDataBufferFactory.sharedInstance::wrap)
                                .flux())
                        .build();
            }
        }

        /** Frees the connection. After the delivery, the connector does so on cancellation if the body is unread. */
        private void discard() {
            discarded = true;
            ClientResponse response = unclaimed.getAndSet(null);
            Subscription running = subscription.getAndSet(null);
            if (response != null) {
                // The release fails if a filter or the connector has already consumed the body.
                var _ = response.releaseBody()
                        .timeout(DRAIN)
                        .contextWrite(Context.of(ON_DROPPED, (Consumer<Throwable>) failure -> {}))
                        .toFuture();
            } else if (running != null) {
                running.cancel();
            }
        }

        /** The JDK's connector fails after it is cancelled, which Reactor would log as an error at each timeout. */
        private void dropped(Throwable failure) {
            if (!(failure.getCause() instanceof CancellationException)) {
                Operators.onErrorDropped(failure, Context.of(context));
            }
        }
    }

    /** A response that the policies can classify, but not release. */
    private static final class Unreleased extends ClientResponseWrapper {
        Unreleased(ClientResponse response) {
            super(response);
        }

        @Override
        public Mono<Void> releaseBody() {
            return Mono.empty();
        }
    }
}
