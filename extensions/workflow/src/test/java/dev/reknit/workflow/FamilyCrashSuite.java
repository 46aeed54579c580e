package dev.reknit.workflow;

import static dev.reknit.workflow.Family.HOUR;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.reknit.workflow.Family.SoldOut;
import dev.reknit.workflow.internal.store.Hooks;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;

/** Crashes a parent that also publishes and continues, and its children, on any store. */
public abstract class FamilyCrashSuite extends FamilyFixture {
    /** Restarts the application before and after each record of each run. */
    @Test
    public void crashAtEachRecord_startsNoChildTwice_andLosesNoMessage() {
        Workflows.start(() -> {
            store.setPaused(true);
            family.season("k", 1, List.of());
        });
        Workflows.send("season", "k", "word", "one");
        Workflows.send("season", "k", "word", "two");
        Set<List<Object>> passed = ConcurrentHashMap.newKeySet();
        AtomicBoolean crashed = new AtomicBoolean(true);
        Hooks.LISTENERS.add((name, key, index, durable) -> {
            if (passed.add(List.of(name, key, index, durable))) {
                store.setPaused(true);
                crashed.set(true);
                throw new Crash();
            }
        });
        for (int hour = 0; hour < 8; hour++) {
            while (crashed.getAndSet(false)) {
                restartAll();
                store.setPaused(false);
                settle();
            }
            time.advance(HOUR);
        }

        assertThatThrownBy(() -> find("season", "k").await(Duration.ZERO))
                .isInstanceOfSatisfying(
                        SoldOut.class,
                        each -> assertThat(each.seller).isEqualTo("fast1 slow1 failing1 one fast2 slow2 failing2 two"));
        assertThat(find("season", "k").published(int.class)).contains(2);
        assertThat(passed.stream().map(each -> each.subList(0, 2)).distinct())
                .as("runs")
                .hasSize(1 + 7);
        assertThat(passed).hasSizeGreaterThan(100);
        assertThat(family.keys)
                .hasSize(2 + 7 + 3)
                .containsKeys("release failing1", "release failing2", "release cancelled")
                .allSatisfy((call, keys) -> assertThat(keys).as(call).hasSize(1));
        assertThat(family.keys.get("round 1")).isNotEqualTo(family.keys.get("round 2"));
    }
}
