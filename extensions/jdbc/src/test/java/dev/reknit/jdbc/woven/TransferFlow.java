package dev.reknit.jdbc.woven;

import dev.reknit.Atomic;
import dev.reknit.Fallback;
import dev.reknit.Key;
import dev.reknit.Step;
import dev.reknit.Workflow;
import dev.reknit.jdbc.Transfers;
import java.util.function.BiConsumer;

/** Implements {@link Transfers}. */
public class TransferFlow implements Transfers {
    private volatile BiConsumer<String, String> body = (step, key) -> {};

    @Override
    public void onStep(BiConsumer<String, String> body) {
        this.body = body;
    }

    @Override
    @Workflow(name = "transfer", failOn = RuntimeException.class)
    public void transfer(@Key String key, Booking booking) {
        TransferFlow own = new TransferFlow(); // An atomic step locks its receiver.
        own.onStep(body);
        charge(key);
        switch (booking) {
            case ATOMIC -> own.book(key);
            case ATOMIC_WITH_FALLBACK -> own.bookOrDefer(key);
            case NOT_ATOMIC -> own.bookPlainly(key);
        }
    }

    @Step(undo = "refund")
    void charge(String key) {
        body.accept("charge", key);
    }

    void refund(String key, boolean returned) {
        body.accept("refund", key);
    }

    @Step
    @Atomic
    void book(String key) {
        body.accept("book", key);
    }

    @Step
    @Atomic
    @Fallback(fallbackMethod = "defer")
    void bookOrDefer(String key) {
        body.accept("book", key);
    }

    void defer(String key) {
        body.accept("defer", key);
    }

    @Step
    void bookPlainly(String key) {
        body.accept("book", key);
    }
}
