package dev.reknit.runtime.durable;

import dev.reknit.Checkpointed;
import dev.reknit.Durability;
import dev.reknit.Journaled;
import dev.reknit.Key;

/** A keyed counter that can be created in bulk. */
@Checkpointed(name = "Tab")
final class Tab {
    @Key
    private final int number;

    private long count;

    Tab(int number) {
        this.number = number;
    }

    static Tab of(int number) {
        return Checkpoints.get(Tab.class, number);
    }

    @Journaled(durability = Durability.ASYNC)
    void open() {
        count = 1;
    }

    @Journaled
    long add() {
        return ++count;
    }

    long count() {
        return count;
    }
}
