package dev.reknit.jdbc.woven;

import dev.reknit.Atomic;
import dev.reknit.Key;
import dev.reknit.Step;
import dev.reknit.Workflow;
import java.util.function.BiConsumer;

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
        for (int step = 1; step <= 3; step++) {
            book(key, step);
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
    @Atomic(lockTimeout = 120)
    void book(String key, int step) {
        body.accept(key, step);
    }

    @Step
    void send(String key, int step) {
        body.accept(key, step);
    }
}
