package dev.reknit.workflow;

import dev.reknit.Atomic;
import dev.reknit.Checkpointed;
import dev.reknit.Key;
import dev.reknit.Step;

/** A durable balance for each key. */
@Checkpointed
class Account {
    @Key
    private final String key;

    private long cents;

    Account(String key) {
        this.key = key;
    }

    @Step(undo = "withdraw")
    @Atomic
    void deposit(long amount) {
        cents += amount;
    }

    @Atomic
    void withdraw(long amount) {
        cents -= amount;
    }

    boolean isEmpty() {
        return cents == 0;
    }

    @Checkpointed
    long cents() {
        return cents;
    }
}
