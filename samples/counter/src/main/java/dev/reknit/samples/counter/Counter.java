package dev.reknit.samples.counter;

import dev.reknit.Checkpointed;

/** A counter with a limit. A call that would exceed the limit leaves the counter unchanged. */
public final class Counter {
    private final int limit;
    private int value;

    /** Creates a counter at zero. */
    public Counter(int limit) {
        this.limit = limit;
    }

    /**
     * Increments the counter {@code steps} times.
     *
     * @throws LimitException if the limit would be exceeded; the increments already made are rolled back
     */
    @Checkpointed
    public void add(int steps) {
        for (int i = 0; i < steps; i++) {
            if (value == limit) {
                throw new LimitException(limit);
            }
            value++;
        }
    }

    /** Returns the current count. */
    public int value() {
        return value;
    }
}
