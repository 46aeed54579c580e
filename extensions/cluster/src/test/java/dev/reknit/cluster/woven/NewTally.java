package dev.reknit.cluster.woven;

import dev.reknit.Checkpointed;
import dev.reknit.FormerNames;
import dev.reknit.Journaled;
import dev.reknit.Key;
import dev.reknit.Replicated;
import java.util.function.IntUnaryOperator;

/** {@link OldTally} after the update. */
@Replicated
@Checkpointed(name = "tally")
@FormerNames("dev.reknit.cluster.woven.OldTally")
public class NewTally implements IntUnaryOperator {
    @Key
    private final String name;

    @FormerNames("sum")
    private int total;

    /** Creates the object with the given key. */
    public NewTally(String name) {
        this.name = name;
    }

    @Override
    @Journaled(version = 2)
    public int applyAsInt(int amount) {
        return total += 10 * amount;
    }

    @Journaled(name = "applyAsInt")
    private int asBefore(int amount) {
        return total += amount;
    }
}
