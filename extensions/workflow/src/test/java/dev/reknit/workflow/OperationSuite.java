package dev.reknit.workflow;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import dev.reknit.runtime.event.Event;
import dev.reknit.runtime.event.Listener;
import dev.reknit.runtime.internal.LoggedFailure;
import dev.reknit.workflow.internal.operator.Operations;
import dev.reknit.workflow.internal.store.RunReader;
import dev.reknit.workflow.internal.store.RunReader.Activity;
import dev.reknit.workflow.internal.store.RunReader.Summary;
import dev.reknit.workflow.internal.store.WorkflowCode;
import dev.reknit.workflow.testing.WorkflowCrashes;
import java.io.IOException;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Diagnosing, healing and controlling runs, on any store. */
public abstract class OperationSuite extends DeskFixture {
    private static Object fail(Exception failure) throws Exception {
        throw failure;
    }

    private void awaitState(String name, String key, RunState state) {
        until(() -> store.find(name, key).state() == state);
    }

    @Test
    public void sqlException_hasItsStateInEachExecution() throws Exception {
        script.code = () -> {
            try {
                return script.act(() -> fail(new SQLException("duplicate key", "23505", 7)));
            } catch (SQLException duplicate) {
                return script.pay(duplicate.getSQLState() + " " + duplicate.getErrorCode());
            }
        };
        assertThat(WorkflowCrashes.atEachRecord(this::run)).isEqualTo("paid 23505 7");
    }

    @Test
    public void failedRun_showsMessageAndStackTrace_andIsRetainedForARetry() {
        List<Throwable> logged = new CopyOnWriteArrayList<>();
        environment.add(
                (Listener) event -> Stream.ofNullable(LoggedFailure.of(event)).forEach(logged::add));
        AtomicReference<String> address = new AtomicReference<>();
        desk.work = () -> address.get() == null
                ? fail(new IOException("no address"))
                : address.get().strip();
        resume();
        WorkflowRun run = Workflows.start(() -> desk.narrow(1));
        until(() -> !logged.isEmpty());

        assertThat(logged).singleElement().isInstanceOf(IOException.class);
        assertThat(run.reason()).isEqualTo("java.io.IOException: no address");
        assertThat(new Operations(store).report("narrow", "1").records())
                .last()
                .extracting(RunReader.Detail::trace)
                .asString()
                .contains("no address", "at dev.reknit.workflow.OperationSuite");
        assertThat(store.find("narrow", "1").due() - store.now())
                .isGreaterThan(Duration.ofDays(29).toMillis());

        advance(Duration.ofDays(3));
        assertThat(store.purge(10)).isZero();
        address.set(" ann ");
        run.retry();
        assertThat(run.await(MAX_WAIT)).isEqualTo("ann");
    }

    @Test
    public void failedAttemptsAndUndoMethods_showTheirMessages() {
        resume();
        Workflows.start(() -> script.call("k"));
        parked("call", "k");
        assertThat(summary("call", "k"))
                .extracting(Summary::activity, Summary::step, Summary::attempt, Summary::error, Summary::message)
                .containsExactly(Activity.RETRYING, "call", 1, "java.io.IOException", "busy");

        script.code = () -> fail(new IOException(script.pay("a")));
        script.inUndo = () -> {
            throw new IllegalStateException("bank is closed");
        };
        assertThatThrownBy(this::saga).hasMessageContaining("blocked");
        assertThat(find("saga", "k").reason()).endsWith("has failed (java.lang.IllegalStateException): bank is closed");
        assertThat(store.find("saga", "k").reason()).doesNotContain("bank");
    }

    @Test
    public void unservedRuns_areReportedAtTheStart_evenIfNotDue() {
        resume();
        Workflows.start(() -> desk.approve("k"));
        parked("approve", "k");
        restart();
        advance(Duration.ofSeconds(3));
        until(() -> !events.withCode(WorkflowCode.WORKFLOW_UNSERVED).isEmpty());
        assertThat(events.valuesOf(WorkflowCode.WORKFLOW_UNSERVED)).containsEntry("workflow", "approve");
    }

    @Test
    public void bugInAResumedBody_blocksWithoutARefund_andAFixHeals() {
        script.code = () -> script.pay("a");
        crash(1, true, this::run);
        script.code = () -> script.pay("a").substring(99);
        assertThatThrownBy(this::run).hasMessageContainingAll("blocked", "StringIndexOutOfBounds", "by itself");
        assertThat(script.calls).containsExactly("pay a");

        script.code = () -> script.pay("a").substring(5);
        outage(Duration.ZERO);
        resume();
        awaitState("script", "k", RunState.DONE);
        assertThat(script.calls).containsExactly("pay a");
    }

    @Test
    public void mismatch_isRetriedWithAGrowingDelay_andReportedOnce() {
        script.code = () -> script.pay("a");
        crash(1, true, this::run);
        script.code = () -> Script.twice(1);
        resume();
        awaitState("script", "k", RunState.BLOCKED);
        long epoch = store.find("script", "k").epoch();

        advance(Duration.ofMinutes(1));
        until(() -> store.find("script", "k").due() > store.now() + 30_000);
        assertThat(store.find("script", "k").epoch()).isGreaterThan(epoch);
        assertThat(events.withCode(WorkflowCode.WORKFLOW_BLOCKED)).hasSize(1);

        script.code = () -> script.pay("a");
        advance(Duration.ofMinutes(5));
        awaitState("script", "k", RunState.DONE);
        assertThat(kinds("script", "k")).containsExactly("START", "RESULT", "BLOCK", "END");
    }

    @Test
    public void unsaveableResult_isRepeatedByAnOperatorsRetry() throws Exception {
        AtomicReference<Object> result = new AtomicReference<>(Stream.empty());
        script.code = () -> script.pay(script.act(result::get));
        assertThatThrownBy(this::run).hasMessageContaining("cannot be saved");
        result.set("fixed");
        find("script", "k").retry();
        crash(4, true, this::run);

        assertThat(run()).isEqualTo("paid fixed");
        assertThat(script.calls).containsExactly("act", "act", "pay fixed");
    }

    @Test
    public void unsaveableResultOfAnAtomicStep_isRolledBack() throws Exception {
        Ledger ledger = new Ledger();
        AtomicReference<Object> result = new AtomicReference<>(Stream.empty());
        script.code = () -> ledger.depositFor(result::get);
        assertThatThrownBy(this::run).hasMessageContaining("cannot be saved");
        assertThat(ledger.cents()).isZero();
        result.set("fixed");
        find("script", "k").retry();

        assertThat(run()).isEqualTo("fixed");
        assertThat(ledger.cents()).isOne();
    }

    @Test
    public void cancelledRun_freesItsKeyAtOnce_afterItsCompensation() {
        resume();
        WorkflowRun first = Workflows.start(() -> desk.approve("k"));
        parked("approve", "k");
        first.cancel();
        WorkflowRun second = Workflows.start(() -> desk.approve("k"));
        Workflows.send("approve", "k", "approval", new Desk.Approval("ann", 1));

        assertThat(second.await(MAX_WAIT)).isEqualTo("ann");
        assertThat(desk.calls).containsExactly("reserve k", "release k", "reserve k");
    }

    @Test
    public void failedRun_freesItsKeyOnlyIfItsWorkflowSaysSo_andTheStartCommits() throws Exception {
        desk.work = () -> fail(new IOException("down"));
        assertThatThrownBy(() -> desk.again("k", 1)).hasMessage("down");
        assertThatThrownBy(() -> desk.narrow(1)).hasMessage("down");
        desk.work = () -> "up";
        assertThatThrownBy(() -> Script.atomically(() -> {
                    Workflows.start(() -> desk.again("k", 2));
                    throw new IllegalStateException("no");
                }))
                .hasMessage("no");
        assertThat(find("again", "k").state()).isEqualTo(RunState.FAILED);

        Script.atomically(() -> Workflows.start(() -> desk.again("k", 2)));
        assertThat(desk.again("k", 2)).isEqualTo("up");
        assertThatThrownBy(() -> desk.narrow(1)).hasMessage("down");
    }

    @Test
    public void hangingStep_isShownWithItsOwner_andLearnsOfACancellation() {
        script.code = () -> script.act(() -> {
            until(Workflows::isCancelled);
            return "stopped";
        });
        resume();
        WorkflowRun run = Workflows.start(this::run);
        until(() -> script.calls.contains("act"));
        advance(Duration.ofSeconds(2));
        until(() -> summary("script", "k").step().equals("act"));
        assertThat(summary("script", "k").owner())
                .startsWith("process " + ProcessHandle.current().pid());

        run.cancel();
        advance(Duration.ofSeconds(1));
        assertThatThrownBy(() -> run.await(MAX_WAIT)).hasMessageContaining("was cancelled");
        assertThat(script.calls).containsExactly("act", "revert stopped");
        assertThat(Workflows.isCancelled()).isFalse();
    }

    @Test
    public void backlogs_stayWithinTheirLimits_andStarveNoOtherWorkflow() {
        CompletableFuture<Object> end = new CompletableFuture<>();
        desk.work = end::join;
        List<WorkflowRun> backlog = IntStream.range(0, 44)
                .mapToObj(i -> Workflows.start(() -> {
                    Object unused = i < 36 ? desk.crowd(i) : desk.narrow(i);
                }))
                .toList();
        resume();
        try {
            until(() -> store.list(null, RunState.RUNNING, "", "", 99).size() == 32 + 2);
            assertThat(Workflows.start(this::run).await(MAX_WAIT)).isNull();
            assertThat(store.list("narrow", RunState.WAITING, "", "", 99)).hasSize(6);
        } finally {
            end.complete("done");
        }
        assertThat(backlog).map(each -> each.await(MAX_WAIT)).containsOnly("done");
        assertThat(events.of(Event.PolicyWithoutEffect.class))
                .as("warnings about the key")
                .isEmpty();
    }

    @Test
    public void instanceThatOnlyStarts_executesNothing() {
        environment.configuration().set("reknit.store.default.workflows.execute", "off");
        script.code = () -> script.pay("a");
        outage(Duration.ZERO);
        resume();
        WorkflowRun run = Workflows.start(this::run);
        assertThatThrownBy(() -> run.await(Duration.ofMillis(500))).hasMessageContaining("has not ended");
        assertThat(store.find("script", "k").epoch()).isZero();

        environment.configuration().remove("reknit.store.default.workflows.execute");
        outage(Duration.ZERO);
        resume();
        assertThat(find("script", "k").await(MAX_WAIT)).isEqualTo("paid a");
    }

    @Test
    public void selection_listsAndChangesRunsInBulk() throws Exception {
        desk.work = () -> fail(new IOException("down"));
        catchThrowable(() -> desk.again("old", 1));
        advance(Duration.ofHours(2));
        Instant hourAgo = in(Duration.ofHours(-1));
        for (String key : List.of("b-1", "a-2", "a%3")) {
            catchThrowable(() -> desk.again(key, 1));
            advance(Duration.ofSeconds(1));
        }
        run();
        Workflows.start(() -> desk.approve("queued"));
        RunSelection failed = Workflows.runs().inState(RunState.FAILED);

        assertThat(failed.changedSince(hourAgo).list(9)).map(WorkflowRun::key).containsExactly("a%3", "a-2", "b-1");
        assertThat(failed.list(2))
                .map(WorkflowRun::reason)
                .containsExactly("java.io.IOException: down", "java.io.IOException: down");
        assertThat(Workflows.runs().keyContaining("%").list(9)).hasSize(1);
        assertThat(failed.keyContaining("-").retry()).isEqualTo(2);
        assertThat(Workflows.runs().named("approve").cancel()).isOne();
        assertThat(Workflows.runs().delete()).isEqualTo(3);
        assertThat(Workflows.runs().named("again").abandon()).isEqualTo(2);
        assertThatThrownBy(() -> desk.again("b-1", 1)).hasMessageContaining("Delete it");
    }
}
