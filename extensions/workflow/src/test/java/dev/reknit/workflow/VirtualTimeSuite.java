package dev.reknit.workflow;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.reknit.runtime.event.Events;
import dev.reknit.workflow.RunProgress.Activity;
import dev.reknit.workflow.internal.StoredRecord;
import dev.reknit.workflow.internal.StoredRun;
import dev.reknit.workflow.internal.operator.Operations;
import dev.reknit.workflow.internal.store.RunReader;
import dev.reknit.workflow.internal.store.WorkflowCode;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Runs that wait, on any store. No test polls. */
public abstract class VirtualTimeSuite extends VirtualTimeFixture {
    @Test
    public void approval_endsByItsMessageOrItsTimeout() {
        WorkflowRun approved = Workflows.start(() -> office.claim("a"));
        WorkflowRun ignored = Workflows.start(() -> office.claim("b"));
        time.advance(Duration.ofDays(2));
        Workflows.send("expense", "a", "approval", "ann");
        settle();
        assertThat(List.of(approved.state(), ignored.state())).containsExactly(RunState.DONE, RunState.WAITING);

        time.advance(Duration.ofDays(7));

        assertThat(Workflows.find("expense", "b"))
                .as("a run after its retention")
                .isEmpty();
        assertThat(List.of(approved, ignored))
                .map(each -> each.await(Duration.ZERO))
                .containsExactly("ann", "expired");
    }

    @Test
    public void subscription_actsAtEachDueTime() {
        WorkflowRun run = Workflows.start(() -> office.news("ann"));

        time.advance(Duration.ofDays(91));

        assertThat(office.calls)
                .containsExactly(
                        "mail 2000-01-01T00:00:00Z",
                        "mail 2000-01-31T00:00:00Z",
                        "mail 2000-03-01T00:00:00Z",
                        "mail 2000-03-31T00:00:00Z");
        Workflows.send("news", "ann", "stop", true);
        settle();
        assertThat(run.state()).isEqualTo(RunState.DONE);
        assertThat(time.now()).isEqualTo(Duration.ofDays(91));
    }

    @Test
    public void fanOut_calledDirectly_movesTheTimeOnlyAsFarAsItsChildrenNeed() {
        assertThat(office.fanOut("k", List.of(5, 1, 3, 2, 4))).isEqualTo(15);
        assertThat(time.now()).isEqualTo(Duration.ofHours(5));
    }

    @Test
    public void saga_retriesAtItsDelays_andThenCompensates() {
        office.outages = 9;
        WorkflowRun run = Workflows.start(() -> office.trip("k"));
        time.advance(Duration.ofMillis(7999));
        assertThat(office.calls).containsExactly("book hotel", "book car", "fly");
        assertThat(run.progress())
                .isEqualTo(new RunProgress(
                        Activity.RETRYING,
                        "fly",
                        Optional.of(time.instant().plusMillis(1)),
                        List.of("book", "book"),
                        List.of()));
        time.advance(Duration.ofMillis(1));
        assertThat(office.calls).hasSize(4);

        assertThatThrownBy(() -> run.await(Duration.ofHours(1))).hasMessage("no flight");

        assertThat(time.now()).isEqualTo(Duration.ofSeconds(8 + 16 + 32));
        assertThat(office.calls).endsWith("fly", "fly", "fly", "fly", "unbook car", "unbook hotel");
        assertThat(run.progress())
                .extracting(RunProgress::activity, RunProgress::name)
                .containsExactly(Activity.STOPPED, "fly");
        assertThat(new Operations(store).report("trip", "k").summary().step()).isEqualTo("fly");
    }

    @Test
    public void timeoutOfAwait_passesInVirtualTime() {
        WorkflowRun run = Workflows.start(() -> office.claim("k"));
        assertThatThrownBy(() -> run.await(Duration.ofDays(1))).hasMessageContaining("has not ended");
        assertThat(time.now()).isEqualTo(Duration.ofDays(1));
        assertThat(run.await(Duration.ofDays(2))).isEqualTo("expired");
    }

    @Test
    public void advanceToNext_stopsAtTheNextRun() {
        WorkflowRun run = Workflows.start(() -> script.nap("k"));
        settle();
        assertThat(run.progress().activity()).isEqualTo(Activity.SLEEPING);
        for (int stops = 0; !run.state().hasEnded(); stops++) {
            assertThat(stops).as("stops for the first checkpoints of the store").isLessThan(20);
            assertThat(time.advanceToNext()).isTrue();
        }
        assertThat(time.now()).isEqualTo(Duration.ofHours(1));
    }

    @Test
    public void stepThatSleepsOnTheClock_waitsForTheTest() {
        script.code = () -> script.act(() -> {
            environment.clock().sleep(Duration.ofMinutes(1).toNanos());
            long end = environment.clock().nanoTime() + Duration.ofMinutes(1).toNanos();
            while (end - environment.clock().nanoTime() > 0) {
                environment.clock().park(end - environment.clock().nanoTime());
            }
            return "rested";
        });
        WorkflowRun run = Workflows.start(this::run);
        time.advance(Duration.ofSeconds(119));
        assertThat(run.progress())
                .extracting(RunProgress::activity, RunProgress::name)
                .containsExactly(Activity.EXECUTING, "act");
        time.advance(Duration.ofSeconds(1));
        assertThat(run.state()).isEqualTo(RunState.DONE);
    }

    @Test
    public void timeoutOfAStep_firesInVirtualTime() {
        WorkflowRun run = Workflows.start(() -> office.poll("k"));
        time.advance(Duration.ofSeconds(61));
        assertThat(office.calls).hasSize(2);
        assertThatThrownBy(() -> run.await(Duration.ofHours(1))).isInstanceOf(dev.reknit.TimeoutException.class);
        assertThat(time.now()).isEqualTo(Duration.ofSeconds(121));
    }

    @Test
    public void idleProcess_rarelyCountsALargeStore() {
        settle();
        Script.commit(() -> IntStream.range(0, 2000).forEach(i -> queue("k" + i)));
        time.advance(Duration.ofSeconds(10));
        assertThat(queuedByMeter()).isEqualTo(2000);
        queue("one more");

        time.advance(Duration.ofSeconds(20));
        assertThat(queuedByMeter()).isEqualTo(2000);
        time.advance(Duration.ofSeconds(10));
        assertThat(queuedByMeter()).isEqualTo(2001);
    }

    private void queue(String key) {
        store.begin(
                new StoredRun("elsewhere", key, UUID.randomUUID(), 1, RunState.WAITING, 0, 0, 1000, 0, 0, false, ""),
                new StoredRecord(0, 0, StoredRecord.Kind.START, "", 0, 0, "", new byte[0]));
    }

    private long queuedByMeter() {
        return environment.metrics().meters().stream()
                .filter(each -> each.toString().contains("elsewhere"))
                .mapToLong(each -> each.value())
                .sum();
    }

    @Test
    public void waitInHelpersAndLambdas_holdsNoThread_andAReplayIsRecognizable() {
        List<WorkflowRun> runs = IntStream.range(0, SLOW ? 1100 : 40)
                .mapToObj(i -> Workflows.start(() -> office.review(i)))
                .toList();
        settle();
        assertThat(time.sleepers()).isZero();
        assertThat(runs).map(WorkflowRun::state).containsOnly(RunState.WAITING);
        assertThat(runs.get(0).progress().name()).isEqualTo("manager");

        Workflows.send("review", 0, "manager", true);
        settle();
        assertThat(runs.get(0).progress())
                .isEqualTo(new RunProgress(
                        Activity.RECEIVING,
                        "finance",
                        Optional.of(time.instant().plus(Duration.ofDays(3))),
                        List.of("note", "note"),
                        List.of()));
        Workflows.send("review", 0, "finance", true);

        assertThat(runs.get(0).await(Duration.ZERO)).isEqualTo(true);
        assertThat(office.bodies).hasValue(runs.size() + 2);
        assertThat(office.calls).containsOnlyOnce("log 0", "ask manager 0", "ask finance 0");
        assertThat(Workflows.isReplaying()).isFalse();
    }

    @Test
    public void waitUnderAHelpersFinallyOrMonitor_keepsItsThread_andStillFollowsTheTime() {
        WorkflowRun run = start(() -> office.guarded("k"));
        assertThat(time.sleepers()).isOne();
        assertThat(office.calls).isEmpty();

        Workflows.send("guarded", "k", "word", true);
        settle();
        assertThat(office.calls).containsExactly("finally");
        assertThat(time.sleepers()).isOne();
        time.advance(Duration.ofHours(1));

        assertThat(run.state()).isEqualTo(RunState.DONE);
        assertThat(office.bodies).hasValue(1);
    }

    @Test
    public void shutdown_releasesARunThatWaitsOnItsThread_withoutMovingTheTime() {
        start(() -> office.guarded("k"));
        restart();
        assertThat(time.sleepers()).isZero();
        assertThat(time.now()).isZero();
    }

    @Test
    public void unreadMessages_areShown_andReportedAtTheEndAndAtTheExpiry() {
        Workflows.send("expense", "k", "aproval", "misspelt");
        WorkflowRun run = start(() -> office.claim("k"));
        assertThat(run.progress().unreadMessages()).containsExactly("aproval");
        Script.atomically(() -> List.of(
                Workflows.send("expense", "k", "approval", "ann"), Workflows.send("expense", "k", "approval", "bob")));
        settle();

        assertThat(run.await(Duration.ZERO)).isEqualTo("ann");
        assertThat(new Operations(store).unread("expense", "k"))
                .map(RunReader.Unread::name)
                .containsExactly("aproval", "approval");
        assertThat(reported(WorkflowCode.WORKFLOW_MESSAGE_UNREAD)).containsExactly("k aproval 1", "k approval 1");
        assertThat(reported(WorkflowCode.WORKFLOW_MESSAGE_EXPIRED)).isEmpty();

        time.advance(Duration.ofHours(25));
        assertThat(reported(WorkflowCode.WORKFLOW_MESSAGE_EXPIRED))
                .containsExactlyInAnyOrder("k aproval 1", "k approval 1");
    }

    @Test
    public void messageDuringTheLastStep_isReported_andAReceivedOneIsNot() {
        script.code = () -> {
            Workflows.receive("withdrawal", int.class, Duration.ofDays(1));
            return script.act(() -> Workflows.send("script", "k", "withdrawal", 2));
        };
        Workflows.send("script", "k", "withdrawal", 1);
        assertThat(start(this::run).await(Duration.ZERO)).isEqualTo(Delivery.ACCEPTED);
        assertThat(reported(WorkflowCode.WORKFLOW_MESSAGE_UNREAD)).containsExactly("k withdrawal 1");
    }

    @Test
    public void messagesWithoutARun_orOfAnAbandonedRun_areReported() {
        List.of("ann", "bob").forEach(each -> Workflows.send("expense", "never", "approval", each));
        Workflows.send("expense", "dropped", "other", "ann");
        start(() -> office.claim("dropped")).abandon();
        assertThat(reported(WorkflowCode.WORKFLOW_MESSAGE_UNREAD)).containsExactly("dropped other 1");
        assertThat(new Operations(store).unread("expense", "never")).hasSize(2);

        time.advance(Duration.ofHours(25));

        assertThat(reported(WorkflowCode.WORKFLOW_MESSAGE_EXPIRED))
                .containsExactlyInAnyOrder("never approval 2", "dropped other 1");
    }

    private List<String> reported(WorkflowCode code) {
        return events.withCode(code).stream()
                .map(Events::values)
                .map(each -> each.get("key") + " " + each.get("name") + " " + each.get("messages"))
                .toList();
    }
}
