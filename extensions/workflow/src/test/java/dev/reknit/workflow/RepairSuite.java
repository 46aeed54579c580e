package dev.reknit.workflow;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.reknit.Key;
import dev.reknit.Step;
import dev.reknit.Workflow;
import dev.reknit.workflow.internal.operator.Operations;
import dev.reknit.workflow.internal.store.Hooks;
import dev.reknit.workflow.internal.store.RunStore;
import dev.reknit.workflow.internal.store.WorkflowCode;
import dev.reknit.workflow.internal.values.Values;
import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Completing steps, and sending and discarding messages, also while the run's owner acts. */
public abstract class RepairSuite extends VirtualTimeFixture {
    private final Flows flows = new Flows();

    record Receipt(String number) {}

    final class Flows {
        final List<Object> seen = new CopyOnWriteArrayList<>();
        volatile Class<?> type = Integer.class;

        @Workflow(name = "collect")
        void collect(@Key String key) {
            while (true) {
                note(Workflows.receive("event", type, Duration.ofDays(9)).orElseThrow());
            }
        }

        @Workflow(name = "bill")
        void bill(@Key String key) {
            note(receipts());
        }

        @Workflow(name = "delegate")
        void delegate(@Key String key) {
            Workflows.startChild(() -> script.saga(key, 1)).await();
        }

        @Step
        List<Receipt> receipts() {
            throw new NullPointerException();
        }

        @Step
        void note(Object value) {
            seen.add(value);
        }
    }

    @BeforeEach
    protected final void serveFlows() {
        Workflows.serve(flows);
    }

    private WorkflowRun blockedBy(String key, Callable<Object> step) {
        script.code = () -> {
            script.act(step);
            throw new IOException("declined");
        };
        WorkflowRun run = start(() -> script.saga(key, 1));
        assertThat(run.state()).isEqualTo(RunState.BLOCKED);
        return run;
    }

    private static Object bug() {
        throw new NullPointerException();
    }

    @ParameterizedTest
    @ValueSource(strings = {"bug", "error", "unsaved"})
    public void completedStep_isNotExecutedAgain_andItsCompensationGetsTheResult(String cause) {
        WorkflowRun run = blockedBy("k", () -> switch (cause) {
            case "bug" -> bug();
            case "error" -> throw new StackOverflowError();
            default -> Thread.currentThread();
        });
        run.retry();
        settle();
        assertThatThrownBy(() -> run.complete("pay", "x")).hasMessageContaining("is act, not pay");
        assertThatThrownBy(() -> run.complete("act", Thread.currentThread()))
                .isInstanceOf(IllegalArgumentException.class);
        store.setPaused(true);
        run.complete("act", new Receipt("R-1"));
        redeploy();
        store.setPaused(false);
        settle();
        assertThat(script.calls).containsExactly("act", "act", "revert Receipt[number=R-1]");
        assertThat(script.keys).hasSize(1);
        assertThat(events.valuesOf(WorkflowCode.WORKFLOW_STEP_COMPLETED)).containsEntry("step", "act");
    }

    @Test
    public void wrongResult_isNeverUsed_andCanBeCorrected() {
        WorkflowRun run = start(() -> flows.bill("k"));
        assertThatThrownBy(() -> run.complete("receipts", "R-1")).isInstanceOf(IllegalArgumentException.class);
        run.forceComplete("receipts", "R-1");
        settle();
        run.complete("receipts", List.of("R-1"));
        settle();
        assertThat(run.state()).isEqualTo(RunState.BLOCKED);
        run.complete("receipts", List.of(new Receipt("R-1")));
        settle();
        assertThat(flows.seen).containsExactly(List.of(new Receipt("R-1")));
    }

    @Test
    public void undoMethodOfAChild_isCompleted_andTheOthersFollow() {
        script.inUndo = RepairSuite::bug;
        script.code = () -> {
            script.pay("a");
            script.pay("b");
            throw new IOException("declined");
        };
        WorkflowRun parent = start(() -> flows.delegate("k"));
        WorkflowRun child = find("saga", "k");
        child.complete("refund", null);
        settle();
        child.complete("refund", null);
        settle();
        assertThat(List.of(child.state(), parent.state())).containsOnly(RunState.FAILED);
        assertThat(script.calls).containsExactly("pay a", "pay b");
    }

    @Test
    public void stepWhoseHandlerHasCalledAnother_needsForce_andNeitherIsRepeated() {
        script.code = () -> {
            try {
                return script.act(RepairSuite::bug);
            } finally {
                script.pay("fee");
            }
        };
        WorkflowRun run = start(this::saga);
        assertThatThrownBy(() -> run.complete("act", 1)).hasMessageContaining("forceComplete");
        run.forceComplete("act", 1);
        assertThat(run.await(MAX_WAIT)).isEqualTo(1);
        assertThat(script.calls).containsExactly("act", "pay fee");
    }

    @Test
    public void stepThatWaitsForItsNextAttempt_isCompleted() {
        WorkflowRun run = start(script::deliver);
        run.complete("deliver", "by hand");
        assertThat(run.await(MAX_WAIT)).isEqualTo("by hand");
        assertThat(script.calls).containsExactly("attempt");
    }

    @Test
    public void runningOrFinishedStep_isNotCompleted() {
        script.code = () -> {
            script.act(() -> {
                assertThatThrownBy(() -> find("saga", "k").complete("act", 1)).hasMessageContaining("is running");
                return 2;
            });
            return bug();
        };
        WorkflowRun run = start(this::saga);
        assertThatThrownBy(() -> run.forceComplete("act", 1)).hasMessageContaining("no step to complete");
    }

    @Test
    public void stepThatCrashesItsProcesses_isCompleted() {
        script.code = () -> script.pay("a");
        restart();
        Workflows.start(this::saga);
        for (int i = 0; i < 5; i++) {
            assertThat(store.claim("saga", "k")).isNotNull();
            restart();
        }
        redeploy();
        WorkflowRun run = find("saga", "k");
        run.complete("pay", "by hand");
        assertThat(run.await(MAX_WAIT)).isEqualTo("by hand");
        assertThat(script.calls).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    public void unreadableMessages_areReportedAndDiscardedInTurn(boolean queued) {
        for (Object each : List.of(1, "a", "b", 2)) {
            send("k", each, queued);
        }
        start(() -> flows.collect("k"));
        for (int i = 0; i < 2; i++) {
            new Operations(store).discard("collect", "k", firstUnread("k"));
            settle();
        }
        assertThat(flows.seen).containsExactly(1, 2);
        assertThat(events.withCode(WorkflowCode.WORKFLOW_BLOCKED)).hasSize(2);
        assertThat(events.withCode(WorkflowCode.WORKFLOW_MESSAGE_DISCARDED)).hasSize(2);
    }

    @Test
    public void queueWithoutARun_isListedAndFreed() {
        Workflows.sendOrStart(() -> flows.collect("k"), "event", "a", "id");
        settle();
        WorkflowRun run = find("collect", "k");
        run.abandon();
        run.delete();
        Operations operator = new Operations(store);
        assertThat(operator.recipients()).containsExactly(new RunStore.Address("collect", "k"));
        operator.discard("collect", "k", firstUnread("k"));
        Workflows.sendOrStart(() -> flows.collect("k"), "event", 1, "id");
        settle();
        assertThat(flows.seen).containsExactly(1);
    }

    @Test
    public void completionBesideARetry_eitherTakesEffectOrIsRejected() {
        sweep(point -> {
            String key = "k" + point;
            script.calls.clear();
            WorkflowRun run = blockedBy(key, () -> script.calls.size() == 1 ? bug() : "own");
            boolean done = race(
                    point,
                    run::retry,
                    operator -> operator.complete("saga", key, "act", Values.PLAIN.encode("given"), false));
            assertThat(script.calls)
                    .isEqualTo(done ? List.of("act", "revert given") : List.of("act", "act", "revert own"));
            return done;
        });
    }

    @ParameterizedTest
    @CsvSource({"true, true", "false, true", "false, false"})
    public void discardBesideTheReceiver_eitherTakesEffectOrIsRejected(boolean queued, boolean hasRun) {
        sweep(point -> {
            String key = "k" + point;
            flows.seen.clear();
            flows.type = Integer.class;
            send(key, "a", queued);
            send(key, 1, queued);
            if (hasRun) {
                start(() -> flows.collect(key));
            }
            String id = firstUnread(key);
            flows.type = Object.class;
            boolean done = race(
                    point,
                    () -> start(() -> flows.collect(key)).retry(),
                    operator -> operator.discard("collect", key, id));
            start(() -> flows.collect(key));
            assertThat(flows.seen).isEqualTo(done ? List.of(1) : List.of("a", 1));
            return done;
        });
    }

    @Test
    public void messageThatItsOwnerHasRead_isNotDiscarded() {
        send("k", 1, false);
        String id = firstUnread("k");
        Hooks.LISTENERS.add((name, key, index, durable) -> {
            if (index == 1 && !durable) {
                try {
                    new Operations(store).discard(name, key, id);
                } catch (IllegalStateException running) {
                    flows.seen.add("rejected");
                }
            }
        });
        start(() -> flows.collect("k"));
        assertThat(flows.seen).containsExactly("rejected", 1);
    }

    @Test
    public void sendBesideTheEndOfTheRun_isReceivedOrRejected() {
        sweep(point -> {
            String key = "k" + point;
            flows.seen.clear();
            WorkflowRun run = start(() -> flows.collect(key));
            boolean done = race(
                    point,
                    run::cancel,
                    operator -> operator.send("collect", key, "event", Values.PLAIN.encode(1), "id"));
            assertThat(flows.seen).hasSize(done ? 1 : 0);
            return done;
        });
    }

    private void send(String key, Object payload, boolean queued) {
        if (queued) {
            Workflows.sendOrStart(() -> flows.collect(key), "event", payload);
        } else {
            Workflows.send("collect", key, "event", payload);
        }
    }

    private String firstUnread(String key) {
        return new Operations(store).pending("collect", key, false).get(0).id();
    }

    /** Lets the owner act later and later, until the operator wins. */
    private static void sweep(Predicate<Integer> operatorWins) {
        int point = 0;
        while (!operatorWins.test(point)) {
            point++;
            assertThat(point).isLessThan(20);
        }
        assertThat(point).isGreaterThan(1);
    }

    /** Lets the owner act before one of the operator's calls of the store, and returns whether the action succeeds. */
    private boolean race(int point, Runnable owner, Consumer<Operations> action) {
        AtomicInteger left = new AtomicInteger(point);
        RunStore interleaved = (RunStore) Proxy.newProxyInstance(
                getClass().getClassLoader(), new Class<?>[] {RunStore.class}, (proxy, method, arguments) -> {
                    // These two run within the operator's commit.
                    if (!List.of("reset", "append").contains(method.getName()) && left.getAndDecrement() == 0) {
                        owner.run();
                        settle();
                    }
                    try {
                        return method.invoke(store, arguments);
                    } catch (InvocationTargetException thrown) {
                        throw thrown.getCause();
                    }
                });
        try {
            action.accept(new Operations(interleaved));
            return true;
        } catch (IllegalStateException rejected) {
            return false;
        } finally {
            settle();
        }
    }
}
