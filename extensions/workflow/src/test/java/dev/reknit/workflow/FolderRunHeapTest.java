package dev.reknit.workflow;

import static dev.reknit.workflow.Family.YEAR;
import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.runtime.Environment;
import dev.reknit.runtime.time.SystemTime;
import java.lang.ref.WeakReference;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A run that the store no longer has takes no heap. Virtual time would retain the outcomes for the test. */
@Tag("integration")
class FolderRunHeapTest extends StoreFixture {
    private static final int RUNS = 20;

    private final Family family = new Family();
    private final ShiftedClock clock = new ShiftedClock();

    @TempDir
    Path folder;

    @Override
    protected Environment environment() {
        Environment created = new Environment(clock, SystemTime.INSTANCE, null);
        created.configuration().set("reknit.store.default.folder", folder.toString());
        return created;
    }

    @ParameterizedTest
    @CsvSource({
        "sleep, cancel",
        "sleep, abandon",
        "sleep, delete",
        "receive, cancel",
        "receive, abandon",
        "receive, send",
        "child, cancel",
        "child, abandon"
    })
    void waitingRunThatHasEnded_takesNoHeapAfterItsRemoval(String wait, String end) {
        registration.resume();
        Workflows.serve(family);
        script.code = () -> {
            switch (wait) {
                case "sleep" -> Workflows.sleep(YEAR);
                case "receive" -> Workflows.receive("go", Boolean.class, YEAR);
                default ->
                    Workflows.startChild(() -> family.quote("child", 9000)).await();
            }
            return null;
        };
        List<WeakReference<UUID>> ids = IntStream.range(0, RUNS)
                .mapToObj(
                        each -> Workflows.start(() -> script.run("k" + each, 1)).key())
                .map(key -> new WeakReference<>(parked("script", key).id()))
                .toList();
        assertThat(retained(ids)).isEqualTo(RUNS);

        switch (end) {
            case "send" -> IntStream.range(0, RUNS).forEach(each -> Workflows.send("script", "k" + each, "go", true));
            case "cancel" -> Workflows.runs().named("script").cancel();
            default -> Workflows.runs().named("script").abandon();
        }
        until(() -> Workflows.runs().named("script").list(RUNS).stream()
                .allMatch(each -> each.state().hasEnded()));
        if (end.equals("delete")) {
            Workflows.runs().named("script").delete();
        }
        clock.shift(Duration.ofDays(2));
        until(() -> Workflows.runs().named("script").list(1).isEmpty());
        for (int i = 0; i < 10 * RUNS; i++) { // Each shard keeps the keys of its latest commit.
            family.tree(0);
        }

        assertThat(retained(ids)).as("a worker may keep its last run").isLessThan(RUNS / 2);
    }

    private static long retained(List<WeakReference<UUID>> ids) {
        System.gc();
        return ids.stream().filter(each -> !each.refersTo(null)).count();
    }
}
