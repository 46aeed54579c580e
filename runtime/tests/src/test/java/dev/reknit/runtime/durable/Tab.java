package dev.reknit.runtime.durable;

import dev.reknit.Checkpointed;
import dev.reknit.Durability;
import dev.reknit.Journaled;
import dev.reknit.Key;

/** A keyed counter that can be created in bulk. */
@Checkpointed(name = "Tab")
public final class Tab {
    @Key
    private final int number;

    private long count;

    public Tab(int number) {
        this.number = number;
    }

    public static Tab of(int number) {
        return Checkpoints.get(Tab.class, number);
    }

    @Journaled(durability = Durability.ASYNC)
    public void open() {
        count = 1;
    }

    @Journaled
    public long add() {
        return ++count;
    }

    public long count() {
        return count;
    }
}
