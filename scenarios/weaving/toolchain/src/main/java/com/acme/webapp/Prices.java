package com.acme.webapp;

import dev.reknit.Bulkhead;
import dev.reknit.CircuitBreaker;
import dev.reknit.Fallback;
import dev.reknit.Hedge;
import dev.reknit.Idempotent;
import dev.reknit.Probe;
import dev.reknit.RateLimit;
import dev.reknit.Redundant;
import dev.reknit.Retry;
import dev.reknit.Timeout;
import dev.reknit.runtime.redundancy.Members;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;

/** Call policies, and a pool with probes and discovery that the application never stops. */
final class Prices {
    private final AtomicInteger attempts = new AtomicInteger();
    private final Semaphore probes = new Semaphore(0);
    final Members<Node> nodes = Members.ofHost("127.0.0.1", address -> probes::release);

    @Redundant(from = "nodes")
    @SuppressWarnings("NullAway.Init") // set by woven code
    @Idempotent
    private Node node;

    interface Node {
        @Probe(interval = 20)
        void probe();

        default String name() {
            return "pool";
        }
    }

    String useAll() throws IOException, InterruptedException {
        return String.join(" ", retried(), later().join(), hedged(), hanging(), broken(), broken(), pooled());
    }

    /** Calls the pool, and waits for further probes. */
    String pooled() throws InterruptedException {
        String name = node.name();
        probes.drainPermits();
        probes.acquire(3);
        return name;
    }

    @Retry(delay = 1, jitter = 0)
    @Timeout(3_600_000)
    @Bulkhead
    @RateLimit
    @Idempotent
    String retried() throws IOException {
        if (attempts.incrementAndGet() % 2 == 1) {
            throw new IOException("unavailable");
        }
        return "retried";
    }

    @Retry(delay = 1, jitter = 0)
    @Timeout(3_600_000)
    CompletableFuture<String> later() {
        return attempts.incrementAndGet() % 2 == 1
                ? CompletableFuture.failedFuture(new IOException("unavailable"))
                : CompletableFuture.completedFuture("later");
    }

    @Hedge(delay = 3_600_000)
    @Idempotent
    String hedged() {
        return "hedged";
    }

    @Timeout(10)
    @Fallback(fallbackMethod = "spare")
    String hanging() throws InterruptedException {
        new CountDownLatch(1).await();
        return "never";
    }

    @CircuitBreaker(requestVolumeThreshold = 1)
    @Fallback(fallbackMethod = "spare")
    String broken() throws IOException {
        throw new IOException("down");
    }

    String spare() {
        return "spare";
    }
}
