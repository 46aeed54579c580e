package dev.reknit.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Runs {@link dev.reknit.testkit.samples.Samples} with each supported JUnit version. */
class ReknitExtensionTest {
    private static final String ADVICE = ". If that is intended: @ReknitTest(leakCheck = false)";

    @ParameterizedTest
    @EnumSource
    void passingTests_pass(JUnit junit) {
        Map<String, Throwable> results = junit.run("Passing");
        assertThat(results).hasSize(4);
        assertThat(results.values()).allSatisfy(each -> assertThat(each).hasMessage("passed"));
        assertThat(junit.run("WithoutAnnotation").values())
                .singleElement()
                .satisfies(each -> assertThat(each).hasMessage("passed"));
    }

    @ParameterizedTest
    @EnumSource
    void failingTest_keepsItsFailureAndReportsItsSeed(JUnit junit) {
        Throwable failure = junit.failure("Failing");
        assertThat(failure).isInstanceOf(IllegalStateException.class).hasMessage("own");
        assertThat(failure.getSuppressed())
                .singleElement()
                .hasToString("the jitter's seed was 7; to repeat it: -Dreknit.seed=7");
    }

    @ParameterizedTest
    @EnumSource
    void seedOfTheAnnotation_isUsed(JUnit junit) {
        assertThat(junit.failure("Seeded")).hasMessage("drew " + new Random(7).nextLong());
    }

    @ParameterizedTest
    @EnumSource
    void seedGivenToJUnit_wins(JUnit junit) {
        assertThat(junit.failure("Seeded", " -8 ")).hasMessage("drew " + new Random(-8).nextLong());
    }

    @ParameterizedTest
    @EnumSource
    void nonNumericSeed_isRejectedWithTheAllowedValues(JUnit junit) {
        assertThat(junit.failure("Seeded", "seven"))
                .hasMessage("reknit.seed = \"seven\"; allowed: a whole number of 64 bits");
    }

    @Test
    void verification_isSetForEachTest_andFailsItEvenIfCaught() {
        assertThat(JUnit.SIX.run("Verifying").values())
                .hasSize(3)
                .allSatisfy(each -> assertThat(each).hasMessage("passed"));
        assertThat(JUnit.SIX.failure("CatchesVerificationFailure"))
                .isInstanceOf(AssertionError.class)
                .cause()
                .hasMessageContaining("Shop.sold differs");
    }

    @ParameterizedTest
    @EnumSource
    void leakedTask_failsTheTest(JUnit junit) {
        assertThat(junit.failure("LeavesTask"))
                .isInstanceOf(AssertionError.class)
                .hasMessage("the test left behind scheduled tasks, due in [PT0.001S]:"
                        + " move time, or cancel the calls they belong to" + ADVICE);
    }

    @ParameterizedTest
    @EnumSource
    void taskLeakedByAFailingTest_showsOnlyTheTestsOwnFailure(JUnit junit) {
        Throwable failure = junit.failure("LeavesTaskAndFails");
        assertThat(failure).hasMessage("own");
        assertThat(failure.getSuppressed()).hasSize(1);
    }

    @ParameterizedTest
    @EnumSource
    void leakCheckOff_taskMayBeLeftUnlessTheMethodSaysOtherwise(JUnit junit) {
        Map<String, Throwable> results = junit.run("MayLeaveTask");
        assertThat(results.get("leaves(VirtualTime)")).hasMessage("passed");
        assertThat(results.get("mayNot(VirtualTime)")).hasMessageStartingWith("the test left behind scheduled tasks");
    }

    @ParameterizedTest
    @EnumSource
    void taskThrew_testFails(JUnit junit) {
        assertThat(junit.failure("TaskThrows"))
                .hasMessage("the test left behind scheduled tasks that threw:"
                        + " [java.lang.IllegalStateException: task]" + ADVICE);
    }

    @ParameterizedTest
    @EnumSource
    void listenerThrew_testFails(JUnit junit) {
        assertThat(junit.failure("ListenerThrows").getMessage())
                .startsWith("the test left behind listeners that threw: [dev.reknit.testkit.samples.Samples$Listener")
                .endsWith(": java.lang.IllegalStateException: listener]" + ADVICE);
    }

    @ParameterizedTest
    @EnumSource
    void leakedSleeper_failsTheTest(JUnit junit) {
        assertThat(junit.failure("LeavesSleeper"))
                .hasMessage("the test left behind 1 sleeping threads: move time, or interrupt them" + ADVICE);
    }

    @ParameterizedTest
    @EnumSource
    void leakedPermit_failsTheTest(JUnit junit) {
        assertThat(junit.failure("LeavesPermit"))
                .hasMessage("the test left behind 2 permits of Samples$LeavesPermit.leaves(Environment) that were not"
                        + " released: finish the calls that hold them" + ADVICE);
    }

    @ParameterizedTest
    @EnumSource
    void leakedAttemptThread_failsTheTest(JUnit junit) {
        assertThat(junit.failure("LeavesAttempt"))
                .hasMessage(
                        "the test left behind 1 attempts that still run on worker threads: let them finish" + ADVICE);
    }

    @ParameterizedTest
    @EnumSource
    void faultThatMatchesNoCall_failsTheTest(JUnit junit) {
        assertThat(junit.failure("FaultForNothing"))
                .hasMessage("the test left behind faults that matched no call: [in Samples.fecth]" + ADVICE);
    }
}
