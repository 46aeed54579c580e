package com.acme.shop;

import dev.reknit.Checkpointed;
import dev.reknit.Ephemeral;
import dev.reknit.Journaled;
import dev.reknit.Retry;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.springframework.scheduling.annotation.Async;
import org.springframework.stereotype.Service;

/** The points that customers collect. The points survive a restart although they are not stored in a database. */
@Service
@Checkpointed
class Points {
    private final Map<String, Integer> collected = new ConcurrentHashMap<>();

    @Ephemeral
    private final Trouble trouble;

    Points(Trouble trouble) {
        this.trouble = trouble;
    }

    /** Adds points durably, and returns the customer's total. */
    @Journaled
    @Retry(maxRetries = 2, jitter = 0)
    public int collect(String customer, int points) {
        int all = collected.merge(customer, points, Integer::sum);
        trouble.pass("collect");
        return all;
    }

    /** Adds the welcome bonus of a new customer, asynchronously. */
    @Async
    @Journaled
    public void welcome(String customer) {
        collected.merge(customer, 10, Integer::sum);
    }

    public int of(String customer) {
        return collected.getOrDefault(customer, 0);
    }
}
