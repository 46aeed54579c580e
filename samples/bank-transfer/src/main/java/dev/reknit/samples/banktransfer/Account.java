package dev.reknit.samples.banktransfer;

import dev.reknit.Checkpointed;
import dev.reknit.Journaled;
import dev.reknit.Key;

/** A durable account with a balance and a count of its transfers. */
@Checkpointed(name = "account", every = 5_000, keep = 2)
class Account {
    @Key
    private final int number;

    private long cents;
    private long transfers;

    Account(int number) {
        this.number = number;
    }

    @Journaled
    void deposit(long more) {
        cents += more;
        transfers++;
    }

    /**
     * Withdraws an amount.
     *
     * @throws InsufficientFundsException if the balance is too low
     */
    @Journaled
    void withdraw(long less) {
        if (less > cents) {
            throw new InsufficientFundsException("account " + number + " has only " + cents + " cents");
        }
        cents -= less;
        transfers++;
    }

    int number() {
        return number;
    }

    long cents() {
        return cents;
    }

    long transfers() {
        return transfers;
    }
}
