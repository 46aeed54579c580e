package com.acme.quarkus;

import io.smallrye.mutiny.Uni;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpClient;
import io.vertx.core.http.HttpClientResponse;
import io.vertx.core.http.HttpResponseExpectation;
import io.vertx.core.http.RequestOptions;
import jakarta.inject.Singleton;
import org.eclipse.microprofile.config.inject.ConfigProperty;

/** The remote service. */
@Singleton
public class PriceClient {
    private final HttpClient http;
    private final String url;

    PriceClient(Vertx vertx, @ConfigProperty(name = "prices.url") String url) {
        this.http = vertx.createHttpClient();
        this.url = url;
    }

    Uni<String> price(String customer) {
        RequestOptions options = new RequestOptions().setAbsoluteURI(url + "/price?customer=" + customer);
        return Uni.createFrom()
                .emitter(result -> http.request(options)
                        .compose(request -> request.send()
                                .expecting(HttpResponseExpectation.SC_OK)
                                .compose(HttpClientResponse::body))
                        .map(Buffer::toString)
                        .onComplete(result::complete, result::fail));
    }
}
