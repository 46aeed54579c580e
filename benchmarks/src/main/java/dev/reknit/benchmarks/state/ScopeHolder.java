package dev.reknit.benchmarks.state;

import dev.reknit.Checkpointed;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.locks.LockSupport;

/** Opens scopes that are unrelated to the measured threads and objects. */
final class ScopeHolder {
    private int count;

    /** Stays in a scope until its thread is interrupted. */
    @Checkpointed
    void hold(CountDownLatch opened) {
        opened.countDown();
        while (!Thread.currentThread().isInterrupted()) {
            LockSupport.park();
        }
    }

    /** Opens a scope, and closes it at once. */
    @Checkpointed
    void count() {
        count++;
    }

    @Override
    public String toString() {
        return String.valueOf(count);
    }
}
