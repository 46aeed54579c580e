package dev.reknit.cluster.woven;

import dev.reknit.Checkpointed;
import dev.reknit.FormerNames;
import dev.reknit.Journaled;
import dev.reknit.Key;
import dev.reknit.Replicated;
import java.util.function.IntUnaryOperator;

/** {@link OldTally} after an update that does not keep its name in the store. */
@Replicated
@Checkpointed
@FormerNames("tally")
public class RenamedTally implements IntUnaryOperator {
    @Key
    private final String name;

    private int sum;

    public RenamedTally(String name) {
        this.name = name;
    }

    @Override
    @Journaled
    public int applyAsInt(int amount) {
        return sum += amount;
    }

    public int sum() {
        return sum;
    }
}
