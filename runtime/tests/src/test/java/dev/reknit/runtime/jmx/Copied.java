package dev.reknit.runtime.jmx;

import dev.reknit.Retry;
import java.util.concurrent.Callable;

/** A guarded class that tests define in other class loaders under another name. */
@Retry(maxRetries = 1, jitter = 0)
public class Copied implements Callable<Object> {
    /** Public for the tests that load it. */
    public Copied() {}

    @Override
    public Object call() {
        return "done";
    }
}
