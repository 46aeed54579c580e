package dev.reknit.runtime.durable.lifecycle;

import dev.reknit.testkit.crash.CrashSuite;

/** The crash suites of first checkpoints and of deletion in their shortest forms, to be run on code with a defect. */
public final class LivesSuite implements Runnable {
    /** For whoever loads it anew. */
    public LivesSuite() {}

    @Override
    public void run() {
        CrashSuite.Report unused = CrashSuite.of(FirstCheckpointTest.Counting::new)
                .seeds(0, 1)
                .secondCrashes(1_000)
                .run();
        unused = CrashSuite.of(DeletionTest.Deleting::new)
                .seeds(0, 2)
                .secondCrashes(1_000)
                .run();
    }
}
