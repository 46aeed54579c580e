package dev.reknit.scenarios.durable;

import dev.reknit.Checkpointed;
import dev.reknit.Ephemeral;
import dev.reknit.Journaled;
import dev.reknit.Redundant;
import dev.reknit.Standby;
import dev.reknit.runtime.durable.Replicas;
import java.util.function.IntPredicate;

/** A durable object with two warm standbys. */
@Checkpointed
@Redundant(standby = Standby.WARM)
public final class Meter {
    @Ephemeral
    private final int replica = Replicas.number();

    @Ephemeral
    private final IntPredicate broken;

    private long total;

    /** Creates a meter whose replicas fail when the predicate accepts their number. */
    public Meter(IntPredicate broken) {
        this.broken = broken;
    }

    /** Adds an amount, and returns the total. */
    @Journaled
    public long add(long amount) {
        total += amount;
        if (broken.test(replica)) {
            throw new IllegalStateException("replica " + replica + " is broken");
        }
        return total;
    }
}
