package com.acme.quarkus;

import dev.reknit.Idempotent;
import dev.reknit.Retry;
import dev.reknit.Timeout;
import io.smallrye.mutiny.Multi;
import io.smallrye.mutiny.Uni;
import io.vertx.core.Context;
import jakarta.enterprise.context.ApplicationScoped;

/** Each attempt reads the request-scoped customer, and adds the kind of its thread to the answer. */
@ApplicationScoped
@Retry(maxRetries = 20, delay = 10, jitter = 0)
@Timeout(2_000)
@Idempotent
public class Prices {
    private final PriceClient client;
    private final Customer customer;

    Prices(PriceClient client, Customer customer) {
        this.client = client;
        this.customer = customer;
    }

    Uni<String> price() {
        return request();
    }

    Multi<String> offers() {
        return request().toMulti();
    }

    private Uni<String> request() {
        String thread = Context.isOnEventLoopThread() ? "event loop" : "other thread";
        return client.price(customer.name()).map(price -> price + ", " + thread);
    }
}
