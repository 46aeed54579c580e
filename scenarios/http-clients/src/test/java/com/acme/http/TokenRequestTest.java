package com.acme.http;

import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.spring.ReknitAutoConfiguration;
import dev.reknit.spring.ReknitHttp;
import java.net.URI;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.http.HttpMethod;
import org.springframework.http.HttpStatus;
import org.springframework.web.reactive.function.client.ClientRequest;
import org.springframework.web.reactive.function.client.ClientResponse;
import org.springframework.web.reactive.function.client.WebClient;
import reactor.core.publisher.Mono;

/** A filter of a {@code WebClient} sends a request of its own before that of the caller. */
@Tag("integration")
class TokenRequestTest {
    @Test
    void filterFetchesAToken_retryLacksItsCredentials() {
        List<String> sent = new CopyOnWriteArrayList<>();
        ClientRequest token = ClientRequest.create(HttpMethod.GET, URI.create("http://shop.invalid/token"))
                .header("Secret", "key")
                .build();
        WebClient.Builder builder = WebClient.builder()
                .exchangeFunction(request -> Mono.fromSupplier(() -> {
                    sent.add(request.url().getPath() + " " + request.headers().getFirst("Secret"));
                    return ClientResponse.create(sent.size() == 2 ? HttpStatus.SERVICE_UNAVAILABLE : HttpStatus.OK)
                            .build();
                }))
                .filter((request, next) -> sent.isEmpty()
                        ? next.exchange(token).flatMap(any -> next.exchange(request))
                        : next.exchange(request));

        new ApplicationContextRunner()
                .withConfiguration(AutoConfigurations.of(ReknitAutoConfiguration.class))
                .withPropertyValues("reknit.http.enabled=true", "reknit.http.timeout.value=1m")
                .run(strict -> ReknitHttp.guard(builder)
                        .build()
                        .get()
                        .uri("http://shop.invalid/stock")
                        .retrieve()
                        .toBodilessEntity()
                        .block());

        assertThat(sent).containsExactly("/token key", "/stock null", "/stock null");
    }
}
