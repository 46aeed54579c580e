package dev.reknit.runtime.durable.commit;

import dev.reknit.StateRecoveryException;
import dev.reknit.testkit.crash.CrashSuite;
import java.io.IOException;
import java.io.UncheckedIOException;

/** The shortest forms of the crash suites of transactions, for code with a seeded defect. */
public final class AtomicSuite {
    private AtomicSuite() {}

    /** Transactions in one store. */
    public static final class OfOneStore implements Runnable {
        /** Public for the class loader that reloads this class. */
        public OfOneStore() {}

        @Override
        public void run() {
            AtomicSuite.run(false);
        }
    }

    /** Transactions across two stores. */
    public static final class OfSeveral implements Runnable {
        /** Public for the class loader that reloads this class. */
        public OfSeveral() {}

        @Override
        public void run() {
            AtomicSuite.run(true);
        }
    }

    /** Transactions whose records are only partly written. */
    public static final class OfRecovery implements Runnable {
        /** Public for the class loader that reloads this class. */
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

    /** Random transactions on several threads. */
    public static final class OfRandomUnits implements Runnable {
        private static final int RUNS = 200;

        /** Public for the class loader that reloads this class. */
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
