package dev.reknit.scenarios.durable;

import dev.reknit.Checkpointed;
import dev.reknit.Journaled;
import dev.reknit.Key;

/** A durable class with subclasses. */
@Checkpointed
public class Account {
    @Key
    protected final long number;

    private long cents;

    public Account(long number) {
        this.number = number;
    }

    @Journaled
    public long deposit(long more) {
        cents += more;
        return cents;
    }

    /** Sets the balance to zero. The overriding method in a subclass calls this method. */
    @Journaled
    public void close(String reason) {
        cents = 0;
    }

    @Journaled
    private void correct(long to) {
        cents = to;
    }

    /** Calls a private journaled method. */
    public void reset() {
        correct(7);
    }

    public long cents() {
        return cents;
    }

    /** Returns the whole state as a string. */
    public String state() {
        return getClass().getSimpleName() + number + ":" + cents;
    }
}
