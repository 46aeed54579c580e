package dev.reknit.scenarios.durable;

import dev.reknit.Checkpointed;
import dev.reknit.Journaled;
import dev.reknit.Recover;

/** A durable class that is recovered only on explicit request. */
@Checkpointed(recover = Recover.MANUAL)
public final class Manual {
    private int count;

    @Journaled
    public int add(int more) {
        count += more;
        return count;
    }

    public int count() {
        return count;
    }
}
