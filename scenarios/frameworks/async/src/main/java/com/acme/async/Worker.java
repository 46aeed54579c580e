package com.acme.async;

import dev.reknit.Bulkhead;
import dev.reknit.Checkpointed;
import dev.reknit.Idempotent;
import dev.reknit.Retry;
import dev.reknit.preset.Resilient;
import java.util.concurrent.Callable;
import java.util.function.Consumer;
import java.util.function.Supplier;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** Methods that run the work of their callers. */
public class Worker {
    private int count;

    @Checkpointed
    public int checkpointed(Runnable work) {
        work.run();
        return ++count;
    }

    @Bulkhead(value = 1, maxWait = 60_000)
    public void limited(Runnable work) {
        work.run();
    }

    @Retry(delay = 10, maxRetries = -1, jitter = 0)
    public void retried(Runnable work) {
        work.run();
    }

    @Resilient
    @Idempotent
    public <T> T fetch(Callable<T> request) throws Exception {
        return request.call();
    }

    /** Takes a {@code Flux}. The build would warn of a parameter of that type. */
    @Retry(jitter = 0)
    public Mono<Void> store(Object rows, Consumer<Integer> sink) {
        return ((Flux<?>) rows).cast(Integer.class).doOnNext(sink).then();
    }

    @Retry(jitter = 0)
    public Mono<Void> store(Supplier<Flux<Integer>> rows, Mono<Integer> last, Consumer<Integer> sink) {
        return rows.get().concatWith(last).doOnNext(sink).then();
    }
}
