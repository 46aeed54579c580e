package dev.reknit.cluster.woven;

import dev.reknit.Atomic;
import dev.reknit.LeaderOnly;
import dev.reknit.Locked;
import dev.reknit.cluster.Stock;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.ToIntFunction;

/** Runs a task under a lock, on the leader only, or atomically. */
public class Jobs implements Executor, Consumer<Runnable>, ToIntFunction<Stock> {
    /** Takes a key, like the other classes. */
    public Jobs(String unused) {}

    @Override
    @Locked(value = "jobs", maxWait = 0)
    public void execute(Runnable job) {
        job.run();
    }

    @Override
    @LeaderOnly("jobs")
    public void accept(Runnable job) {
        job.run();
    }

    @Override
    @Atomic
    public int applyAsInt(Stock stock) {
        return stock.put("bolt", 1);
    }
}
