package dev.reknit.jdbc.woven;

import dev.reknit.Atomic;
import dev.reknit.Key;
import dev.reknit.Retry;
import dev.reknit.Step;
import dev.reknit.Workflow;
import java.util.function.BiConsumer;
import org.springframework.dao.DataAccessException;

/** Workflows of three steps. */
public class OrderFlow implements dev.reknit.jdbc.Orders {
    private volatile BiConsumer<String, Integer> body = (key, step) -> {};

    @Override
    public void onStep(BiConsumer<String, Integer> body) {
        this.body = body;
    }

    @Override
    @Workflow(name = "place")
    public long place(@Key String key, long amount) {
        OrderFlow own = new OrderFlow(); // An atomic step locks its receiver.
        own.onStep(body);
        for (int step = 1; step <= 3; step++) {
            own.book(key, step);
        }
        return amount;
    }

    @Override
    @Workflow(name = "announce")
    public void announce(@Key String key) {
        for (int step = 1; step <= 3; step++) {
            send(key, step);
        }
    }

    @Step
    @Atomic
    @Retry(retryOn = DataAccessException.class, maxRetries = 100, delay = 200, jitter = 0)
    void book(String key, int step) {
        body.accept(key, step);
    }

    @Step
    void send(String key, int step) {
        body.accept(key, step);
    }
}
