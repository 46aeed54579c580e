package dev.reknit.workflow;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import dev.reknit.RefusedCallException;
import dev.reknit.runtime.Environment;
import dev.reknit.runtime.store.Stores;
import dev.reknit.testkit.RecordedEvents;
import dev.reknit.workflow.internal.Engines;
import dev.reknit.workflow.internal.Hooks;
import dev.reknit.workflow.internal.Registration;
import dev.reknit.workflow.internal.RunStore;
import dev.reknit.workflow.internal.StoredRecord;
import dev.reknit.workflow.internal.StoredRun;
import dev.reknit.workflow.internal.WorkflowCode;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The behavior of workflows on any store. Runs execute on the test's thread, unless a test resumes the registration. */
@Timeout(120)
public abstract class WorkflowSuite {
    static final Duration PATIENCE = Duration.ofSeconds(90);

    final Script script = new Script() {};
    final RecordedEvents events = new RecordedEvents();
    Registration registration;
    RunStore store;
    private Environment environment;
    private Environment.Binding binding;

    static final class Crash extends Error {
        private static final long serialVersionUID = 1;
    }

    static final class Declined extends Exception {
        private static final long serialVersionUID = 1;

        final int code;
        final transient Thread thread;

        Declined(int code, Thread thread, Throwable cause) {
            super("declined with " + code, cause);
            this.code = code;
            this.thread = thread;
        }
    }

    /** Returns an environment whose default store is empty. */
    protected abstract Environment environment() throws Exception;

    @BeforeEach
    protected final void openStore() throws Exception {
        environment = environment();
        environment.add(events);
        binding = environment.bind();
        restart();
    }

    @AfterEach
    protected final void closeStore() {
        Hooks.LISTENERS.clear();
        Stores.of(environment).close();
        environment.remove(events);
        binding.close();
    }

    final void restart() {
        Stores.of(environment).close();
        registration = Engines.register(script);
        store = Engines.stores().get("default");
    }

    static void crash(int record, boolean after, Workflows.Call call) {
        Hooks.LISTENERS.add((name, key, index, durable) -> {
            if (index == record && durable == after) {
                throw new Crash();
            }
        });
        assertThatThrownBy(call::run).isInstanceOf(Crash.class);
        Hooks.LISTENERS.clear();
    }

    final Object run() throws Exception {
        return script.run("k", 1);
    }

    private void retry(String name) {
        assertThat(store.reset(store.find(name, "k"), RunState.WAITING, 0, "retry", Integer.MAX_VALUE))
                .isTrue();
    }

    private static String cancel() {
        Workflows.find("script", "k").orElseThrow().cancel();
        return "result";
    }

    static void until(BooleanSupplier condition) {
        while (!condition.getAsBoolean()) {
            assertThat(Thread.currentThread().isInterrupted()).as("timed out").isFalse();
            Thread.yield();
        }
    }

    final StoredRun parked(String name, String key) {
        until(() -> {
            StoredRun run = store.find(name, key);
            return run.state() == RunState.WAITING && run.due() > store.now() + 60_000;
        });
        return store.find(name, key);
    }

    @Test
    public void crashAtEachRecord_atomicStepActsOnce_othersRepeatWithTheirKey() throws Exception {
        Ledger ledger = new Ledger();
        script.code = () -> script.pay(ledger.deposit(1));
        for (int point = 0; point < 8; point++) {
            String key = "k" + point;
            script.calls.clear();
            crash(point / 2, point % 2 == 1, () -> script.run(key, 1));

            assertThat(script.run(key, 1)).isEqualTo("paid " + (point + 1));
            assertThat(ledger.cents()).isEqualTo(point + 1);
            assertThat(script.calls).hasSize(point == 4 ? 2 : 1);
            assertThat(script.keys).hasSize(point + 1);
        }
        restart();
        assertThat(new Ledger().cents()).isEqualTo(8);
    }

    @Test
    public void crashAtEachRecordOfAFailingRun_compensatesNewestFirst() {
        Ledger ledger = new Ledger();
        script.code = () -> {
            ledger.deposit(5);
            script.pay("a");
            return script.act(() -> {
                throw new IllegalStateException("sold out");
            });
        };
        for (int point = 0; point < 18; point++) {
            String key = "k" + point;
            script.calls.clear();
            crash(point / 2, point % 2 == 1, () -> script.run(key, 1));

            assertThatThrownBy(() -> script.run(key, 1))
                    .isInstanceOf(IllegalStateException.class)
                    .hasMessage("sold out");
            assertThat(script.calls.stream().distinct())
                    .containsExactly("pay a", "act", "revert unknown", "refund paid a");
            assertThat(ledger.cents()).isZero();
        }
    }

    @Test
    public void failedAtomicStep_isRolledBackAndNotUndone() {
        Ledger ledger = new Ledger();
        script.code = () -> {
            ledger.depositAnd(5, () -> {
                throw new IllegalStateException("no");
            });
            return null;
        };
        assertThatThrownBy(this::run).hasMessage("no");
        assertThat(ledger.cents()).isZero();
        assertThat(store.history(store.find("script", "k")))
                .extracting(each -> each.kind().name())
                .containsExactly("START", "ATTEMPT", "FAILURE", "END");
    }

    @Test
    public void durableObject_canBeTheReceiver() {
        Ledger ledger = new Ledger();
        Engines.register(ledger);
        crash(1, true, () -> ledger.depositTwice("k", 2));
        assertThat(ledger.depositTwice("k", 2)).isEqualTo(4);
    }

    @Test
    public void restart_resumesUnasked() {
        script.code = () -> script.pay("a") + script.pay("b");
        crash(1, true, this::run);
        restart();
        registration.resume();

        assertThat(Workflows.find("script", "k").orElseThrow().await(PATIENCE)).isEqualTo("paid apaid b");
        assertThat(script.calls).containsExactly("pay a", "pay b");
    }

    @Test
    public void oneKeyFromManyThreads_runsOnce_andRefusesOtherArguments() throws Exception {
        script.code = () -> script.pay("a");
        ExecutorService pool = Executors.newFixedThreadPool(16);
        try {
            for (Future<Object> each :
                    pool.invokeAll(Collections.<Callable<Object>>nCopies(16, () -> environment.call(this::run)))) {
                assertThat(each.get()).isEqualTo("paid a");
            }
        } finally {
            pool.shutdown();
        }
        assertThat(script.calls).hasSize(1);
        assertThatThrownBy(() -> script.run("k", 2)).hasMessageContaining("other arguments");
    }

    @Test
    public void start_commitsWithItsCaller() {
        Ledger ledger = new Ledger();
        script.code = () -> script.pay("a");
        assertThatThrownBy(() -> ledger.depositAnd(1, () -> {
                    Workflows.start(this::run);
                    throw new IllegalStateException("no");
                }))
                .hasMessage("no");
        assertThat(Workflows.find("script", "k")).isEmpty();

        ledger.depositAnd(1, () -> Workflows.start(this::run));
        restart();
        registration.resume();
        assertThat(Workflows.find("script", "k").orElseThrow().await(PATIENCE)).isEqualTo("paid a");
    }

    @Test
    public void callsThatCannotBeRecorded_areRefused() {
        Ledger ledger = new Ledger();
        assertThatThrownBy(() -> new Script().nap("k")).hasMessageContaining("Workflows.serve");
        assertThatThrownBy(() -> ledger.depositAnd(1, () -> script.nap("k"))).hasMessageContaining("Workflows.start");
        script.code = () -> {
            ledger.clear();
            return null;
        };
        assertThatThrownBy(this::run).isInstanceOf(RefusedCallException.class).hasMessageContaining("@Step");
    }

    @Test
    public void reusedKey_getsNewStepKeys() throws Exception {
        script.code = () -> script.pay("a");
        run();
        assertThat(store.delete(store.find("script", "k"))).isTrue();
        run();
        assertThat(script.keys).hasSize(2);
    }

    @Test
    public void changedCode_blocks_untilTheOldCodeIsBack() throws Exception {
        script.code = () -> script.pay(new LinkedHashSet<>(List.of("a", "b")));
        crash(1, true, this::run);
        Map<String, Callable<Object>> edits = Map.of(
                "twice",
                () -> Script.twice(1),
                "its end",
                () -> null,
                "pay with other arguments",
                () -> script.pay(Set.of("c")));
        edits.forEach((found, code) -> {
            script.code = code;
            assertThatThrownBy(this::run).hasMessageContainingAll("blocked", "has pay", "reaches " + found);
            retry("script");
        });
        script.code = () -> script.pay(new LinkedHashSet<>(List.of("b", "a")));

        assertThat(run()).isEqualTo("paid [a, b]");
        assertThat(script.calls).hasSize(1);
        assertThat(events.withCode(WorkflowCode.WORKFLOW_BLOCKED)).hasSize(3);
    }

    final StoredRun insert(int version) {
        return store.begin(
                new StoredRun(
                        "script", "odd", UUID.randomUUID(), version, RunState.WAITING, 0, 0, 1000, 0, 0, false, ""),
                new StoredRecord(0, 0, StoredRecord.Kind.START, "", 0, 0, "", new byte[] {1}));
    }

    @Test
    public void unreadableRun_isBlocked_andOthersContinue() {
        insert(1);
        registration.resume();
        assertThatThrownBy(() -> Workflows.find("script", "odd").orElseThrow().await(PATIENCE))
                .hasMessageContaining("blocked");
        assertThat(Workflows.start(this::run).await(PATIENCE)).isNull();
    }

    @Test
    public void exception_isTheSameInEachExecution() throws Exception {
        script.code = () -> {
            try {
                return script.act(() -> {
                    throw new Declined(7, Thread.currentThread(), new SQLException("duplicate", "23505"));
                });
            } catch (Declined declined) {
                return script.pay(List.of(
                        declined.getMessage(),
                        declined.code,
                        declined.thread == null,
                        ((SQLException) declined.getCause()).getSQLState()));
            }
        };
        crash(2, true, this::run);
        assertThat(run()).isEqualTo("paid [declined with 7, 7, true, 23505]");
    }

    @Test
    public void unsaveableOrOversizedResult_blocksWithoutRepeatingTheStep() {
        for (Object result : List.of(Stream.of(1), new byte[2 << 20])) {
            script.calls.clear();
            script.code = () -> script.act(() -> result);
            assertThatThrownBy(this::run).hasMessageContaining("result of act cannot be saved");
            retry("script");
            assertThatThrownBy(this::run).hasMessageContaining("result of act cannot be saved");
            cancel();
            assertThatThrownBy(this::run).hasMessageContaining("was cancelled");
            assertThat(script.calls).containsExactly("act", "revert unknown");
            store.delete(store.find("script", "k"));
        }
    }

    @Test
    public void plainClassIsRecorded_andChangedArgumentIsReported() throws Exception {
        script.code = () -> script.pack(new ArrayList<>(List.of("tea"))).get(0).articles;
        crash(1, true, this::run);
        assertThat(run()).isEqualTo(List.of("tea"));
        script.run("other", 1);
        assertThat(events.withCode(WorkflowCode.WORKFLOW_ARGUMENT_CHANGED)).hasSize(1);
    }

    @Test
    public void timeRandomnessAndPrivateOrStaticSteps_areReplayed() {
        crash(3, true, () -> script.inputs("k"));
        assertThat(script.inputs("k")).endsWith("42");
        assertThat(script.calls).hasSize(1);
        assertThat(store.history(store.find("inputs", "k")))
                .extracting(StoredRecord::name)
                .containsSequence("pay", "secret", "twice");
    }

    @Test
    public void retry_keepsCountAndDueTimeAcrossARestart() {
        crash(1, true, () -> script.call("k"));
        long failed = store.history(store.find("call", "k")).get(1).time();
        restart();
        registration.resume();
        assertThat(parked("call", "k").due()).isBetween(failed + 3_500_000, failed + 3_601_000);
        for (int attempts = 1; attempts < 5; attempts++) {
            parked("call", "k");
            assertThat(script.calls).hasSize(attempts);
            retry("call");
        }
        assertThatThrownBy(() -> Workflows.find("call", "k").orElseThrow().await(PATIENCE))
                .hasMessage("busy");
        assertThat(script.calls).hasSize(5);
        assertThat(script.keys).hasSize(1);
    }

    @Test
    public void interruptedCaller_leavesTheRunGoing() throws Exception {
        script.code = () -> script.act(() -> {
            throw new InterruptedException();
        });
        Throwable thrown = catchThrowable(this::run);
        assertThat(Thread.interrupted()).isTrue();
        assertThat(thrown).isInstanceOf(WorkflowException.class);
        script.code = () -> script.act(() -> "done");
        assertThat(run()).isEqualTo("done");
    }

    @Test
    public void fencedExecution_recordsNothing_andRunsNoStepInAHandler() {
        script.code = () -> {
            try {
                return script.act(
                        () -> store.reset(store.find("script", "k"), RunState.BLOCKED, 0, "taken", Integer.MAX_VALUE));
            } finally {
                script.pay("a");
            }
        };
        assertThatThrownBy(this::run).hasMessageContaining("taken");
        assertThat(script.calls).containsExactly("act");
        assertThat(store.history(store.find("script", "k"))).hasSize(1);
    }

    @Test
    public void cancelInASleep_compensates() {
        registration.resume();
        WorkflowRun run = Workflows.start(() -> script.nap("k"));
        parked("nap", "k");
        run.cancel();
        assertThatThrownBy(() -> run.await(PATIENCE)).hasMessageContaining("was cancelled");
        assertThat(script.calls).containsExactly("pay before", "refund paid before");
    }

    @Test
    public void cancelInAStepAndAnUndo_compensates_andAFailedUndoBlocks() {
        script.code = () -> script.pay("a") + script.act(WorkflowSuite::cancel) + script.pay("b");
        script.inUndo = () -> {
            throw new IllegalStateException();
        };
        assertThatThrownBy(this::run).hasMessageContainingAll("blocked", "refund");
        script.inUndo = WorkflowSuite::cancel;
        retry("script");
        assertThatThrownBy(this::run).hasMessageContaining("was cancelled");
        assertThat(script.calls).containsExactly("pay a", "act", "revert result", "refund paid a");
    }

    @Test
    public void cancelAfterACrashInAStep_undoesThatStep() {
        script.code = () -> script.pay("a");
        crash(1, false, this::run);
        cancel();
        assertThatThrownBy(this::run).hasMessageContaining("was cancelled");
        assertThat(script.calls).containsExactly("pay a", "refund unknown");
    }
}
