package dev.reknit.workflow;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import dev.reknit.RefusedCallException;
import dev.reknit.workflow.internal.Engines;
import dev.reknit.workflow.internal.StoredRecord;
import dev.reknit.workflow.internal.operator.Operations;
import dev.reknit.workflow.internal.store.WorkflowCode;
import dev.reknit.workflow.testing.WorkflowCrashes;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Recording, replay and compensation on any store. */
public abstract class WorkflowSuite extends StoreFixture {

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
            crash(point / 2, point % 2 == 1, () -> script.saga(key, 1));

            assertThatThrownBy(() -> script.saga(key, 1))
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
    public void restart_resumesRunsAutomatically() {
        script.code = () -> script.pay("a") + script.pay("b");
        crash(1, true, this::run);
        restart();
        registration.resume();

        assertThat(Workflows.find("script", "k").orElseThrow().await(MAX_WAIT)).isEqualTo("paid apaid b");
        assertThat(script.calls).containsExactly("pay a", "pay b");
    }

    @Test
    public void oneKeyFromManyThreads_runsOnce_andRejectsOtherArguments() throws Exception {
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
        assertThat(Workflows.find("script", "k").orElseThrow().await(MAX_WAIT)).isEqualTo("paid a");
    }

    @Test
    public void openTransactionsThatStartRuns_blockNeitherEachOtherNorOtherRuns() throws Exception {
        CountDownLatch started = new CountDownLatch(2);
        CompletableFuture<Boolean> commit = new CompletableFuture<>();
        List<CompletableFuture<Boolean>> transactions = Stream.of("a", "b")
                .map(prefix -> inThread(() -> Script.atomically(() -> {
                    IntStream.range(0, 32).forEach(i -> Workflows.start(() -> script.run(prefix + i, 1)));
                    started.countDown();
                    return commit.join();
                })))
                .toList();
        try {
            until(() -> started.getCount() == 0 || transactions.stream().anyMatch(Future::isDone));
            run();
            assertThat(Workflows.find("script", "a0")).isEmpty();
        } finally {
            commit.complete(true);
        }
        transactions.forEach(CompletableFuture::join);
        restart();
        assertThat(store.list("script", RunState.WAITING, "", "", 100)).hasSize(64);
    }

    @Test
    public void oneKeyStartedInManyTransactions_isOneRun() {
        script.code = () -> script.pay("a");
        registration.resume();
        List<CompletableFuture<WorkflowRun>> starts = IntStream.range(0, 8)
                .mapToObj(i -> inThread(() -> Script.atomically(() -> Workflows.start(this::run))))
                .toList();
        assertThat(starts).extracting(each -> each.join().await(MAX_WAIT)).containsOnly("paid a");
        assertThat(script.calls).hasSize(1);
    }

    @Test
    public void oneKeyStartedTwiceInATransaction_comparesTheArguments() {
        Script.atomically(() -> {
            Workflows.start(this::run);
            assertThatThrownBy(() -> Workflows.start(() -> script.run("k", 2))).hasMessageContaining("other arguments");
            return Workflows.start(this::run);
        });
        assertThat(store.history(store.find("script", "k"))).hasSize(1);
    }

    @Test
    public void startInAnAtomicStep_commitsWithItsRecord() throws Exception {
        script.code = () -> Script.commit(() -> IntStream.range(0, 8).forEach(i -> Workflows.start(script::tidy)));
        WorkflowCrashes.atEachRecord(this::run);
        assertThat(store.list("tidy", null, "", "", 100)).hasSize(8);
    }

    @Test
    public void deadlockBetweenAtomicSteps_failsNeitherRun() {
        List<Account> accounts = List.of(new Account("a"), new Account("b"));
        AtomicInteger attempts = new AtomicInteger();
        CountDownLatch locked = new CountDownLatch(2);
        script.code = () -> Script.commit(() -> {
            int first = attempts.getAndIncrement() % 2;
            accounts.get(first).deposit(1);
            locked.countDown();
            until(() -> locked.getCount() == 0);
            accounts.get(1 - first).deposit(1);
        });
        Stream.of("x", "y")
                .map(key -> inThread(() -> catchThrowable(() -> script.run(key, 1))))
                .toList()
                .forEach(each -> assertThat(each.join()).isNull());
        assertThat(accounts).extracting(Account::cents).containsExactly(2L, 2L);
    }

    @Test
    public void callsThatCannotBeRecorded_areRejected() {
        Ledger ledger = new Ledger();
        assertThatThrownBy(() -> new Script().nap("k")).hasMessageContaining("Workflows.serve");
        assertThatThrownBy(() -> ledger.depositAnd(1, () -> script.nap("k"))).hasMessageContaining("Workflows.start");
        script.code = () -> {
            ledger.clear();
            return null;
        };
        assertThatThrownBy(this::run)
                .hasCauseInstanceOf(RefusedCallException.class)
                .hasMessageContainingAll("is blocked", "@Step");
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

    @Test
    public void addedField_replays_butAnotherValueBlocks(@TempDir Path root) throws Exception {
        try (URLClassLoader before = compile(root.resolve("before"), "String name");
                URLClassLoader after = compile(root.resolve("after"), "String name, int rank")) {
            pay(before, "ann");
            crash(1, true, this::run);
            crash(1, true, () -> script.run("other", 1));
            script.calls.clear();
            restart();

            pay(after, "ann", 7);
            assertThat(run()).isEqualTo("paid Payee[name=ann]");
            pay(before, "bob");
            assertThatThrownBy(() -> script.run("other", 1)).hasMessageContaining("pay with other arguments");
            assertThat(script.calls).isEmpty();
        }
    }

    private void pay(ClassLoader version, Object... fields) throws Exception {
        Object payee = version.loadClass("Payee").getConstructors()[0].newInstance(fields);
        script.code = () -> script.pay(payee);
    }

    private static URLClassLoader compile(Path folder, String fields) throws Exception {
        Files.createDirectory(folder);
        Path source = Files.writeString(folder.resolve("Payee.java"), "public record Payee(" + fields + ") {}");
        Javac.compile(source, folder.toString());
        return new URLClassLoader(new URL[] {folder.toUri().toURL()});
    }

    @Test
    public void payeesInAnotherOrder_block_whateverTheirType() {
        List<Function<String, Object>> types =
                List.of(name -> name, Iban::new, Pattern::compile, AtomicReference::new, Optional::of);
        for (int i = 0; i < types.size(); i++) {
            String key = "k" + i;
            Function<String, Object> type = types.get(i);
            List<String> payees = new ArrayList<>(List.of("ann", "bob"));
            script.calls.clear();
            script.code = () -> payees.stream().map(type).map(script::pay).toList();
            crash(1, true, () -> script.run(key, 1));
            crash(2, false, () -> script.run(key, 1));

            Collections.reverse(payees);
            assertThatThrownBy(() -> script.run(key, 1)).hasMessageContainingAll("blocked", "pay with other arguments");
            assertThat(script.calls).hasSize(2);
        }
    }

    @Test
    public void unreadableRun_isBlocked_andOthersContinue() {
        insert(1);
        registration.resume();
        assertThatThrownBy(() -> Workflows.find("script", "odd").orElseThrow().await(MAX_WAIT))
                .hasMessageContaining("blocked");
        assertThat(Workflows.start(this::run).await(MAX_WAIT)).isNull();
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
    public void unsaveableOrOversizedResult_blocks_andIsCompensatedIfCancelled() {
        for (Object result : List.of(Stream.of(1), new byte[2 << 20])) {
            script.calls.clear();
            script.code = () -> script.act(() -> result);
            assertThatThrownBy(this::run).hasMessageContaining("result of act cannot be saved");
            retry("script");
            assertThatThrownBy(this::run).hasMessageContaining("result of act cannot be saved");
            cancel();
            assertThatThrownBy(this::run).hasMessageContaining("was cancelled");
            assertThat(script.calls).containsExactly("act", "act", "revert unknown");
            store.delete(store.find("script", "k"));
        }
    }

    @Test
    public void plainClass_isRecorded() throws Exception {
        script.code = () -> script.pack(new ArrayList<>(List.of("tea"))).get(0).articles;
        crash(1, true, this::run);
        assertThat(run()).isEqualTo(List.of("tea"));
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
        assertThatThrownBy(() -> Workflows.find("call", "k").orElseThrow().await(MAX_WAIT))
                .hasMessage("busy");
        assertThat(script.calls).hasSize(5);
        assertThat(script.keys).hasSize(1);
    }

    @Test
    public void abandon_endsABlockedRunWithoutCompensation() {
        script.code = () -> script.pay("a") + script.act(Stream::empty);
        assertThatThrownBy(this::run).hasMessageContainingAll("cannot be saved: it holds", "return data");
        new Operations(store).abandon("script", "k");
        assertThatThrownBy(this::run).hasMessageContaining("was cancelled");
        assertThat(script.calls).containsExactly("pay a", "act");
    }

    @Test
    public void formerOwner_doesNotReportTheRunAsBlocked() throws Exception {
        script.code = () -> script.pay("a");
        crash(1, true, this::run);
        script.code = () -> {
            script.code = () -> script.pay("a");
            inThread(() -> {
                        retry("script");
                        return true;
                    })
                    .join();
            return "without the recorded step";
        };

        assertThat(run()).isEqualTo("paid a");
        assertThat(events.withCode(WorkflowCode.WORKFLOW_BLOCKED)).isEmpty();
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
        assertThatThrownBy(() -> run.await(MAX_WAIT)).hasMessageContaining("was cancelled");
        assertThat(script.calls).containsExactly("pay before", "refund paid before");
    }

    @Test
    public void cancelInAStepAndAnUndo_compensates_andAFailedUndoBlocks() {
        script.code = () -> script.pay("a") + script.act(StoreFixture::cancel) + script.pay("b");
        script.inUndo = () -> {
            throw new IllegalStateException();
        };
        assertThatThrownBy(this::run).hasMessageContainingAll("blocked", "refund");
        script.inUndo = StoreFixture::cancel;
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
