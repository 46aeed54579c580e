package dev.reknit.cluster.woven;

import dev.reknit.Checkpointed;
import dev.reknit.FormerNames;
import dev.reknit.Journaled;
import dev.reknit.Key;
import dev.reknit.Replicated;
import java.util.function.IntUnaryOperator;

/** The successor of {@link OldTally}, which has gained a field that would differ between members. */
@Replicated
@Checkpointed(name = "tally")
@FormerNames("dev.reknit.cluster.woven.OldTally") // In a real application, both versions have the same name.
public class StampedTally implements IntUnaryOperator {
    @Key
    private final String name;

    private int sum;
    long created = System.nanoTime();

    /** Creates the object with the given key. */
    public StampedTally(String name) {
        this.name = name;
    }

    @Override
    @Journaled
    public int applyAsInt(int amount) {
        return sum += amount;
    }
}
