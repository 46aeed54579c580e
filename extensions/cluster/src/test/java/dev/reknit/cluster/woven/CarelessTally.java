package dev.reknit.cluster.woven;

import dev.reknit.Checkpointed;
import dev.reknit.FormerNames;
import dev.reknit.Journaled;
import dev.reknit.Key;
import dev.reknit.Replicated;
import java.util.function.IntUnaryOperator;

/** The successor of {@link OldTally}, whose field was renamed without {@code @FormerNames}. */
@Replicated
@Checkpointed(name = "tally")
@FormerNames("dev.reknit.cluster.woven.OldTally") // In a real application, both versions have the same name.
public class CarelessTally implements IntUnaryOperator {
    @Key
    private final String name;

    private int total;

    /** Creates the object with the given key. */
    public CarelessTally(String name) {
        this.name = name;
    }

    @Override
    @Journaled
    public int applyAsInt(int amount) {
        return total += amount;
    }
}
