package dev.reknit.jdbc.woven;

import dev.reknit.Atomic;
import dev.reknit.Checkpointed;
import dev.reknit.Journaled;
import dev.reknit.jdbc.Teller;

/** One durable object, which each call locks before its body runs. */
@Checkpointed
public class DurableTeller implements Teller {
    private long calls;

    @Override
    @Atomic(lockTimeout = 20)
    public void atomically(Runnable body) {
        calls++;
        body.run();
    }

    @Override
    @Journaled
    public void journaled(Runnable body) {
        calls++;
        body.run();
    }

    @Override
    public long calls() {
        return calls;
    }
}
