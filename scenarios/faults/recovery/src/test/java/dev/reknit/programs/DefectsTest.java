package dev.reknit.programs;

import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.reknit.launcher.SlowExcept;
import dev.reknit.programs.Mutant.Defect;
import dev.reknit.programs.ShippingTrial.Size;
import dev.reknit.runtime.state.VerificationMode.Level;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.util.List;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.FieldSource;

/** Random programs detect each past cause of data loss when it is seeded back in. */
@Timeout(value = 20, unit = TimeUnit.MINUTES)
class DefectsTest {
    private static final int PROGRAMS = 150;

    static final List<Defect> OF_EFFECTS = List.of(
            new Defect("a commit ignores the undo log", "RedoJournal", "commit", "collect"),
            new Defect("the rollback of a commit is not logged", "Compensations", "prepare", "add"),
            new Defect("mappers are not seen", "TouchLog", "passing", "touch"),
            new Defect("indexes are not seen", "TouchLog", "writing", "touch"),
            new Defect("kept parts are not seen", "TouchLog", "calling", "touch|touchKept"),
            new Defect("other threads are not seen", "TouchLog", "joining", "joining"),
            new Defect("a call is acknowledged before the fsync", "RedoCall", "", "awaitCall"));

    static final List<Defect> OF_OWNERSHIP = List.of(
            new Defect("a moved part keeps its owner", "ObjectTable", "claim", "takeOver|share"),
            new Defect("a former owner is not notified", "CallChanges", "isOurs", "notifyOthers"),
            new Defect("a part that has come back is ignored", "CallChanges", "isOurs", "addShared"),
            new Defect("dates in a moved part are not shared", "GraphEncoding", "", "shareUnmarkedIn"),
            new Defect("a copy counts as its original", "ChangeTracker", "bound", "identityHashCode"),
            new Defect("a copier overwrites the mark", "ScopeTouches", "", "restoreIdentity"),
            new Defect("a rollback skips fields", "FieldsUndo", "undo", "reknit.undo"));

    static final List<Defect> OF_CALLS = List.of(
            new Defect("the undo log is taken for the list of all changes", "ChangeTracker", "written", "notified"),
            new Defect("changes outside of calls are not logged before the next call", "CommandCall", "", "beforeCall"),
            new Defect("parts that are handed out are not compared", "WatchList", "addRead", "addHandedOut"),
            new Defect("elements as arguments are copies", "Identities", "has", "numberOf"),
            new Defect(
                    "copied parts as arguments are not taken back", "Identities|TouchLog", "", "copyReadElement|touch"),
            new Defect("a returned call that throws is struck out", "Replay", "call", "isGivenUp", 1),
            new Defect("durable objects within another are copied", "SaveableSerializer", "", "listenerOf"),
            new Defect(
                    "what was written to the log between two calls is not read", "LoggedCheckpoints", "read", "take"),
            new Defect("a call is acknowledged before it is safe", "ObjectLog", "await", "awaitDurable"));

    @ParameterizedTest
    @FieldSource("OF_EFFECTS")
    void defectOfEffectLogging_isDetected(Defect defect) {
        assertFound(defect, OfficePrograms.class);
    }

    @ParameterizedTest
    @FieldSource("OF_OWNERSHIP")
    @SlowExcept(1)
    void defectOfOwnership_isDetectedByVerification(Defect defect) {
        assertThatThrownBy(() -> new Mutant(defect).run(SequentialShippingPrograms.class))
                .isInstanceOf(AssertionError.class)
                .hasMessageContaining("Verification of");
    }

    @Test
    void falseWarningOfALostChange_isDetected() {
        Defect defect = new Defect("parts that have left count as lost", "ClosedParts", "mark", "endFinalState");
        assertThatThrownBy(() -> new Mutant(defect).run(ShippingPrograms.class))
                .isInstanceOf(AssertionError.class)
                .hasMessageContaining("CHANGE_AFTER_COLLECTION");
    }

    @ParameterizedTest
    @FieldSource("OF_CALLS")
    @SlowExcept(1)
    void defectOfCommandLogging_isDetected(Defect defect) {
        assertFound(defect, Suite.class);
    }

    private static void assertFound(Defect defect, Class<? extends Runnable> programs) {
        assertThatThrownBy(() -> new Mutant(defect).run(programs))
                .isInstanceOf(AssertionError.class)
                .hasMessageNotContaining("there is nothing to change");
    }

    @Test
    void withoutADefect_allProgramsPass() {
        assertThatCode(() -> new Mutant(new Defect("none", "None", "", "")).run(Beginning.class))
                .doesNotThrowAnyException();
    }

    /** The workload for a defect: short programs first, then random ones. */
    static final class Suite implements Runnable {
        @Override
        public void run() {
            run(PROGRAMS);
        }

        private static void run(Method found) {
            try {
                Object unused = found.invoke(new FoundProgramsReplayedTest());
            } catch (InvocationTargetException wrong) {
                throw new AssertionError(
                        found.getName() + ": " + wrong.getCause().getMessage(), wrong.getCause());
            } catch (IllegalAccessException impossible) {
                throw new AssertionError(impossible);
            }
        }

        static void run(int count) {
            for (Method each : FoundProgramsTest.class.getDeclaredMethods()) {
                if (each.isAnnotationPresent(Test.class)) {
                    run(each);
                }
            }
            Program program = Version.OF_THIS_BUILD.plain().everyday();
            for (long seed = 1; seed <= count; seed++) {
                try {
                    Trial.run(Version.LOGGING_CALLS, Version.LOGGING_CALLS.supported(Plan.of(seed, program)));
                } catch (Throwable found) {
                    throw new AssertionError("seed " + seed + ": " + found.getMessage(), found);
                }
            }
        }
    }

    /**
     * Random programs on the last object of the sample program, which has every case that effect logging must detect.
     */
    static final class OfficePrograms implements Runnable {
        @Override
        public void run() {
            run(PROGRAMS);
        }

        static void run(int count) {
            Program program = Version.OF_THIS_BUILD.plain().everyday();
            for (long seed = 1; seed <= count; seed++) {
                Plan plan = Plan.of(new Random(seed), program, List.of(program.objects() - 1));
                assertThatCode(() -> Trial.run(Version.OF_THIS_BUILD, plan))
                        .as("seed %d", seed)
                        .doesNotThrowAnyException();
            }
        }
    }

    /** Random programs that move and copy parcels. */
    static final class ShippingPrograms implements Runnable {
        @Override
        public void run() {
            run(PROGRAMS, ShippingTest.SMALL);
        }

        static void run(int count, Size size) {
            for (long seed = 1; seed <= count; seed++) {
                try {
                    new ShippingTrial(seed, size).run();
                } catch (Throwable found) {
                    throw new AssertionError("seed " + seed + ": " + found.getMessage(), found);
                }
            }
        }
    }

    /**
     * Shipping programs that make one call at a time. If a part has the wrong owner, a transaction locks that owner
     * during its commit, out of order. Concurrent transactions could then deadlock before verification detects the
     * defect.
     */
    static final class SequentialShippingPrograms implements Runnable {
        static final Size SIZE = new Size(3, 0, /* threads= */ 1, 12, 4, Level.STRICT);

        @Override
        public void run() {
            ShippingPrograms.run(PROGRAMS, SIZE);
        }
    }

    /** Runs only a sample, because {@link ProgramsTest} runs all programs without a defect. */
    static final class Beginning implements Runnable {
        @Override
        public void run() {
            Suite.run(5);
            OfficePrograms.run(5);
            ShippingPrograms.run(1, ShippingTest.SMALL);
            ShippingPrograms.run(1, SequentialShippingPrograms.SIZE);
        }
    }
}
