package dev.reknit.workflow;

import static dev.reknit.workflow.Family.HOUR;
import static dev.reknit.workflow.Family.YEAR;
import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.runtime.Environment;
import dev.reknit.runtime.metrics.Meter;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The meters of runs and steps. */
@Tag("integration")
class FolderRunMetersTest extends FamilyFixture {
    @TempDir
    Path folder;

    @Override
    protected void configure(Environment empty) {
        empty.configuration().set("reknit.store.default.folder", folder.toString());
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
        assertThat(sum("ft.invocations.total", ".run")).isZero();

        run.await(YEAR);
        settle();

        assertThat(sum("ft.invocations.total", ".run")).isOne();
        assertThat(sum("ft.invocations.total", "Ledger.depositAnd")).isOne();
        assertThat(sum("ft.atomic.calls.total", "Ledger.depositAnd")).isOne();
        assertThat(meters("ft.workflow.step.duration", "").map(Meter::value)).containsExactly(1L, 1L);
        assertThat(meters("ft.workflow.duration", "").map(Meter::distribution))
                .singleElement()
                .satisfies(each -> assertThat(each.sum()).isEqualTo(HOUR.toNanos()));
        assertThat(meters("", "internal")).isEmpty();
    }

    @Test
    void blockBeforeAStep_andAStopDuringASleep_areNoFailedCalls() {
        environment.metrics().countSuccesses(true);
        AtomicBoolean hasAddedStep = new AtomicBoolean();
        WorkflowRun run = startBody(() -> {
            if (hasAddedStep.get()) {
                Script.twice(1);
            }
            Workflows.sleep(YEAR);
            return "slept";
        });
        hasAddedStep.set(true);
        run.retry();
        settle();
        assertThat(run.state()).isEqualTo(RunState.BLOCKED);

        hasAddedStep.set(false);
        run.retry();
        settle();
        assertThat(run.progress().activity()).isEqualTo(RunProgress.Activity.SLEEPING);
        redeploy();

        assertThat(sum("ft.invocations.total", "")).isZero();
    }

    private long sum(String name, String method) {
        return meters(name, method).mapToLong(Meter::value).sum();
    }

    private Stream<Meter> meters(String name, String method) {
        return environment.metrics().meters().stream()
                .filter(each -> each.toString().startsWith(name))
                .filter(each -> each.tags().getOrDefault("method", "").contains(method));
    }
}
