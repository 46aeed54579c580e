package dev.reknit.runtime.store;

import com.sun.management.HotSpotDiagnosticMXBean;
import dev.reknit.runtime.Environment;
import dev.reknit.runtime.internal.SetupException;
import dev.reknit.runtime.lock.LeaseRegistry;
import java.lang.management.ManagementFactory;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a JVM that trains an AOT cache away from the application's stores. A run in a build must not touch them, and
 * one that serves real requests must not lose its data, so the user declares which it is.
 */
final class TrainingRun {

    private static final String PROPERTY = "reknit/trainingRun";

    private TrainingRun() {}

    /**
     * Returns the temporary stores of a training run; null if this JVM uses the configured stores.
     *
     * @throws SetupException if this is a training run without a declaration
     */
    static @Nullable StoreRedirection redirection(Environment system) {
        String declared = System.getProperty(PROPERTY, "");
        if (declared.equals("real") || !isRecording()) {
            return null;
        }
        if (!declared.equals("temporary")) {
            throw new SetupException(
                    "This JVM trains an AOT cache, and would open the application's store. Add -D" + PROPERTY
                            + "=temporary for empty stores that are discarded, or -D" + PROPERTY
                            + "=real if the data of this run must be kept",
                    /* cause= */ null);
        }
        LeaseRegistry.of(system).isolate(_ -> false);
        return TestRuns.temporaryStores(_ -> false);
    }

    private static boolean isRecording() {
        try {
            return ManagementFactory.getPlatformMXBean(HotSpotDiagnosticMXBean.class)
                    .getVMOption("AOTMode")
                    .getValue()
                    .equals("record");
        } catch (RuntimeException | LinkageError withoutThatOption) {
            return false;
        }
    }
}
