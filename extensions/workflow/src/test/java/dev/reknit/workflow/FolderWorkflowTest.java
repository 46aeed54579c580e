package dev.reknit.workflow;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.reknit.Key;
import dev.reknit.Workflow;
import dev.reknit.runtime.Environment;
import dev.reknit.runtime.store.Stores;
import dev.reknit.testkit.VirtualTime;
import dev.reknit.workflow.internal.Engines;
import dev.reknit.workflow.internal.StoredRun;
import dev.reknit.workflow.internal.WorkflowCode;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The suite in a folder, and the tests that need virtual time. */
class FolderWorkflowTest extends WorkflowSuite {
    private static final boolean SLOW = Boolean.getBoolean("reknit.slow");

    private final VirtualTime time = VirtualTime.autoAdvancing();

    @TempDir
    Path folder;

    static final class Elsewhere {
        @Workflow(store = "other")
        static long deposit(@Key int key) {
            return Script.twice(key);
        }
    }

    @Override
    protected Environment environment() {
        Environment environment = new Environment(time, time, new Random(1));
        Stores.of(environment).redirect(settings -> folder.resolve(settings.name()));
        return environment;
    }

    @Test
    void staticWorkflow_usesItsOwnStore() {
        Workflows.serve(Elsewhere.class);
        assertThat(Elsewhere.deposit(2)).isEqualTo(4);
        restart();
        Workflows.serve(Elsewhere.class);
        assertThat(Engines.stores().get("other").find("Elsewhere.deposit", "2").state())
                .isEqualTo(RunState.DONE);
        assertThat(store.counts()).isEmpty();
    }

    @Test
    void sleep_runsNoFinallyBlock() {
        script.tidy();
        assertThat(script.calls).containsExactly("finally");
        assertThat(time.now()).isGreaterThanOrEqualTo(Duration.ofHours(1));
    }

    @Test
    void endedRun_expires() throws Exception {
        run();
        assertThat(store.purge(10)).isZero();
        time.advance(Duration.ofHours(25));
        until(() -> store.find("script", "k") == null);
    }

    @Test
    void runThatKeepsEndingItsProcess_isBlocked() {
        Workflows.start(this::run);
        for (int i = 0; i < 5; i++) {
            assertThat(store.claim("script", "k")).isNotNull();
            restart();
        }
        assertThatThrownBy(this::run).hasMessageContaining("5 times without progress");
    }

    @Test
    void unknownVersion_isLeftAloneAndReported() {
        StoredRun odd = insert(2);
        registration.resume();
        until(() -> {
            time.advance(Duration.ofMillis(100));
            return !events.withCode(WorkflowCode.WORKFLOW_UNSERVED).isEmpty();
        });
        assertThat(store.find("script", "odd")).isEqualTo(odd);
        assertThat(Environment.current().metrics().meters())
                .anyMatch(each -> each.toString().contains("ft.workflow.runs"));
    }

    @Test
    @Timeout(1800)
    void sleepers_holdNoThread_andWakeOnlyWhenNotPaused() {
        int runs = SLOW ? 100_000 : 100;
        registration.resume();
        IntStream.range(0, runs).forEach(i -> Workflows.start(() -> script.doze("k" + i)));
        IntStream.range(0, runs).forEach(i -> parked("doze", "k" + i));
        store.setPaused(true);
        restart();
        registration.resume();
        time.advance(Duration.ofHours(1));
        assertThat(store.claim(Set.of("doze#1"), 1)).isEmpty();
        store.setPaused(false);

        assertThat(IntStream.range(0, runs)
                        .mapToObj(i ->
                                Workflows.find("doze", "k" + i).orElseThrow().await(Duration.ofMinutes(20)))
                        .distinct())
                .hasSizeBetween(1, 32);
    }

    @Test
    @Timeout(1800)
    void longHistory_resumes() throws Exception {
        int steps = SLOW ? 50_000 : 300;
        script.code = () -> IntStream.range(0, steps).mapToLong(Script::twice).sum();
        crash(steps, true, this::run);
        restart();
        assertThat(run()).isEqualTo((long) steps * (steps - 1));
    }

    @Test
    void fallback_runsOnlyAfterTheLastDurableAttempt() throws Exception {
        assertThat(script.deliver()).isEqualTo("sorry");
        assertThat(script.calls).containsExactly("attempt", "attempt", "attempt", "fallback");
    }

    @Test
    void atomicStepWithFallbackAndUndo_isRefused() {
        Shelf shelf = new Shelf();
        script.code = () -> {
            throw new IllegalStateException("taken: " + shelf.take());
        };
        assertThatThrownBy(this::run).hasMessageContaining("@Fallback");
        assertThat(shelf.items).isZero();
    }

    @Test
    void sameKey_comparesEntriesAndValuesWithCodecs() {
        Shelf shelf = new Shelf();
        Engines.register(shelf);
        assertThat(shelf.label(1, Pattern.compile("a"))).isEqualTo(shelf.label(1, Pattern.compile("a")));
        assertThatThrownBy(() -> shelf.label(1, Pattern.compile("b"))).hasMessageContaining("other arguments");
        shelf.label(2, Map.entry("a", 1));
        assertThatThrownBy(() -> shelf.label(2, Map.entry("a", 2))).hasMessageContaining("other arguments");
    }

    @Test
    void overriddenUndoMethod_compensates() {
        Script other = new Overriding.RecordedUndo();
        script.code = () -> {
            throw new IllegalStateException(other.pay("a"));
        };
        crash(3, true, this::run);
        assertThatThrownBy(this::run).hasMessage("paid a");
        assertThat(other.calls).containsExactly("pay a", "voucher", "refund paid a");
    }

    @Test
    void unrecordedUndoOverride_blocksBeforeItsStep() {
        Script other = new Overriding.PlainUndo();
        script.code = () -> other.pay("a");
        assertThatThrownBy(this::run).hasMessageContainingAll("blocked", "refund", "@Step");
        assertThat(other.calls).isEmpty();
    }

    @Test
    void unrecordedStepOverride_isNotServed() {
        registration.close();
        Script other = new Overriding.PlainStep();
        assertThatThrownBy(() -> Engines.register(other)).hasMessageContainingAll("pay", "@Step");
    }

    @Test
    void cancelAfterAnErrorInTheBody_compensates() {
        script.code = () -> {
            throw new LinkageError(script.pay("a"));
        };
        assertThatThrownBy(this::run).isInstanceOf(LinkageError.class);
        Workflows.find("script", "k").orElseThrow().cancel();
        crash(2, true, this::run);
        assertThatThrownBy(this::run).hasMessageContaining("was cancelled");
        assertThat(script.calls).containsExactly("pay a", "refund paid a");
    }
}
