package com.acme.released;

import dev.reknit.Checkpointed;
import dev.reknit.Journaled;
import dev.reknit.Key;

/** One durable object for each owner. */
@Checkpointed(name = "account")
final class Account {
    @Key
    private final String owner;

    private long balance;

    Account(String owner) {
        this.owner = owner;
    }

    @Journaled
    long deposit(long amount) {
        balance += amount;
        return balance;
    }

    @Override
    public String toString() {
        return owner + " " + balance;
    }
}
