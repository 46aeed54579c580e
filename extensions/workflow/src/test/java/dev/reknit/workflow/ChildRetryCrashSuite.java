package dev.reknit.workflow;

import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.workflow.internal.store.Hooks;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Crashes the retry of a parent whose children have failed, on any store. */
public abstract class ChildRetryCrashSuite extends BatchFixture {
    /** Restarts the application before and after each record of each run. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    public void crashAtEachRecord_oneRetryCompletesTheBatch_andRepeatsNoFinishedStep(boolean blocks) {
        WorkflowRun run = afterOutage(blocks, () -> batches.convertAll("a", "bb", "ccc"), "write bb", "write ccc");
        store.setPaused(true);
        run.retry();
        Set<List<Object>> passed = ConcurrentHashMap.newKeySet();
        AtomicBoolean crashed = new AtomicBoolean(true);
        Hooks.LISTENERS.add((name, key, index, durable) -> {
            if (passed.add(List.of(name, key, index, durable))) {
                store.setPaused(true);
                crashed.set(true);
                throw new Crash();
            }
        });
        while (crashed.getAndSet(false)) {
            restartAll();
            serveBatches();
            store.setPaused(false);
            time.advance(Duration.ofSeconds(2));
        }

        assertThat(find(run.name(), "k").await(Duration.ZERO)).isEqualTo(6);
        // The parent writes six records beside those of its waits, and each retried child two.
        assertThat(passed).hasSizeGreaterThanOrEqualTo(2 * (6 + 2 + 2));
        assertThat(Workflows.runs().inState(RunState.DONE).list(10)).hasSize(1 + 3);
        assertThat(batches.calls).containsOnly("write bb", "write ccc", "save 3", "save 6");
        assertThat(batches.keys)
                .allSatisfy((call, keys) -> assertThat(keys).as(call).hasSize(1));
    }
}
