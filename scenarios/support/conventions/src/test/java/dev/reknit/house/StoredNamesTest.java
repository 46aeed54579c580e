package dev.reknit.house;

import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.domain.JavaField;
import com.tngtech.archunit.core.domain.JavaMethod;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import dev.reknit.Checkpointed;
import dev.reknit.Journaled;
import dev.reknit.runtime.encoding.stored.Descriptor;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * The names of Reknit's classes and members that are in stored data still resolve. Never edit such a name here to make
 * the test pass. To move one of these classes, first make the reader map its stored name, as {@code @FormerNames} and
 * {@code RecordedHandles} do; the fixtures of {@code scenarios/foreign/stored-data} show whether that works.
 */
@Tag("integration")
class StoredNamesTest {
    private static final String ROOT = "dev.reknit.";

    /** Exceptions that a workflow can record, but that no {@code faults.txt} lists. They must keep their names too. */
    private static final List<String> RECORDED_WITHOUT_FIXTURE = List.of(
            "AtomicConflictException",
            "async.internal.MessageFailure",
            "runtime.WeavingFormatError", // Only as a cause, as of a CompletionException.
            "runtime.internal.SetupException",
            "spring.NotWovenException",
            "spring.internal.http.GuardedFeignClient$WriteAbandoned",
            "springai.ModelException",
            "workflow.internal.values.Values$Loss");

    /** Throwables that no workflow records, neither as the exception of a step, nor as a cause, nor suppressed. */
    private static final List<String> NEVER_RECORDED = List.of(
            // Abstract.
            "FaultToleranceException",
            // Control flow: Reknit catches these, and never attaches them to another exception.
            "cluster.internal.state.ReplicatedState$ObjectRemoved",
            "runtime.SlowPathSignal",
            "runtime.internal.UnguardedFailure",
            "runtime.redundancy.PoolProxy$FailedResult",
            "spring.internal.advice.CarriedOutcome",
            // Errors, which halt a run without an outcome.
            "runtime.state.verify.RollbackTrial$InjectedFailure",
            "workflow.internal.execution.Halt",
            "workflow.testing.WorkflowCrashes$Crash",
            // Only for the application log, and for an HTTP response.
            "workflow.internal.values.Credentials$Masked",
            "spring.Rejection");

    /** The modules that run in an application. The others are tools and test support, which no step calls. */
    private static final JavaClasses CLASSES = new ClassFileImporter()
            .importPaths(
                    House.sources(path -> path.matches("(annotations|(runtime|extensions)/[^/]+)/pom.xml")).stream()
                            .map(each -> House.root().resolve(each.directory() + "target/classes"))
                            .toList());

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            runtime.durable.Outbox                          | messages deadLetters failedAttempts
            runtime.durable.Outbox$DeadLetter               | id message attempts failure
            workflow.RunState                               | RUNNING WAITING BLOCKED UNDOING DONE FAILED CANCELLED
            workflow.internal.ArchiveCell                   | key value
            workflow.internal.RunShard                      | number runs records owners letters restored paused
            workflow.internal.RunShard                      | archived
            workflow.internal.RunShard$Entry                | index position kind name time attempt error payload
            workflow.internal.RunShard$Letter               | id name key topic sent expires payload
            workflow.internal.StoredRun                     | name key id version state created due keep epoch claims
            workflow.internal.StoredRun                     | cancelled reason
            workflow.internal.StoredRecord$Kind             | START RESULT ROLLBACK FAILURE ATTEMPT UNSAVED SLEEP CANCEL
            workflow.internal.StoredRecord$Kind             | UNDO END CLOCK AWAIT MESSAGE TIMEOUT BLOCK PATCH RETRY
            workflow.internal.StoredRecord$Kind             | BEGIN REPLY
            workflow.internal.SerializedFailure$MessagePart | owner field text
            workflow.internal.SerializedFailure$Encoded     | bytes
            workflow.internal.engine.RunHandle              | run
            workflow.internal.execution.ChildRuns$Child     | key
            """)
    void storedClass_hasItsNameAndFields(String name, String fields) {
        assertThat(CLASSES.get(ROOT + name).getFields()).map(JavaField::getName).contains(fields.split(" ", -1));
    }

    /** The label of a transaction has the simple name of the class. */
    @ParameterizedTest
    @CsvSource({"RunShard, change", "StagingSlot, locked", "StepUnit, run"})
    void labelOfATransaction_namesAMethod(String type, String method) {
        assertThat(CLASSES.stream()
                        .filter(each -> each.getSimpleName().equals(type))
                        .flatMap(each -> each.getMethods().stream()))
                .map(JavaMethod::getName)
                .contains(method);
    }

    @Test
    void storedNamesThatAreStrings_areUnchanged() {
        assertThat(Descriptor.CONSTRUCTOR_VALUE).isEqualTo(ROOT + "runtime.encoding.ConstructorValues");
        assertThat(Descriptor.DECLARED_CONSTANT).isEqualTo(ROOT + "runtime.encoding.types.DeclaredConstants");
        assertThat(CLASSES.get(ROOT + "workflow.internal.RunShard")
                        .getAnnotationOfType(Checkpointed.class)
                        .name())
                .isEqualTo("reknit.runs");
        assertThat(CLASSES.get(ROOT + "workflow.internal.ArchiveCell")
                        .getAnnotationOfType(Checkpointed.class)
                        .name())
                .isEqualTo("reknit.runs.archive");
        assertThat(CLASSES.stream()
                        .flatMap(each -> each.getMethods().stream())
                        .flatMap(each -> each.tryGetAnnotationOfType(Journaled.class).stream()))
                .map(Journaled::name)
                .contains("reknit.delivered", "reknit.failed", "reknit.dead", "reknit.retried", "reknit.dropped");
    }

    @Test
    void recordedExceptions_haveTheirNames() {
        assertThat(throwables()).containsAll(recorded());
    }

    @Test
    void everyThrowable_isInAFixtureOrInAList() {
        assertThat(throwables())
                .as("A workflow stores the class name of its step's exception. Add a new exception to"
                        + " RECORDED_WITHOUT_FIXTURE and to SampleExceptions in scenarios/foreign/stored-data,"
                        + " or to NEVER_RECORDED")
                .filteredOn(each -> !NEVER_RECORDED.contains(each))
                .isSubsetOf(recorded());
    }

    private static List<String> recorded() {
        Stream<String> inFixtures = House.sources("/faults.txt").stream()
                .filter(each -> each.path().startsWith("scenarios/foreign/stored-data/"))
                .flatMap(each -> each.lines().stream())
                .map(each -> each.substring(ROOT.length(), each.indexOf(' ')));
        return Stream.concat(inFixtures, RECORDED_WITHOUT_FIXTURE.stream()).toList();
    }

    private static List<String> throwables() {
        return CLASSES.stream()
                .filter(each -> each.getAllRawSuperclasses().stream().anyMatch(StoredNamesTest::isThrowable))
                .map(each -> each.getName().substring(ROOT.length()))
                .toList();
    }

    /** Only the name is known of a class whose library is not on the class path of this test. */
    private static boolean isThrowable(JavaClass type) {
        return type.isEquivalentTo(Throwable.class)
                || (!type.isFullyImported() && type.getName().matches(".*(Exception|Error)"));
    }
}
