package dev.reknit.cluster.woven;

import dev.reknit.Journaled;
import dev.reknit.Key;
import dev.reknit.Redundant;
import dev.reknit.Retry;
import dev.reknit.cluster.Total;

/** Is replicated by configuration alone. */
public class PlainTotal extends Sum implements Total {
    @Key
    private final String name;

    private int calls;

    /** Creates the object with the given key. */
    public PlainTotal(String name) {
        this.name = name;
    }

    @Override
    @Journaled
    public long add(int amount) {
        calls++;
        return plus(amount);
    }

    @Override
    @Journaled
    @Redundant(alternates = "addOpposite")
    public long addAnyway(int amount) {
        if (amount < 0) {
            throw new IllegalArgumentException("negative");
        }
        return add(amount);
    }

    @Journaled
    long addOpposite(int amount) {
        return add(-amount);
    }

    @Override
    public double share(long parts, double... extra) {
        return calls / parts + extra[0];
    }

    @Override
    @Retry(maxRetries = 1, delay = 1, jitter = 0)
    public int calls() {
        return calls;
    }

    @Override
    public String toString() {
        return name;
    }
}
