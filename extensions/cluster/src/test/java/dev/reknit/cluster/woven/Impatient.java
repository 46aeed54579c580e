package dev.reknit.cluster.woven;

import dev.reknit.Retry;
import dev.reknit.Timeout;
import java.util.concurrent.Executor;

/** A service that calls replicated objects. Each of its attempts would be a new call. */
public class Impatient implements Executor {
    public Impatient(String unused) {}

    @Override
    @Retry(maxRetries = 1, delay = 1, jitter = 0)
    @Timeout(50)
    public void execute(Runnable calls) {
        calls.run();
    }
}
