package dev.reknit.workflow;

import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.workflow.internal.Engines;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The recipes of the manual, on any store. */
public abstract class RecipeSuite extends DeskFixture {
    private final Recipes recipes = new Recipes();

    @Test
    public void schedule_runsOncePerPeriod_alsoAfterAnOutageAndAFailure() {
        Engines.register(recipes).resume();
        Instant first = in(Duration.ofHours(1));
        recipes.schedule(first);
        recipes.schedule(first); // A second instance.
        parked("report", first.toString());
        recipes.failAt = first;

        outage(Duration.ofHours(49).plusMinutes(1));
        Engines.register(recipes).resume();

        Instant fourth = first.plus(Duration.ofDays(3));
        until(() -> store.find("report", fourth.toString()) != null && recipes.reports.size() == 3);
        parked("report", fourth.toString());
        assertThat(recipes.reports)
                .containsExactlyInAnyOrder(first, first.plus(Duration.ofDays(1)), first.plus(Duration.ofDays(2)));
    }

    @Test
    public void child_runsOnce_whereverItsParentCrashes() throws Exception {
        Engines.register(recipes);
        crash(1, false, () -> recipes.parent("k"));
        crash(1, true, () -> recipes.parent("k"));
        restart();
        Engines.register(recipes).resume();

        assertThat(find("parent", "k").await(MAX_WAIT)).isEqualTo(1);
        assertThat(recipes.converted).containsExactly("k");
    }

    @Test
    public void fanOut_collectsEachResultOnce() {
        Engines.register(recipes);
        List<String> files = List.of("a", "bb", "ccc", "dddd");
        crash(2, false, () -> recipes.batch("k", files));
        restart();
        Engines.register(recipes).resume();

        assertThat(find("batch", "k").await(MAX_WAIT)).isEqualTo(10);
        assertThat(recipes.converted).containsExactlyInAnyOrderElementsOf(files);
    }
}
