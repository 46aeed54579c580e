package dev.reknit.scenarios.policies;

import dev.reknit.Checkpointed;
import dev.reknit.OwnsState;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;

/** Changes its state on another thread, so that only the declaration makes the change its own. */
@OwnsState
public class Owning {
    private final AtomicLong total = new AtomicLong();

    /** Adds an amount, and fails if the total is negative. */
    @Checkpointed
    public void count(long amount) {
        // The list hides the write from the build, as a library's method does that forks and waits.
        List<AtomicLong> unseen = List.of(total);
        if (CompletableFuture.supplyAsync(() -> unseen.getFirst().addAndGet(amount))
                        .join()
                < 0) {
            throw new IllegalStateException("negative");
        }
    }

    /** Returns the sum of the amounts. */
    public long total() {
        return total.get();
    }
}
