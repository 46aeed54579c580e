package dev.reknit.workflow;

import dev.reknit.Atomic;
import dev.reknit.Checkpointed;
import dev.reknit.Journaled;
import dev.reknit.Key;
import dev.reknit.Retry;
import dev.reknit.Step;
import dev.reknit.Workflow;
import java.util.function.Supplier;

/** A durable object that also has a workflow. */
@Checkpointed
class Ledger {
    private long cents;

    @Workflow(failOn = {})
    long depositTwice(@Key String key, long amount) {
        deposit(amount);
        return deposit(amount);
    }

    @Step(undo = "withdraw")
    @Journaled
    long deposit(long amount) {
        return cents += amount;
    }

    @Atomic
    void withdraw(long amount) {
        cents -= amount;
    }

    @Journaled
    void clear() {
        cents = 0;
    }

    @Step(undo = "withdrawAfter")
    @Atomic
    @Retry(maxRetries = 1, jitter = 0)
    void depositAnd(long amount, Runnable more) {
        cents += amount;
        more.run();
    }

    @Atomic
    void withdrawAfter(long amount, Runnable more) {
        cents -= amount;
    }

    @Step
    @Atomic
    Object depositFor(Supplier<Object> result) {
        cents++;
        return result.get();
    }

    @Checkpointed
    long cents() {
        return cents;
    }
}
