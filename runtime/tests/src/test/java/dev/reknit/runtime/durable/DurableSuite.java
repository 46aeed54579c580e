package dev.reknit.runtime.durable;

import dev.reknit.JournalMode;
import dev.reknit.testkit.crash.CrashSuite;

/** The shortest form of the crash suite of durable objects, for code with a seeded defect. */
public final class DurableSuite implements Runnable {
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

    private static void run(JournalMode mode) {
        CrashSuite suite =
                CrashSuite.of(() -> new DurableScenario(mode)).seeds(0, 2).secondCrashes(1_000);
        // A sparse pass first: it reaches the late operations, where most defects show, much sooner.
        CrashSuite.Report unused = suite.operations(17).run();
        unused = suite.operations(1).run();
    }
}
