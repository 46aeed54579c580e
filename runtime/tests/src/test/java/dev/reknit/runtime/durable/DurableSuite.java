package dev.reknit.runtime.durable;

import dev.reknit.JournalMode;
import dev.reknit.testkit.crash.CrashSuite;

/** The shortest form of the crash suite of durable objects, for code with a seeded defect. */
public final class DurableSuite implements Runnable {
    private static final int SPARSE = 17;

    /** Public for the class loader that reloads this class. */
    public DurableSuite() {}

    @Override
    public void run() {
        run(JournalMode.EFFECTS);
    }

    /** The same with command logging. */
    public static final class OfCommands implements Runnable {
        @Override
        public void run() {
            DurableSuite.run(JournalMode.CALLS);
        }
    }

    /** Only the sparse pass of both modes. */
    public static final class Sparse implements Runnable {
        @Override
        public void run() {
            sweep(JournalMode.EFFECTS, SPARSE);
            sweep(JournalMode.CALLS, SPARSE);
        }
    }

    private static void run(JournalMode mode) {
        // A sparse pass first: it reaches the late operations, where most defects show, much sooner.
        sweep(mode, SPARSE);
        sweep(mode, 1);
    }

    private static void sweep(JournalMode mode, int oneOperationIn) {
        CrashSuite.Report unused = CrashSuite.of(() -> new DurableScenario(mode))
                .seeds(0, 2)
                .secondCrashes(1_000)
                .skipRepeatedStates()
                .operations(oneOperationIn)
                .run();
    }
}
