package dev.reknit.jdbc.woven;

import dev.reknit.Key;
import dev.reknit.Locked;
import java.util.function.BiFunction;
import java.util.function.Supplier;

/** Runs a task with the lock of one order. */
public final class OrderLock implements BiFunction<String, Supplier<Long>, Long> {
    @Override
    @Locked("order")
    public Long apply(@Key String order, Supplier<Long> task) {
        return task.get();
    }
}
