package dev.reknit.runtime.durable.lifecycle;

import dev.reknit.Checkpointed;
import dev.reknit.FormerNames;
import dev.reknit.Journaled;
import dev.reknit.Key;

/** The three versions of a durable class that was moved twice. Each is stored under its own name. */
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

    /** Changes the state in an unjournaled call. */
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
