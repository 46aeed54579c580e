package dev.reknit.benchmarks.site;

import java.util.concurrent.CompletionStage;

/** A site whose method returns a stage. */
public abstract class StageSite extends Site {
    /** Creates a site. */
    protected StageSite(Work work) {
        super(work);
    }

    /** The method that is measured. */
    public abstract CompletionStage<String> later(String key);

    /**
     * Waits for the stage. The wait is part of the measurement, so that a contender may complete the stage
     * asynchronously.
     */
    @Override
    public final String get(String key) {
        return later(key).toCompletableFuture().join();
    }
}
