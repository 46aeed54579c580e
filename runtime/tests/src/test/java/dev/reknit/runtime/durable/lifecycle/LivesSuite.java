package dev.reknit.runtime.durable.lifecycle;

import dev.reknit.testkit.crash.CrashSuite;

/** The shortest forms of the crash suites of first checkpoints and of deletion, for code with a seeded defect. */
public final class LivesSuite implements Runnable {
    /** Public for the class loader that reloads this class. */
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
