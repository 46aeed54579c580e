package dev.reknit.runtime.store;

import static dev.reknit.runtime.store.Mutation.SKIPPED;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.reknit.runtime.durable.commit.AtomicSuite;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import net.bytebuddy.jar.asm.Opcodes;
import org.assertj.core.util.Throwables;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.FieldSource;

/** The crash suites detect each seeded defect that leaves a partial transaction. */
@Timeout(value = 20, unit = TimeUnit.MINUTES)
@Tag("integration")
class AtomicDefectsTest {
    /** Skips a call with no argument or an object argument, and yields null. */
    private static final Mutation.Effect NULL = (code, call) -> {
        SKIPPED.write(code, call);
        code.visitInsn(Opcodes.ACONST_NULL);
    };

    private record Defect(String name, Mutation mutation) {
        @Override
        public String toString() {
            return name;
        }
    }

    private static Defect defect(String name, String type, String method, String called, Mutation.Effect effect) {
        return new Defect(name, new Mutation(type, method, Set.of(called), effect));
    }

    static final List<Defect> OF_ONE_STORE = Sampled.of(List.of(
            defect("the changes are not read", "LogIndex", "read", "committed", SKIPPED),
            defect("calls of a unit are in the log by themselves, too", "JournalGate", "open", "transaction", NULL)));

    static final List<Defect> OF_RECOVERY = List.of(
            defect("what is not decided counts", "LoggedObject", "checkpointed", "ofTransaction", SKIPPED),
            defect("decisions are cut off before all know them", "DurableStore", "pruneJournal", "carry", SKIPPED));

    static final List<Defect> OF_SEVERAL = Sampled.of(List.of(
            defect("told before the decision is safe", "AtomicUnit", "finish", "awaitDecision", SKIPPED),
            defect("decided before the others are safe", "StoreParticipant", "awaitPrepared", "awaitDurable", SKIPPED),
            defect("nobody asks who has decided", "TwoPhaseCommits", "settle", "isDecided", SKIPPED)));

    static final List<Defect> OF_RANDOM_UNITS = Sampled.of(List.of(
            defect("the changes are not read", "LogIndex", "read", "committed", SKIPPED),
            defect("decided before the others are safe", "StoreParticipant", "awaitPrepared", "awaitDurable", SKIPPED),
            defect("calls of a unit are made again, too", "JournalGate", "open", "transaction", NULL)));

    @ParameterizedTest
    @FieldSource("OF_RANDOM_UNITS")
    void defect_failsTheRandomTransactions(Defect defect) {
        assertRed(defect, AtomicSuite.OfRandomUnits.class);
    }

    @ParameterizedTest
    @FieldSource("OF_ONE_STORE")
    void defect_failsTheSingleStoreSuite(Defect defect) {
        assertRed(defect, AtomicSuite.OfOneStore.class);
    }

    @ParameterizedTest
    @FieldSource("OF_SEVERAL")
    void defect_failsTheMultiStoreSuite(Defect defect) {
        assertRed(defect, AtomicSuite.OfSeveral.class);
    }

    @ParameterizedTest
    @FieldSource("OF_RECOVERY")
    void defect_failsTheRecoveryTests(Defect defect) {
        assertRed(defect, AtomicSuite.OfRecovery.class);
    }

    /**
     * Asserts that a suite fails on a runtime with the defect, and not because the mutation or its loader is broken.
     */
    private static void assertRed(Defect defect, Class<? extends Runnable> suite) {
        Mutant mutant = new Mutant(List.of(defect.mutation()));
        assertThatThrownBy(() -> mutant.run(suite))
                .isInstanceOf(AssertionError.class)
                .hasMessageNotContaining("there is nothing to change")
                .satisfies(red -> assertThat(Throwables.getStackTrace(red))
                        .as("red by the defect, and not by its loader")
                        .doesNotContain("Cannot cast", "LinkageError"));
    }
}
