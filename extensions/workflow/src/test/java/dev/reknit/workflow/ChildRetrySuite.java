package dev.reknit.workflow;

import static dev.reknit.workflow.Family.HOUR;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.reknit.workflow.internal.operator.Operations;
import dev.reknit.workflow.internal.store.WorkflowCode;
import dev.reknit.workflow.testing.WorkflowHistories;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Retries and waits of a parent, on any store. */
public abstract class ChildRetrySuite extends BatchFixture {
    private ChildRun<Integer> convert(String file) {
        return Workflows.startChild(() -> batches.convert(file));
    }

    /** Retries a parent that stops again, and returns the reason that both the command line and the log give. */
    private String retryInVain(WorkflowRun run) {
        RunState before = run.state();
        String reason = new Operations(store).whyChildIsNotRetried(run.name(), run.key(), false);
        run.retry();
        settle();
        assertThat(run.state()).isEqualTo(before);
        assertThat(events.withCode(WorkflowCode.WORKFLOW_CHILD_NOT_RETRIED))
                .singleElement()
                .asString()
                .contains(reason.substring(reason.lastIndexOf('"') + 1));
        return reason;
    }

    private static int pagesOrZero(ChildRun<Integer> child) {
        try {
            return child.await();
        } catch (UncheckedIOException skipped) {
            return 0;
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    public void retry_repeatsOnlyTheFailedStepsOfAllFailedChildren(boolean blocks, @TempDir Path files)
            throws IOException {
        WorkflowRun run = afterOutage(blocks, () -> batches.convertAll("a", "bb", "ccc"), "write bb", "write ccc");
        assertThat(run.state()).isEqualTo(blocks ? RunState.BLOCKED : RunState.FAILED);
        assertThat(run.progress().name()).isEqualTo("child convert");
        time.advance(blocks ? Duration.ofDays(3) : HOUR);
        assertThat(batches.calls).isEmpty();

        run.retry();
        assertThat(run.await(HOUR)).isEqualTo(6);
        WorkflowHistories.save(run, files.resolve("history"));
        WorkflowHistories.replay(files.resolve("history"));
        assertThat(batches.calls).containsExactlyInAnyOrder("write bb", "write ccc", "save 3", "save 6");
        assertThat(batches.keys.get("write bb")).hasSize(1);
    }

    @Test
    public void blockedParentWithAnUndoMethod_retriesItsChild() {
        WorkflowRun run = afterOutage(
                true,
                () -> {
                    family.hold("seat");
                    return convert("a").await();
                },
                "write a");
        run.retry();
        assertThat(run.await(HOUR)).isEqualTo(1);
        assertThat(family.calls).containsExactly("hold seat");
    }

    @Test
    public void retryDuringTheOutage_makesOneAttempt_andCanBeRepeated() {
        WorkflowRun run = afterOutage(false, () -> convert("a").await(), "write a");
        batches.down.add("write a");
        run.retry();
        assertThatThrownBy(() -> run.await(HOUR)).isInstanceOf(UncheckedIOException.class);
        batches.down.clear();
        assertThat(Workflows.runs().inState(RunState.FAILED).retry()).isOne();
        assertThat(run.await(HOUR)).isEqualTo(1);
        assertThat(batches.calls).containsExactly("write a", "write a");
    }

    @Test
    public void failuresThatTheBodyHasHandled_stay() {
        WorkflowRun run = afterOutage(
                false,
                () -> {
                    var optional = convert("a");
                    var needed = convert("bb");
                    Workflows.awaitFirst(List.of(needed), HOUR);
                    int pages = pagesOrZero(optional);
                    try {
                        batches.call("notify");
                    } catch (UncheckedIOException ignored) {
                        pages += 10;
                    }
                    return pages + needed.await();
                },
                "write a",
                "write bb",
                "notify");
        run.retry();
        assertThat(run.await(HOUR)).isEqualTo(12);
        assertThat(batches.calls).containsExactly("write bb");
    }

    @Test
    public void bodyThatThrowsItsLastFailure_keepsTheResultsOfEarlierRetries() {
        WorkflowRun run = afterOutage(
                false,
                () -> {
                    RuntimeException last = null;
                    for (var child : List.of(convert("a"), convert("bb"))) {
                        try {
                            child.await();
                        } catch (UncheckedIOException failure) {
                            last = new IllegalStateException("at " + batches.now(), failure);
                            Workflows.publish("incomplete");
                        }
                    }
                    if (last != null) {
                        throw last;
                    }
                    return "complete";
                },
                "write a",
                "write bb");
        assertThat(run.reason()).contains("at 2000-");
        run.retry();
        settle();
        run.retry();
        assertThat(run.await(HOUR)).isEqualTo("complete");
        assertThat(batches.calls).containsExactly("write bb", "write a");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    public void retryPastTheStepsOfAHandler_mustBeForced(boolean blocks) {
        WorkflowRun run = afterOutage(
                blocks,
                () -> {
                    try {
                        convert("a").await();
                        batches.call("ship");
                        return "shipped";
                    } finally {
                        batches.call("unlock");
                    }
                },
                "write a");
        assertThat(retryInVain(run)).contains("child convert", "has called call", "--force");
        assertThat(batches.calls).isEmpty();

        run.forceRetry();
        assertThat(run.await(HOUR)).isEqualTo("shipped");
        assertThat(batches.calls).containsExactly("write a", "ship");
        assertThat(batches.keys.get("ship")).isNotEqualTo(batches.keys.get("unlock"));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    public void deployedHandler_completesTheParentWithoutRepeatingItsChild(boolean blocks) {
        WorkflowRun run = afterOutage(blocks, () -> convert("a").await(), "write a");
        batches.body = () -> pagesOrZero(convert("a"));
        if (!blocks) {
            run.retry();
        }
        time.advance(HOUR);
        assertThat(run.await(HOUR)).isEqualTo(0);
        assertThat(batches.calls).isEmpty();
    }

    @Test
    public void childOfAHandler_keepsItsOutcomeAfterAForcedRetry() {
        WorkflowRun run = afterOutage(
                false,
                () -> {
                    try {
                        return convert("a").await();
                    } finally {
                        convert("report").await();
                    }
                },
                "write a");
        run.forceRetry();
        assertThat(run.await(HOUR)).isEqualTo(1);
        assertThat(batches.calls).containsExactly("write a");
    }

    @Test
    public void stepAndChildThatHaveBothFailed_areEachRepeatedOnce() {
        WorkflowRun run = afterOutage(
                true,
                () -> {
                    var child = convert("a");
                    try {
                        batches.call("notify");
                        return "done";
                    } finally {
                        child.await();
                    }
                },
                "write a",
                "notify");
        for (int i = 0; i < 3 && run.state() == RunState.BLOCKED; i++) {
            run.retry();
            settle();
        }
        assertThat(run.await(HOUR)).isEqualTo("done");
        assertThat(batches.calls).containsExactly("write a", "notify");
    }

    @Test
    public void compensatedChild_isNamedAndNeverResumed() {
        WorkflowRun run = afterOutage(
                false, () -> Workflows.startChild(() -> family.quote("s", -1)).await());
        assertThat(retryInVain(run)).contains("child quote", "compensated");
        run.forceRetry();
        assertThatThrownBy(() -> run.await(HOUR)).isInstanceOf(Family.SoldOut.class);
        assertThat(family.calls).containsExactly("hold s", "release s");
    }

    @Test
    public void childWithAKey_stillFreesItAfterKeep() {
        WorkflowRun run = afterOutage(
                false, () -> Workflows.startChild(() -> batches.named("a")).await(), "write a");
        time.advance(Duration.ofDays(1));
        assertThat(start(() -> batches.failing("next day")).state()).isEqualTo(RunState.DONE);
        assertThat(retryInVain(run)).contains("child named \"a\"", "expired");
    }

    @Test
    public void retry_reachesAGrandchild_throughAChildThatContinues() {
        WorkflowRun run = afterOutage(
                false, () -> Workflows.startChild(() -> batches.folder("a", 3)).await(), "write a2");
        time.advance(Duration.ofDays(3));
        run.retry();
        assertThat(run.await(HOUR)).isEqualTo(2);
        assertThat(batches.calls).containsExactly("write a2", "read a1", "write a1");
    }

    @Test
    public void childThatIsDoneButNotAwaited_isNoCompensation() {
        WorkflowRun run = afterOutage(
                false,
                () -> {
                    var child = convert("a");
                    Workflows.sleep(HOUR);
                    batches.call("notify");
                    return child.await();
                },
                "notify");
        run.retry();
        assertThat(run.await(HOUR)).isEqualTo(1);
        assertThat(batches.calls).containsExactly("notify");
    }

    @Test
    public void failedParentThatNeverAwaitsItsChild_freesItsKeyAfterKeep() {
        afterOutage(
                false,
                () -> {
                    convert("a");
                    Workflows.sleep(HOUR);
                    batches.call("notify");
                    return "done";
                },
                "notify");
        time.advance(Duration.ofDays(2));
        assertThat(start(() -> batches.failing("k")).await(Duration.ofHours(2))).isEqualTo("done");
    }

    @Test
    public void parentThatFailsBeforeItHasAllOutcomes_freesItsKeyAfterKeep() {
        afterOutage(
                false,
                () -> {
                    var first = convert("a");
                    var second = Workflows.startChild(() -> batches.pause(60));
                    Workflows.sleep(HOUR);
                    int pages = first.await();
                    second.await();
                    return pages;
                },
                "write a");
        time.advance(Duration.ofDays(2));
        assertThat(start(() -> batches.failing("k")).await(Duration.ofHours(2))).isEqualTo(1);
    }

    /** A body that kept its thread would also keep its variables, so the limit would not bound the heap. */
    @Test
    public void parentWithALimit_leavesItsBodyInEachWait() {
        start(() -> batches.serial("a", 20, 20)).await(HOUR);
        assertThat(batches.executions).hasValueGreaterThan(20);
    }

    @Test
    public void parentsWithManyChildren_obeyTheirLimit() {
        start(() -> batches.serial("a", 7, 20));
        start(() -> batches.serial("b", 7, 22)).await(HOUR);
        assertThat(batches.calls).containsExactly("enter a", "leave a", "enter b", "leave b");
    }

    @Test
    public void waitForAChild_alwaysHasAnEnd_andThePublishedValueOutlivesTheRun() {
        WorkflowRun run = startBody(() -> {
            var child = Workflows.startChild(() -> family.quote("s", 2));
            Workflows.publish("asked");
            Workflows.awaitFirst(List.of(child), HOUR);
            return child.await().seller();
        });
        assertThat(run.progress().until()).contains(time.instant().plus(HOUR));
        time.advance(HOUR);
        assertThat(run.progress().until()).contains(time.instant().plus(Duration.ofDays(365_000)));
        time.advance(Duration.ofDays(3));
        assertThat(Workflows.find("script", "k")).isEmpty();
        assertThat(run.published(String.class)).contains("asked");
    }
}
