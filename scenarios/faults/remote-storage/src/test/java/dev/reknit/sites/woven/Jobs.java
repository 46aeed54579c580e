package dev.reknit.sites.woven;

import dev.reknit.LeaderOnly;
import dev.reknit.Locked;
import dev.reknit.runtime.lock.Lease;
import java.util.concurrent.CompletionStage;

public class Jobs {
    @Locked(value = "job", maxWait = 0)
    public long now() {
        return Lease.token();
    }

    @Locked("job")
    public CompletionStage<Long> until(CompletionStage<?> done) {
        long token = Lease.token();
        return done.thenApply(any -> token);
    }

    @LeaderOnly("chores")
    public void lead(Runnable chore) {
        chore.run();
    }
}
