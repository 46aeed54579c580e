package dev.reknit.samples.shop;

import dev.reknit.Fallback;
import dev.reknit.Retry;
import dev.reknit.Timeout;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.util.UriComponentsBuilder;
import reactor.core.publisher.Mono;

/** Calls the supplier asynchronously, without blocking a thread. A timeout cancels the request. */
@RestController
class Deliveries {
    private final HttpClient client = HttpClient.newHttpClient();
    private final String supplier;

    Deliveries(@Value("${shop.supplier}") String supplier) {
        this.supplier = supplier;
    }

    @GetMapping("/delivery/{article}")
    @Fallback(fallbackMethod = "someDay")
    @Retry
    @Timeout
    Mono<String> delivery(@PathVariable String article) {
        URI days =
                UriComponentsBuilder.fromUriString(supplier + "/days/{article}").build(article);
        return Mono.fromFuture(client.sendAsync(HttpRequest.newBuilder(days).build(), BodyHandlers.ofString()))
                .flatMap(response -> response.statusCode() == 200
                        ? Mono.just("in " + response.body() + " days")
                        : Mono.error(new IOException("status " + response.statusCode())));
    }

    private Mono<String> someDay(String article) {
        return Mono.just("as soon as possible");
    }
}
