package dev.reknit.jdbc.woven;

import dev.reknit.Checkpointed;
import dev.reknit.Journaled;

/** A durable object outside of the default store. */
@Checkpointed(store = "local")
public class LocalCounter implements Runnable {
    private int count;

    @Override
    @Journaled
    public void run() {
        count++;
    }

    @Override
    public String toString() {
        return Integer.toString(count);
    }
}
