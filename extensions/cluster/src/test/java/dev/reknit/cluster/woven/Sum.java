package dev.reknit.cluster.woven;

import dev.reknit.Checkpointed;
import dev.reknit.Journaled;

/** A durable class with a plain getter, and without {@link dev.reknit.Replicated}. */
@Checkpointed
public abstract class Sum {
    private long sum;

    /** Adds an amount, and returns the sum. */
    @Journaled
    public long plus(int amount) {
        sum += amount;
        return sum();
    }

    /** A getter. */
    public long sum() {
        return sum;
    }
}
