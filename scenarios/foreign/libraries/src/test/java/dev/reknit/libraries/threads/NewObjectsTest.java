package dev.reknit.libraries.threads;

import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.launcher.SlowExcept;
import dev.reknit.libraries.threads.Application.Setup;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The objects that a call creates, and its repeated writes, need no undo log. Each program prints its checks. */
@Tag("integration")
class NewObjectsTest {
    private static final String STRICT = "-Dreknit/verify=strict";

    private static Application application;

    @BeforeAll
    static void build(@TempDir Path folder) throws IOException {
        application = new Application(folder, "births");
        application.build();
    }

    @ParameterizedTest
    @EnumSource(names = {"PLUGIN", "AGENT"})
    @SlowExcept(1)
    void failedCall_leavesItsExceptionWholeAndNoIndexStale(Setup setup) throws Exception {
        check(setup, "Carried", "exceptions", STRICT);
    }

    @ParameterizedTest
    @EnumSource(names = {"PLUGIN", "AGENT"})
    @SlowExcept(2)
    void arrays_areRestoredUnlessTheyAreNewOrEphemeral(Setup setup) throws Exception {
        check(setup, "Elements", "all", STRICT);
    }

    @ParameterizedTest
    @EnumSource(names = {"PLUGIN", "AGENT"})
    @SlowExcept(1)
    void objectsThatAnEphemeralFieldDeclares_keepTheirChanges_unlessTheyAreState(Setup setup) throws Exception {
        check(setup, "Statistics", "all", STRICT);
    }

    @Test
    void newObjectThatAnotherThreadHasChanged_staysInTheState() throws Exception {
        check(Setup.PLUGIN, "Carried", "threads");
    }

    @ParameterizedTest
    @EnumSource(names = {"PLUGIN", "AGENT"})
    @SlowExcept(2)
    void argument_isRestoredOnlyIfItIsAPartOrAnEntity(Setup setup) throws Exception {
        check(setup, "Arguments", "parts", STRICT);
    }

    @Test
    void argumentThatAnotherThreadHasChanged_keepsThatChange() throws Exception {
        check(Setup.PLUGIN, "Arguments", "threads");
    }

    @ParameterizedTest
    @EnumSource(names = {"PLUGIN", "AGENT"})
    @SlowExcept(1)
    void transientFields_areRestoredUnlessTheyHoldServices(Setup setup) throws Exception {
        check(setup, "Transients", "tracked");
    }

    @Test
    void transientFields_areRestoredWithoutTracking() throws Exception {
        check(Setup.AGENT, "Transients", "untracked", "-Dreknit.agent.tracking=false");
    }

    @ParameterizedTest
    @EnumSource(names = {"PLUGIN", "AGENT"})
    @SlowExcept(2)
    void transientFields_ofValuesAndBesideOtherThreads_areRightOrAskedAbout(Setup setup) throws Exception {
        check(setup, "Unsaved", "tracked");
    }

    @Test
    void transientFields_ofValuesWithoutTracking_areRightOrAskedAbout() throws Exception {
        check(Setup.AGENT, "Unsaved", "untracked", "-Dreknit.agent.tracking=false");
    }

    @Test
    void tenTimesTheRows_holdNoMoreEntries() throws Exception {
        check(Setup.PLUGIN, "Rows", Application.SLOW ? "10000000" : "50000", "-Xmx64m");
    }

    @Test
    void longRandomCalls_matchPlainCollections() throws Exception {
        check(
                Setup.PLUGIN,
                "Twins",
                Long.getLong("reknit.seed", System.nanoTime()) + (Application.SLOW ? ",500" : ",150"));
    }

    @ParameterizedTest
    @EnumSource(names = {"PLUGIN", "SHARED_STORE"})
    void newObjectThatBecomesState_survivesAKillWhole(Setup setup) throws Exception {
        for (String step : List.of("write", "load", "read")) {
            check(setup, "Stored", step, STRICT);
        }
    }

    private static void check(Setup setup, String program, String argument, String... options) throws Exception {
        assertThat(application.run(setup, "com.acme." + program, argument, options))
                .isNotEmpty()
                .filteredOn(line -> !line.startsWith("ok "))
                .isEmpty();
    }
}
