package com.acme.resilient;

import dev.reknit.Fallback;
import dev.reknit.Idempotent;
import dev.reknit.Retry;
import dev.reknit.preset.Resilient;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import reactor.core.publisher.Mono;

/** {@link Resilient} in each place, and with each kind of result. */
public class ResilientCalls {
    @Retention(RetentionPolicy.RUNTIME)
    @Resilient
    @interface Remote {
        long timeout();
    }

    /** Holds an application's own annotation of the same name. */
    interface Own {
        @Retention(RetentionPolicy.RUNTIME)
        @Retry(maxRetries = 0)
        @interface Resilient {}
    }

    /** Has the annotation for its subclasses. */
    @Resilient(timeout = 600_000)
    @Idempotent
    public static class Base {}

    /** Inherits the annotation. */
    public static class Derived extends Base {
        public String call(Supplier<String> body) {
            return body.get();
        }
    }

    @Resilient(timeout = 600_000)
    @Idempotent
    public String blocking(Supplier<String> body) {
        return body.get();
    }

    @Resilient(timeout = 600_000)
    @Idempotent
    public CompletableFuture<String> stage(Supplier<String> body) {
        return CompletableFuture.supplyAsync(body, Runnable::run);
    }

    @Resilient(timeout = 600_000)
    @Idempotent
    public Mono<String> publisher(Supplier<String> body) {
        return Mono.fromSupplier(body);
    }

    @Remote(timeout = 600_000)
    @Idempotent
    public String composed(Supplier<String> body) {
        return body.get();
    }

    @Own.Resilient
    public String namesake(Supplier<String> body) {
        return body.get();
    }

    @Resilient(timeout = 600_000)
    @Own.Resilient
    @Idempotent
    public String replaced(Supplier<String> body) {
        return body.get();
    }

    @Resilient(timeout = 600_000)
    @Idempotent(false)
    @Fallback(fallbackMethod = "fallback")
    public String once(Supplier<String> body) {
        return body.get();
    }

    String fallback(Supplier<String> body) {
        return "fallback";
    }
}
