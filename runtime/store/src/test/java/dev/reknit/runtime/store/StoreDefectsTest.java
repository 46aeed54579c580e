package dev.reknit.runtime.store;

import static dev.reknit.runtime.store.Mutation.SKIPPED;
import static dev.reknit.runtime.store.Mutation.TRUE;
import static dev.reknit.runtime.store.Mutation.plus;
import static dev.reknit.runtime.store.Mutation.replacedBy;
import static dev.reknit.runtime.store.Mutation.swapped;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.reknit.testkit.crash.CrashSuite;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.FieldSource;

/** The crash suite detects each seeded journal defect that loses or invents data. */
@Timeout(600)
@Tag("integration")
class StoreDefectsTest {
    private record Defect(String name, Mutation... mutations) {
        @Override
        public String toString() {
            return name;
        }
    }

    /** Returns a defect that alters the calls of {@code called} within one method of a class. */
    private static Mutation in(String type, String method, String called, Mutation.Effect effect) {
        return new Mutation(type, method, Set.of(called), effect);
    }

    private static void assertFound(Class<? extends Runnable> suite, Mutation... mutations) {
        assertThatThrownBy(() -> new Mutant(List.of(mutations)).run(suite))
                .isInstanceOf(AssertionError.class)
                .hasMessageNotContaining("there is nothing to change");
    }

    static final List<Defect> OF_THE_LOG = Sampled.of(List.of(
            new Defect("records are not forced", in("LogWriter", "force", "force", SKIPPED)),
            new Defect("the header of a new segment is not forced", in("Segments", "begin", "force", SKIPPED)),
            new Defect("what was found is not forced", in("LogRecovery", "makeSafe", "force", SKIPPED)),
            new Defect("what was found is not written again", in("LogRecovery", "makeSafe", "rewrite", SKIPPED)),
            new Defect("a new segment's name is not synced", in("Segments", "publish", "sync", SKIPPED)),
            new Defect("names that were found are not synced", in("LogRecovery", "makeSafe", "sync", SKIPPED)),
            new Defect("pruning is not synced", in("Log", "prune", "sync", SKIPPED)),
            new Defect("the checksum of records is not checked", in("Frames", "stands", "holds", TRUE)),
            new Defect(
                    "acknowledged before it is forced", swapped("LogWriter", "writeDurably", "force", "acknowledge")),
            new Defect("a torn end is cut off too early", in("LogRecovery", "resume", "end", plus(-8))),
            new Defect("a torn end is cut off too late", in("LogRecovery", "resume", "end", plus(8)))));

    static final List<Defect> OF_SNAPSHOTS = Sampled.of(List.of(
            new Defect("a snapshot is not forced", in("SnapshotFile", "write", "force", SKIPPED)),
            new Defect("a snapshot's name is not synced", in("SnapshotFile", "write", "sync", SKIPPED)),
            new Defect("snapshots that were found are not synced", in("Snapshots", "open", "sync", SKIPPED)),
            new Defect(
                    "a snapshot is renamed before it is forced",
                    in("SnapshotFile", "write", "force", SKIPPED),
                    in("SnapshotFile", "write", "rename", replacedBy(LateForce.class)))));

    static final List<Defect> OF_STORES = Sampled.of(List.of(
            new Defect(
                    "a snapshot does not wait for the log",
                    in("FolderStore", "writeSnapshot", "awaitDurable", SKIPPED)),
            new Defect(
                    "a new key's segment follows what is not safe", in("LogRecovery", "resume", "makeSafe", SKIPPED)),
            new Defect(
                    "a deleted snapshot is back without its log",
                    in("Log", "prune", "makeDeletionsDurable", SKIPPED))));

    static final List<Defect> OF_ENCRYPTION = Sampled.of(List.of(
            new Defect("nonces are not drawn", in("FileCipher", "encrypt", "nextBytes", SKIPPED)),
            new Defect(
                    "a record is not bound to its place",
                    in("FileCipher", "encrypt", "bind", SKIPPED),
                    in("FileCipher", "decrypt", "bind", SKIPPED))));

    @ParameterizedTest
    @FieldSource("OF_THE_LOG")
    void journalDefect_failsTheSuite(Defect defect) {
        assertFound(LogSuite.class, defect.mutations());
    }

    @ParameterizedTest
    @FieldSource("OF_SNAPSHOTS")
    void snapshotDefect_failsTheSuite(Defect defect) {
        assertFound(SnapshotSuite.class, defect.mutations());
    }

    @ParameterizedTest
    @FieldSource("OF_STORES")
    @Tag("smoke")
    void storeDefect_failsTheSuite(Defect defect) {
        assertFound(StoreSuite.class, defect.mutations());
    }

    @ParameterizedTest
    @FieldSource("OF_ENCRYPTION")
    void encryptionDefect_failsItsTests(Defect defect) {
        assertFound(EncryptionSuite.class, defect.mutations());
    }

    /** The remains of a torn batch would be read after a crash in the next batch. */
    @Test
    void untruncatedTornTail_failsTheSuite() {
        assertFound(BatchSuite.class, in("LogRecovery", "makeSafe", "zero", SKIPPED));
    }

    @Test
    @Tag("smoke")
    void noDefect_passesTheSuite() {
        assertThatCode(() -> new Mutant(List.of()).run(BriefSuite.class)).doesNotThrowAnyException();
    }

    /** The tasks that run in a mutant's class loader. */
    static final class LogSuite implements Runnable {
        @Override
        public void run() {
            CrashSuite.of(LogScenario.Long::new).skipRepeatedStates().run();
        }
    }

    static final class BatchSuite implements Runnable {
        @Override
        public void run() {
            CrashSuite.of(LogScenario.Short::new)
                    .sector(64)
                    .seeds(0, 12)
                    .thorough()
                    .skipRepeatedStates()
                    .run();
        }
    }

    static final class SnapshotSuite implements Runnable {
        @Override
        public void run() {
            CrashSuite.of(SnapshotScenario::new).skipRepeatedStates().run();
        }
    }

    static final class StoreSuite implements Runnable {
        @Override
        public void run() {
            CrashSuite.of(StoreScenario::encrypted).secondCrashes(8).run();
        }
    }

    static final class EncryptionSuite implements Runnable {
        @Override
        public void run() {
            new EncryptionTest().nonces_areNeverUsedForDifferentRecords();
            new EncryptionTest().recordsThatAreSwappedOrRenamed_areRefused();
        }
    }

    /** Runs just enough to show that the separate class loader does no harm. */
    static final class BriefSuite implements Runnable {
        @Override
        public void run() {
            CrashSuite.of(LogScenario.Short::new)
                    .seeds(0, 1)
                    .operations(Boolean.getBoolean("reknit.slow") ? 1 : 7)
                    .run();
            CrashSuite.of(SnapshotScenario::new)
                    .seeds(0, 1)
                    .operations(Boolean.getBoolean("reknit.slow") ? 1 : 7)
                    .run();
            CrashSuite.of(StoreScenario::encrypted)
                    .seeds(0, 1)
                    .secondCrashes(64)
                    .operations(Boolean.getBoolean("reknit.slow") ? 1 : 7)
                    .run();
            new EncryptionSuite().run();
        }
    }
}
