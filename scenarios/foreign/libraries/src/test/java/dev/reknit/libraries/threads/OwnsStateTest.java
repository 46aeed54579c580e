package dev.reknit.libraries.threads;

import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.libraries.threads.Application.Setup;
import dev.reknit.weaver.check.Problem;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** The copies that {@code @OwnsState} declares are restored whole, and all other calls keep their rules. */
@Tag("integration")
class OwnsStateTest {
    private static final String MAIN = "com.acme.Owners";

    private static Application application;
    private static List<Problem> problems;

    @BeforeAll
    static void build(@TempDir Path folder) throws IOException {
        application = new Application(folder, "owned");
        application.add("com.acme", "Idle", "@OwnsState public class Idle { void run() {} }");
        application.add("com.acme", "Base", "@OwnsState public abstract class Base {}");
        problems = application.build();
    }

    static List<Setup> setups() {
        return List.of(Setup.PLUGIN, Setup.AGENT);
    }

    static List<Setup> slowSetups() {
        return Application.SLOW ? setups() : List.of(Setup.PLUGIN);
    }

    static List<Setup> stores() {
        return Application.SLOW ? List.of(Setup.PLUGIN, Setup.AGENT, Setup.SHARED_STORE) : List.of(Setup.PLUGIN);
    }

    @Test
    void classWithoutCheckpointedMethod_getsAWarning() {
        assertThat(problems)
                .filteredOn(each -> each.line().contains("@OwnsState"))
                .singleElement()
                .satisfies(each -> assertThat(each.line()).contains("com.acme.Idle", "has no effect"));
    }

    @ParameterizedTest
    @MethodSource("slowSetups")
    void jimfs_matchesItsTwin(Setup setup) throws Exception {
        long seed = Long.getLong("reknit.seed", 1);
        System.out.println("reknit.seed=" + seed);

        assertThat(application.run(setup, MAIN, "twin", "-Dreknit.seed=" + seed))
                .containsExactly("666 failures, many states");
    }

    @ParameterizedTest
    @MethodSource("setups")
    void nestedCalls_keepTheirOwnRules(Setup setup) throws Exception {
        assertThat(application.run(setup, MAIN, "cases"))
                .containsExactly(
                        "subclass: declined []",
                        "handle passed back: declined []",
                        "asynchronous retry: returned [/3=x]",
                        "hidden writes: [0, 0, 0, 0, 0]",
                        "undeclared: true",
                        "caller fails: declined []",
                        "after a getter: declined []",
                        "returned handle: declined []",
                        "only read: declined [/b=2]",
                        "only a getter: declined [/b=2]",
                        "other thread first: declined [/b=2]",
                        "child of a new node: conflict [/d/, /d/a=1, /d/b=2]",
                        "child, after a getter: conflict [/d/, /d/a=1, /d/b=2]",
                        "child, by a handle: conflict [/d/, /d/a=1, /d/b=2]",
                        "other thread fails: declined []",
                        "atomic of the caller: declined 2 []",
                        "atomic of the caller: declined 2 []",
                        "declared caller: returned [/a=1]",
                        "declared caller fails: declined [/a=1]",
                        "service: declined {jam=1} 1 1 0",
                        "service: declined {jam=1} 1 1 0",
                        "service: conflict {tea=2} 1 1 0",
                        "service: conflict {tea=2} 1 1 0",
                        "own savepoint: returned [/a=1]",
                        "savepoint of the caller: returned [/a=1]",
                        "savepoint of a callee: returned []",
                        "savepoint within a caller: returned []",
                        "requests: 3");
    }

    @ParameterizedTest
    @MethodSource("setups")
    void arrayThatACallerHasCopied_keepsTheWritesOfAnotherThread(Setup setup) throws Exception {
        assertThat(application.run(setup, "com.acme.Visits", "visits"))
                .containsExactly(
                        "other element: undone [1, 0]",
                        "same element, twice: undone [1, 0]",
                        "other thread last: conflict [1, 1]",
                        "own write first: undone [0, 0]",
                        "own writes around: undone [0, 0]");
    }

    @ParameterizedTest
    @MethodSource("stores")
    void durableFacade_recoversItsReturnedCallsAfterAHalt(Setup setup) throws Exception {
        assertThat(application.run(setup, MAIN, "durable")).containsExactly("0 2");
        assertThat(application.run(setup, MAIN, "durable")).containsExactly("2 4");
    }
}
