package dev.reknit.runtime.durable.commit;

import dev.reknit.StateRecoveryException;
import dev.reknit.testkit.crash.CrashSuite;
import java.io.IOException;
import java.io.UncheckedIOException;

/** The crash suites of atomic units in their shortest form, to be run on code with a defect. */
public final class AtomicSuite {
    private AtomicSuite() {}

    /** Units in one store. */
    public static final class OfOneStore implements Runnable {
        /** For whoever loads it anew. */
        public OfOneStore() {}

        @Override
        public void run() {
            AtomicSuite.run(false);
        }
    }

    /** Units in two. */
    public static final class OfSeveral implements Runnable {
        /** For whoever loads it anew. */
        public OfSeveral() {}

        @Override
        public void run() {
            AtomicSuite.run(true);
        }
    }

    /** Units whose records are there in part. */
    public static final class OfRecovery implements Runnable {
        /** For whoever loads it anew. */
        public OfRecovery() {}

        @Override
        public void run() {
            new AtomicRecoveryTest().checkpointsOfAUnitThatNothingDecides_countForNothing();
            try {
                new AtomicRecoveryTest().storeThatWasNotTold_learnsItHoweverLateItAsks();
            } catch (IOException impossible) {
                throw new UncheckedIOException(impossible);
            }
        }
    }

    /** Random units on several threads. */
    public static final class OfRandomUnits implements Runnable {
        private static final int RUNS = 200;

        /** For whoever loads it anew. */
        public OfRandomUnits() {}

        @Override
        public void run() {
            try {
                AtomicRandomTest.run(RUNS);
            } catch (Exception failed) {
                if (failed.getCause() instanceof AssertionError wrong) {
                    throw wrong;
                }
                if (failed.getCause() instanceof StateRecoveryException lost) {
                    throw new AssertionError("an object was not recovered", lost);
                }
                throw new IllegalStateException(failed);
            }
        }
    }

    private static void run(boolean severalStores) {
        CrashSuite.Report unused = CrashSuite.of(() -> new AtomicScenario(severalStores))
                .seeds(0, 1)
                .secondCrashes(1 << 20)
                .run();
    }
}
