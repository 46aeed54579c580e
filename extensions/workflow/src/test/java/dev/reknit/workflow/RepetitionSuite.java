package dev.reknit.workflow;

import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.Atomic;
import dev.reknit.Classify;
import dev.reknit.Ephemeral;
import dev.reknit.Fallback;
import dev.reknit.FormerNames;
import dev.reknit.Idempotent;
import dev.reknit.Redundant;
import dev.reknit.Retry;
import dev.reknit.Step;
import dev.reknit.runtime.classify.HttpFailures;
import dev.reknit.workflow.internal.StoredRecord;
import dev.reknit.workflow.internal.StoredRecord.Kind;
import dev.reknit.workflow.internal.engine.Engine;
import dev.reknit.workflow.internal.engine.RunHandle;
import dev.reknit.workflow.internal.history.BlockedStep;
import dev.reknit.workflow.internal.store.Hooks;
import dev.reknit.workflow.internal.store.RunStore;
import dev.reknit.workflow.internal.store.WorkflowCode;
import dev.reknit.workflow.internal.values.Values;
import java.io.IOException;
import java.lang.reflect.Field;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.net.ConnectException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What a run repeats or undoes after a crash, an exception or a deployment, and when it is blocked, on any store. */
public abstract class RepetitionSuite extends VirtualTimeFixture {
    private static final Duration HOUR = Duration.ofHours(1);

    private final List<String> charges = new CopyOnWriteArrayList<>();
    private final Provider first = new Provider("first", charges);
    private final Payments payments = new Payments(first, new Provider("second", charges));

    interface Gateway {
        @Idempotent(false)
        @Classify(value = HttpFailures.class, connectsOnce = true)
        String charge() throws IOException;
    }

    @Ephemeral
    static final class Provider implements Gateway {
        private final String name;
        private final List<String> charges;
        volatile boolean isDown;

        Provider(String name, List<String> charges) {
            this.name = name;
            this.charges = charges;
        }

        @Override
        public String charge() throws IOException {
            if (isDown) {
                throw new ConnectException("Connection refused");
            }
            CompletableFuture.runAsync(() -> charges.add(name)).join(); // An atomic step must not roll this back.
            return name;
        }
    }

    static final class Payments {
        private final List<Gateway> providers;

        @Redundant(from = "providers")
        private Gateway gateway;

        Payments(Gateway... providers) {
            this.providers = List.of(providers);
        }

        @Step
        String pooled() throws IOException {
            return gateway.charge();
        }

        @Step
        @Idempotent(false)
        static String declared(Callable<String> charge) throws Exception {
            return charge.call();
        }

        /** The build demands the declaration. */
        @Step
        @Idempotent(false)
        String onOwnExecutor() throws Exception {
            FutureTask<String> task = new FutureTask<>(this::pay);
            new Thread(task).start();
            return task.get();
        }

        @Step
        @Atomic
        static String atomic(Callable<String> charge) throws Exception {
            return charge.call();
        }

        @Step
        @Fallback(fallbackMethod = "pay")
        String inFallback() throws IOException {
            throw new IOException("no credit");
        }

        String pay() throws IOException {
            return gateway.charge();
        }

        @Step
        @Idempotent
        String idempotent() throws IOException {
            return gateway.charge();
        }

        @Step
        @Retry(delay = 60_000, jitter = 0)
        @Idempotent(false)
        @Classify(value = HttpFailures.class, connectsOnce = true)
        static String retried(Callable<String> charge) throws Exception {
            return charge.call();
        }

        @Step(undo = "release")
        static void reserve(boolean fails) throws IOException {
            if (fails) {
                throw new IOException("timed out");
            }
        }

        static void release(boolean fails, boolean returned) {
            throw new IllegalStateException("returned " + returned);
        }

        @Step
        static Object price() {
            throw new NullPointerException();
        }
    }

    /** Crashes the first execution that has charged, before its next record. */
    private WorkflowRun startAndCrashAfterTheCharge(Callable<Object> body) {
        AtomicBoolean crashes = new AtomicBoolean(true);
        Hooks.LISTENERS.add((name, key, index, durable) -> {
            if (!charges.isEmpty() && crashes.getAndSet(false)) {
                first.isDown = false;
                throw new Crash();
            }
        });
        script.code = body;
        return start(this::run);
    }

    @ParameterizedTest
    @ValueSource(strings = {"pooled", "declared", "executor", "atomic", "fallback"})
    public void crashAfterANonIdempotentCall_blocksTheRun_untilItsStepIsCompleted(String step) {
        first.isDown = true;
        startAndCrashAfterTheCharge(() -> switch (step) {
            case "pooled" -> payments.pooled();
            case "declared" -> Payments.declared(() -> "" + charges.add("second"));
            case "executor" -> payments.onOwnExecutor();
            case "atomic" -> Payments.atomic(payments::pay);
            default -> payments.inFallback();
        });
        redeploy();
        time.advance(HOUR);

        WorkflowRun run = find("script", "k");
        assertThat(run.state()).isEqualTo(RunState.BLOCKED);
        assertThat(events.valuesOf(WorkflowCode.WORKFLOW_BLOCKED).get("fix"))
                .asString()
                .containsSubsequence("reknit runs " + ProcessHandle.current().pid(), "complete VALUE script k")
                .endsWith("retry script k");
        assertThat(Workflows.runs().inState(RunState.BLOCKED).retry()).isZero();
        run.complete(stepOfBeginRecord(), "paid");
        assertThat(run.await(HOUR)).isEqualTo("paid");
        assertThat(charges).containsExactly("second");
    }

    private String stepOfBeginRecord() {
        StoredRecord begun = store.history(store.find("script", "k")).get(1);
        assertThat(begun.kind()).isEqualTo(Kind.BEGIN);
        return begun.name();
    }

    @Test
    public void retryOfAnInterruptedCall_repeatsItOnce() {
        WorkflowRun run = startAndCrashAfterTheCharge(payments::pooled);
        run.retry();
        assertThat(run.await(HOUR)).isEqualTo("first");
        assertThat(charges).hasSize(2);
    }

    @Test
    public void stepThatIsDeclaredIdempotent_isRepeatedWithoutAnOperator() {
        assertThat(startAndCrashAfterTheCharge(payments::idempotent).await(HOUR))
                .isEqualTo("first");
        assertThat(charges).hasSize(2);
    }

    @Test
    public void crashBeforeTheCallOrDuringADelay_needsNoOperator() {
        first.isDown = true;
        script.code = () -> {
            String paid = Payments.retried(() -> first.isDown ? (String) failWithOutage() : first.charge());
            Workflows.sleep(HOUR);
            return paid;
        };
        crash(1, false, this::run);
        settle();
        redeploy();
        first.isDown = false;
        time.advance(Duration.ofMinutes(2));
        redeploy();

        assertThat(find("script", "k").await(HOUR)).isEqualTo("first");
        assertThat(charges).hasSize(1);
    }

    @Test
    public void nonIdempotentCallInTheBody_blocksTheRunBeforeItStarts() {
        script.code = payments::pay;
        assertThat(start(this::run).reason()).contains("Gateway.charge", "@Step");
        assertThat(charges).isEmpty();
    }

    // ---- Compensation

    @Test
    public void outageWithoutFailOn_blocksWithoutARefund_andARetryRepeatsTheStep() {
        first.isDown = true;
        script.code = () -> script.act(() -> first.isDown ? failWithOutage() : "shipped");
        WorkflowRun run = start(this::run);
        assertThat(run.reason()).contains("the step act", "failOn");

        first.isDown = false;
        run.retry();
        assertThat(run.await(HOUR)).isEqualTo("shipped");
        assertThat(script.calls).containsExactly("act", "act");
        assertThat(script.keys).hasSize(1);
    }

    private static Object failWithOutage() throws IOException {
        throw new ConnectException("Connection refused");
    }

    @Test
    public void parentWithoutFailOn_isBlocked_andItsChildIsNotCancelled() {
        script.code = () -> {
            Workflows.startChild(() -> script.nap("child"));
            throw new IllegalStateException("Duplicate key");
        };
        assertThat(start(this::run).state()).isEqualTo(RunState.BLOCKED);
        assertThat(find("nap", "child").state()).isEqualTo(RunState.WAITING);
        assertThat(script.calls).containsExactly("pay before");
    }

    @Test
    public void timeoutWithoutFailOn_blocksARunThatHasUndoMethods_andItsCancellationCompensates() {
        script.code = () -> script.pay("a")
                + Workflows.receive("approval", String.class, HOUR).orElseThrow();
        WorkflowRun run = start(this::run);
        time.advance(HOUR);
        assertThat(run.reason()).contains("failOn");

        run.cancel();
        time.advance(HOUR);
        assertThat(script.calls).containsExactly("pay a", "refund paid a");
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    public void undoMethodOfAVoidStep_learnsWhetherThatHasReturned(boolean fails) {
        script.code = () -> {
            Payments.reserve(fails);
            throw new IOException("declined");
        };
        assertThat(start(this::saga).reason()).endsWith("returned " + !fails);
    }

    // ---- Renamed fields

    record Renamed(long amount) {}

    record Declared(@FormerNames("former") long amount) {}

    /** Returns the encoding that a value had when its field {@code amount} was named {@code former}. */
    static byte[] beforeTheRename(Object value) {
        byte[] bytes = new Values(value.getClass().getClassLoader(), Stream.of(value.getClass())).encode(value);
        return new String(bytes, StandardCharsets.ISO_8859_1)
                .replace("amount", "former")
                .getBytes(StandardCharsets.ISO_8859_1);
    }

    @Test
    public void recordedValueWithARenamedField_blocksTheRun_unlessItHasFormerNames() {
        script.code = () -> Payments.price().toString();
        Map.of("renamed", new Renamed(80), "declared", new Declared(80)).forEach((key, value) -> {
            start(() -> script.run(key, 1));
            record(key, beforeTheRename(value));
        });
        time.advance(HOUR);

        assertThat(find("script", "declared").await(HOUR)).isEqualTo("Declared[amount=80]");
        assertThat(find("script", "renamed").state()).isEqualTo(RunState.BLOCKED);
        assertThat(find("script", "renamed").reason()).contains("Renamed.former", "@FormerNames(\"former\")");
    }

    /** Gives the blocked step of a run a result. */
    final void record(String key, byte[] result) {
        var run = store.find("script", key);
        var history = store.history(run);
        var step = BlockedStep.describedIn(history.get(history.size() - 1));
        store.together(() -> {
            store.reset(run, RunState.WAITING, store.now(), "", Integer.MAX_VALUE);
            step.completion(history.size(), store.now(), result).forEach(each -> store.append(run, each));
        });
    }

    // ---- Errors of the engine

    /** The second error strikes the handling of the first. */
    @Test
    public void errorsAtEachCallOfTheStore_leaveNoRunStandingStill() throws Exception {
        script.code = () -> {
            Script.twice(1);
            Workflows.sleep(Duration.ofMinutes(1));
            return Script.twice(2);
        };
        AtomicInteger untilError = new AtomicInteger(Integer.MAX_VALUE);
        AtomicBoolean afterEffect = new AtomicBoolean();
        Field ofHandle = RunHandle.class.getDeclaredField("engine");
        ofHandle.setAccessible(true);
        Engine engine = (Engine) ofHandle.get(start(() -> script.run("first", 1)));
        time.advance(Duration.ofMinutes(1));
        Field field = Engine.class.getField("store");
        field.setAccessible(true);
        field.set(
                engine,
                Proxy.newProxyInstance(
                        getClass().getClassLoader(), new Class<?>[] {RunStore.class}, (proxy, method, arguments) -> {
                            boolean isOfWorker =
                                    Thread.currentThread().getName().contains("worker");
                            int left = isOfWorker ? untilError.decrementAndGet() : 2;
                            boolean fails = left == 0 || left == -1;
                            try {
                                Object result = fails && !afterEffect.get() ? null : method.invoke(store, arguments);
                                if (fails) {
                                    throw new InternalError("injected");
                                }
                                return result;
                            } catch (InvocationTargetException thrown) {
                                throw thrown.getCause();
                            }
                        }));
        for (int point = 0; point == 0 || untilError.get() <= 0; point++) {
            String key = "k" + point;
            afterEffect.set(point % 2 == 1);
            untilError.set(point / 2 + 1);
            WorkflowRun run = start(() -> script.run(key, 1));
            time.advance(Duration.ofMinutes(10));
            time.advance(Duration.ofMinutes(10));
            assertThat(run.state()).as(key).isIn(RunState.DONE, RunState.BLOCKED);
        }
        assertThat(events.withCode(WorkflowCode.WORKFLOW_RUN_RECOVERED)).isNotEmpty();
    }
}
