package dev.reknit.cluster.woven;

import dev.reknit.Checkpointed;
import dev.reknit.FormerNames;
import dev.reknit.Journaled;
import dev.reknit.Key;
import dev.reknit.Replicated;
import java.util.function.IntUnaryOperator;

/** A class before an update. */
@Replicated
@Checkpointed(name = "tally")
@FormerNames("dev.reknit.cluster.woven.NewTally") // In a real application, both versions have the same name.
public class OldTally implements IntUnaryOperator {
    @Key
    private final String name;

    private int sum;

    /** Creates the object with the given key. */
    public OldTally(String name) {
        this.name = name;
    }

    @Override
    @Journaled
    public int applyAsInt(int amount) {
        return sum += amount;
    }
}
