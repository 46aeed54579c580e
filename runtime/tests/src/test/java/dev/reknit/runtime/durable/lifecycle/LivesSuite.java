package dev.reknit.runtime.durable.lifecycle;

import dev.reknit.testkit.crash.CrashSuite;

/** The shortest forms of the crash suites of first checkpoints and of deletion, for code with a seeded defect. */
public final class LivesSuite implements Runnable {
    /** Public for the class loader that reloads this class. */
    public LivesSuite() {}

    @Override
    public void run() {
        sweep(1);
    }

    /** A sample of the same crashes. */
    public static final class Sparse implements Runnable {
        @Override
        public void run() {
            sweep(17);
        }
    }

    private static void sweep(int oneOperationIn) {
        CrashSuite.Report unused = CrashSuite.of(FirstCheckpointTest.Counting::new)
                .seeds(0, 1)
                .secondCrashes(1_000)
                .skipRepeatedStates()
                .operations(oneOperationIn)
                .run();
        unused = CrashSuite.of(DeletionTest.Deleting::new)
                .seeds(0, 2)
                .secondCrashes(1_000)
                .skipRepeatedStates()
                .operations(oneOperationIn)
                .run();
    }
}
