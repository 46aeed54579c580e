package dev.reknit.libraries.threads;

import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.libraries.threads.Application.Setup;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Rollback in small applications with several threads, before and after a crash. */
@Tag("integration")
class ThreadedApplicationsTest {
    private static final String EXAMPLES = "com.acme.Examples";
    private static final String RACES = "com.acme.Races";

    private static Application application;

    @BeforeAll
    static void build(@TempDir Path folder) throws IOException {
        application = new Application(folder, "library", "programs");
        application.build();
    }

    static List<Setup> setups() {
        return Application.SLOW ? List.of(Setup.PLUGIN, Setup.AGENT) : List.of(Setup.PLUGIN);
    }

    @ParameterizedTest
    @MethodSource("setups")
    void racingThreads_loseNothing(Setup setup) throws Exception {
        List<String> output = application.run(setup, RACES, "race");
        List<String> recovered = application.run(setup, RACES, "recover");

        Set<String> saved = new HashSet<>(recovered);
        long lost = output.stream()
                .filter(each -> each.startsWith("order ") && !saved.contains(each))
                .count();
        assertThat(Stream.concat(
                        output.stream().filter(each -> !each.startsWith("order ")),
                        Stream.of("crash: " + lost + " lost", recovered.get(0))))
                .containsExactly(
                        "jobs: 4000 runs, 4000 jobs, 4000 ids, version 0",
                        "cache: 0 errors, 200 entries, 200 evictable",
                        "carts: 950 paid, 0 lost, 0 kept silently",
                        "crash: 0 lost",
                        "uncounted: 0");
        assertThat(recovered).doesNotHaveDuplicates();
    }

    @ParameterizedTest
    @MethodSource("setups")
    void separableWrites_areUndoneWithoutConflict(Setup setup) throws Exception {
        assertThat(application.run(setup, EXAMPLES, "separable"))
                .containsExactly(
                        "keys: declined {rice=1}",
                        "opposite: returned {tea=2} {tea=2}",
                        "awaited: returned {tea=2}",
                        "retried: returned {rice=1, tea=1}",
                        "helper: declined 0 [] 0 0",
                        "unwoven helper: declined 0 [] 0 0",
                        "argument: declined 0 [] 0 0",
                        "reference: declined 0 [] 0 0",
                        "reflection: declined 0 [] 0 0",
                        "cache: declined {ann=admin, bob=guest}");
        assertThat(application.run(setup, EXAMPLES, "keys,north,south,awaited,retried"))
                .containsExactly(
                        "keys: {rice=1}",
                        "north: {tea=2}",
                        "south: {tea=2}",
                        "awaited: {tea=2}",
                        "retried: {rice=1, tea=1}");
    }

    @ParameterizedTest
    @MethodSource("setups")
    void overlappingCalls_keepTheWriteThatReturned(Setup setup) throws Exception {
        assertThat(application.run(setup, EXAMPLES, "overlapping"))
                .containsExactly(
                        "stop: declined 0 true",
                        "eviction: declined {bob=guest}",
                        "reader: returned 3", // It has locked the owner of the counter.
                        "failing-reader: declined 3",
                        "retry: conflict 1 {tea=2}",
                        "outer-retry: conflict 1 {tea=2}");
        assertThat(application.run(setup, EXAMPLES, "reader,failing-reader,retry,outer-retry"))
                .containsExactly("reader: 3", "failing-reader: 3", "retry: {tea=2}", "outer-retry: {tea=2}");
    }

    @ParameterizedTest
    @MethodSource("setups")
    void rollbackScopeAll_undoesTheWriteOfAnAwaitedTask(Setup setup) throws Exception {
        assertThat(application.run(setup, EXAMPLES, "task", "-Dreknit/rollbackScope=all"))
                .containsExactly("task: declined 0 [] 0 0");
    }
}
