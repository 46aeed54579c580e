package dev.reknit.workflow;

import static dev.reknit.workflow.Family.HOUR;
import static dev.reknit.workflow.Family.YEAR;
import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.runtime.Environment;
import java.lang.ref.WeakReference;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The heap and the meters that runs leave behind. */
@Tag("integration")
class FolderRunFootprintTest extends FamilyFixture {
    private static final int RUNS = 20;

    @TempDir
    Path folder;

    @Override
    protected void configure(Environment empty) {
        empty.configuration().set("reknit.store.default.folder", folder.toString());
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
                .mapToObj(each -> start(() -> script.run("k" + each, 1)).key())
                .map(key -> new WeakReference<>(store.find("script", key).id()))
                .toList();
        assertThat(retained(ids)).isEqualTo(RUNS);

        switch (end) {
            case "send" -> IntStream.range(0, RUNS).forEach(each -> Workflows.send("script", "k" + each, "go", true));
            case "cancel" -> Workflows.runs().named("script").cancel();
            default -> Workflows.runs().named("script").abandon();
        }
        settle();
        if (end.equals("delete")) {
            Workflows.runs().named("script").delete();
        } else {
            time.advance(Duration.ofDays(2));
        }
        time.advance(HOUR);

        assertThat(Workflows.runs().named("script").list(1)).isEmpty();
        assertThat(retained(ids)).as("a worker may keep its last run").isLessThan(RUNS / 2);
    }

    private static long retained(List<WeakReference<UUID>> ids) {
        System.gc();
        return ids.stream().filter(each -> !each.refersTo(null)).count();
    }

    @Test
    void meters_countARunOnce_andNameOnlyTheApplicationsMethods() {
        environment.metrics().countSuccesses(true);
        Ledger ledger = new Ledger();
        WorkflowRun run = startBody(() -> {
            ledger.depositAnd(1, () -> {});
            Workflows.sleep(HOUR);
            return Script.twice(1);
        });
        assertThat(meters("ft.invocations.total", "Script.run")).noneMatch(each -> each.matches(".* [1-9]\\d*"));

        run.await(YEAR);
        settle();

        assertThat(meters("", "")).isEmpty();
    }

    private List<String> meters(String name, String tag) {
        return environment.metrics().meters().stream()
                .map(Object::toString)
                .filter(each -> each.contains(name) && each.contains(tag))
                .toList();
    }
}
