package com.acme.shop;

import dev.reknit.Retry;
import java.util.concurrent.CompletableFuture;
import org.springframework.scheduling.annotation.Async;
import org.springframework.stereotype.Service;

/** Writes receipts on Spring's asynchronous threads. */
@Service
class Receipts {
    private final Orders orders;
    private final Trouble trouble;

    Receipts(Orders orders, Trouble trouble) {
        this.orders = orders;
        this.trouble = trouble;
    }

    /** The result names the thread that has written the receipt. */
    @Async
    @Retry(maxRetries = 2, jitter = 0)
    public CompletableFuture<String> write(String sku) {
        trouble.pass("write");
        String thread = Thread.currentThread().getName();
        return CompletableFuture.completedFuture(orders.count(sku) + " " + sku + " by " + thread);
    }
}
