package com.acme.http;

import java.net.URI;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.springframework.context.ApplicationContext;
import org.springframework.http.HttpEntity;
import org.springframework.http.HttpMethod;
import org.springframework.test.util.ReflectionTestUtils;
import org.springframework.web.client.ResourceAccessException;
import org.springframework.web.client.RestClient;
import org.springframework.web.client.RestClientResponseException;
import org.springframework.web.client.RestTemplate;
import org.springframework.web.reactive.function.client.WebClient;
import org.springframework.web.reactive.function.client.WebClientRequestException;
import org.springframework.web.reactive.function.client.WebClientResponseException;

/**
 * One of Spring's clients behind a common interface.
 *
 * @param ofStatus its exception for an error status
 * @param ofTransport its exception for a request without a response
 */
@SuppressWarnings("removal")
record Client(String name, Class<?> ofStatus, Class<?> ofTransport, Sender sender) {
    interface Sender {
        String send(HttpMethod method, URI url, Object body, Map<String, Object> attributes);
    }

    /** Returns the clients that stream their requests, and one that has an interceptor. */
    static List<Client> all(ApplicationContext context) {
        RestClient.Builder intercepted = context.getBean(RestClient.Builder.class)
                .requestInterceptor((request, body, next) -> next.execute(request, body));
        return List.of(
                of("rest", context.getBean(RestClient.Builder.class).build()),
                of("template", template(context)),
                of("web", context.getBean(WebClient.Builder.class).build()),
                of("intercepted", intercepted.build()));
    }

    /** Builds a template without naming the builder's class, which differs between Spring Boot 3 and 4. */
    static RestTemplate template(ApplicationContext context) {
        return ReflectionTestUtils.invokeMethod(context.getBean("restTemplateBuilder"), "build");
    }

    static Client of(String name, RestClient client) {
        return blocking(name, (method, url, body, attributes) -> {
            RestClient.RequestBodySpec request = client.method(method).uri(url).attributes(a -> a.putAll(attributes));
            return (body == null ? request : request.body(body)).retrieve().body(String.class);
        });
    }

    static Client of(String name, RestTemplate client) {
        return blocking(
                name,
                (method, url, body, attributes) -> client.execute(
                        url,
                        method,
                        request -> {
                            request.getAttributes().putAll(attributes);
                            client.httpEntityCallback(body == null ? HttpEntity.EMPTY : body)
                                    .doWithRequest(request);
                        },
                        response -> client.<String>responseEntityExtractor(String.class)
                                .extractData(response)
                                .getBody()));
    }

    static Client of(String name, WebClient client) {
        return new Client(
                name,
                WebClientResponseException.class,
                WebClientRequestException.class,
                (method, url, body, attributes) -> {
                    WebClient.RequestBodySpec request =
                            client.method(method).uri(url).attributes(a -> a.putAll(attributes));
                    return (body == null ? request : request.bodyValue(body))
                            .retrieve()
                            .bodyToMono(String.class)
                            .block();
                });
    }

    private static Client blocking(String name, Sender sender) {
        return new Client(name, RestClientResponseException.class, ResourceAccessException.class, sender);
    }

    /** Runs a check for all clients at the same time, each on a platform thread. */
    static void together(List<Client> clients, Consumer<Client> check) {
        CompletableFuture.allOf(clients.stream()
                        .map(each -> CompletableFuture.runAsync(
                                () -> check.accept(each), task -> new Thread(task, each.name).start()))
                        .toArray(CompletableFuture<?>[]::new))
                .join();
    }

    /** Returns a path that only this client requests. */
    String path(String behaviour) {
        return "/" + behaviour + "/" + name;
    }

    String get(String url) {
        return send(HttpMethod.GET, url, null);
    }

    String send(HttpMethod method, String url, Object body) {
        return sender.send(method, URI.create(url), body, Map.of());
    }
}
