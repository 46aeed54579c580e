package dev.reknit.runtime.durable.lifecycle;

import dev.reknit.Checkpointed;
import dev.reknit.FormerNames;
import dev.reknit.Journaled;
import dev.reknit.Key;

/** A durable class that was moved twice, under each of its names; each is known in the store by the name that it has. */
@Checkpointed
abstract class Moved {
    @Key
    final String key;

    long value;

    Moved(String key) {
        this.key = key;
    }

    @Journaled
    void add(int amount) {
        value = value * 10 + amount;
    }

    /** Changes it by a call that is not journaled. */
    void count(int more) {
        value += more;
    }

    @Checkpointed
    static final class First extends Moved {
        First(String key) {
            super(key);
        }
    }

    @Checkpointed
    @FormerNames("dev.reknit.runtime.durable.lifecycle.Moved$First")
    static final class Second extends Moved {
        Second(String key) {
            super(key);
        }
    }

    @Checkpointed(name = "third")
    @FormerNames({
        "dev.reknit.runtime.durable.lifecycle.Moved$First",
        "dev.reknit.runtime.durable.lifecycle.Moved$Second"
    })
    static final class Third extends Moved {
        Third(String key) {
            super(key);
        }
    }
}
