package dev.reknit.scenarios.durable;

import dev.reknit.Checkpointed;

/** A durable class whose constructor receives another, independently durable object. */
@Checkpointed
public class Audit {
    private final Account account;
    private long asked;

    public Audit(Account account) {
        this.account = account;
    }

    /**
     * Counts the query and returns the balance. The change is not journaled, so it becomes durable with the next
     * checkpoint.
     */
    public long ask() {
        asked++;
        return account.cents();
    }

    public long asked() {
        return asked;
    }
}
