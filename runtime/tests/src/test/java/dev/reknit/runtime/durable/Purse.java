package dev.reknit.runtime.durable;

import dev.reknit.Checkpointed;
import dev.reknit.Journaled;
import dev.reknit.Key;

/** A durable count of coins, in a separate store. */
@Checkpointed(name = "purse", store = "purses", keep = 2)
public final class Purse {
    @Key
    private final String name;

    private long coins;

    public Purse(String name) {
        this.name = name;
    }

    @Journaled
    public void add(long more) {
        coins += more;
        if (coins < 0) {
            throw new IllegalArgumentException("only " + (coins - more) + " coins");
        }
    }

    public long coins() {
        return coins;
    }

    @Override
    public String toString() {
        return name + " " + coins;
    }
}
