package com.acme.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.reknit.spring.ReknitAutoConfiguration;
import dev.reknit.spring.ReknitHttp;
import java.net.ConnectException;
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
import org.springframework.web.reactive.function.client.ExchangeFilterFunction;
import org.springframework.web.reactive.function.client.WebClient;
import org.springframework.web.reactive.function.client.WebClientException;
import org.springframework.web.reactive.function.client.WebClientRequestException;
import reactor.core.publisher.Mono;

/** A filter of a {@code WebClient} sends a request of its own beside that of the caller, or in its place. */
@Tag("integration")
class TokenRequestTest {
    @Test
    void filterFetchesAToken_callerGetsTheResponseToItsOwnRequest() {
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
                .run(strict -> assertThatThrownBy(ReknitHttp.guard(builder)
                                .build()
                                .get()
                                .uri("http://shop.invalid/stock")
                                .retrieve()
                                .toBodilessEntity()::block)
                        .hasMessageStartingWith("503"));

        assertThat(sent).containsExactly("/token key", "/stock null");
    }

    @Test
    void filterFailsToConnectAfterThePost_postIsSentOnce() {
        ClientRequest audit = ClientRequest.create(HttpMethod.POST, URI.create("http://audit.invalid/audit"))
                .build();

        assertThat(pathsOfFailingCall(
                        HttpMethod.POST,
                        HttpStatus.CREATED,
                        (request, next) -> next.exchange(request)
                                .flatMap(response -> next.exchange(audit).thenReturn(response))))
                .containsExactly("/order", "/audit");
    }

    @Test
    void filterReplacesAPutThatTimesOut_putIsSentOnce() {
        assertThat(pathsOfFailingCall(
                        HttpMethod.PUT,
                        HttpStatus.GATEWAY_TIMEOUT,
                        (request, next) -> next.exchange(ClientRequest.create(request.method(), request.url())
                                .build())))
                .containsExactly("/order");
    }

    /** Sends an order, which gets a status. Any other request fails to connect. */
    private static List<String> pathsOfFailingCall(
            HttpMethod method, HttpStatus status, ExchangeFilterFunction filter) {
        List<String> sent = new CopyOnWriteArrayList<>();
        WebClient.Builder builder = WebClient.builder().filter(filter).exchangeFunction(request -> {
            sent.add(request.url().getPath());
            return request.url().getPath().equals("/order")
                    ? Mono.just(ClientResponse.create(status).build())
                    : Mono.error(new WebClientRequestException(
                            new ConnectException("Connection refused"),
                            request.method(),
                            request.url(),
                            request.headers()));
        });
        Mono<?> call = ReknitHttp.guard(builder)
                .build()
                .method(method)
                .uri("http://shop.invalid/order")
                .retrieve()
                .toBodilessEntity();
        new ApplicationContextRunner()
                .withConfiguration(AutoConfigurations.of(ReknitAutoConfiguration.class))
                .withPropertyValues(
                        "reknit.http.enabled=true",
                        "reknit.http.timeout.value=1m",
                        "reknit.http.classify.connects-once=true")
                .run(strict -> assertThatThrownBy(call::block).isInstanceOf(WebClientException.class));
        return sent;
    }
}
