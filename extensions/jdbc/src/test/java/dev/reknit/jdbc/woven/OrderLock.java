package dev.reknit.jdbc.woven;

import dev.reknit.BreakerScope;
import dev.reknit.Key;
import dev.reknit.Locked;
import java.util.function.BiFunction;
import java.util.function.Supplier;

/** Runs a task with the lock of one order. */
public final class OrderLock implements BiFunction<String, Supplier<Long>, Long> {
    @Override
    @Locked(value = "order", scope = BreakerScope.KEY)
    public Long apply(@Key String order, Supplier<Long> task) {
        return task.get();
    }
}
