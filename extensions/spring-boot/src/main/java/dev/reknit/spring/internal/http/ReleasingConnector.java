package dev.reknit.spring.internal.http;

import dev.reknit.runtime.time.SystemTime;
import java.net.URI;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.reactivestreams.Subscription;
import org.springframework.http.HttpMethod;
import org.springframework.http.client.reactive.ClientHttpConnector;
import org.springframework.http.client.reactive.ClientHttpRequest;
import org.springframework.http.client.reactive.ClientHttpResponse;
import reactor.core.Disposable;
import reactor.core.publisher.Mono;

/**
 * Frees the connection of a response that arrives while its request is being cancelled, which retries and timeouts make
 * more frequent. Either Reactor Netty discards that response, or Spring's connector receives it too late, and releases
 * it only on a second cancellation.
 */
record ReleasingConnector(ClientHttpConnector connector) implements ClientHttpConnector {
    private static final String CONNECTION = "reactor.netty.http.client.HttpClientOperations";
    private static final long DELAY_NANOS = 1_000_000_000;

    @Override
    public Mono<ClientHttpResponse> connect(
            HttpMethod method, URI uri, Function<? super ClientHttpRequest, Mono<Void>> writer) {
        Mono<ClientHttpResponse> response = connector
                .connect(method, uri, writer)
                .doOnDiscard(Disposable.class, discarded -> {
                    if (discarded.getClass().getName().equals(CONNECTION)) {
                        discarded.dispose();
                    }
                });
        return Mono.defer(() -> {
            AtomicReference<@Nullable Subscription> waiting = new AtomicReference<>();
            return response.doOnSubscribe(waiting::set)
                    .doOnNext(_ -> waiting.set(null))
                    .doOnCancel(() -> {
                        Subscription cancelled = waiting.get();
                        if (cancelled != null) {
                            var _ = SystemTime.INSTANCE.schedule(DELAY_NANOS, cancelled::cancel);
                        }
                    });
        });
    }
}
