package dev.reknit.runtime.timeout;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.reknit.BreakerState;
import dev.reknit.Bulkhead;
import dev.reknit.BulkheadException;
import dev.reknit.CircuitBreaker;
import dev.reknit.Hedge;
import dev.reknit.RefusedCallException;
import dev.reknit.Timeout;
import dev.reknit.TimeoutException;
import dev.reknit.TimeoutMode;
import dev.reknit.runtime.Environment;
import dev.reknit.runtime.bulkhead.Permits;
import dev.reknit.runtime.circuitbreaker.CircuitBreakers;
import dev.reknit.runtime.scenario.Guarded;
import dev.reknit.runtime.scenario.Play;
import dev.reknit.runtime.scenario.Script;
import dev.reknit.runtime.scenario.Staged;
import dev.reknit.testkit.ReknitTest;
import dev.reknit.testkit.VirtualTime;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The threads of timeouts and hedges: the quota of each method, executors, and abandoned attempts. */
@ReknitTest(manual = true)
@org.junit.jupiter.api.Timeout(120)
class LocalFaultsTest {
    private static final String LIMIT = "reknit/threads/max";

    /** How many abandoned attempts a method may have. Only the slow run uses the default of 1,000. */
    private static final int SHARE = Boolean.getBoolean("reknit.slow") ? 1_000 : 3;

    @Timeout(value = 100, mode = TimeoutMode.ABANDON)
    interface Hung {}

    @Timeout(value = 100, mode = TimeoutMode.ABANDON)
    interface Healthy {}

    @Timeout(value = 100, mode = TimeoutMode.ABANDON, executor = Own.class)
    @CircuitBreaker(requestVolumeThreshold = 1)
    @Bulkhead(1)
    interface OnExecutor {}

    @Hedge(delay = 100, mode = TimeoutMode.ABANDON)
    @Bulkhead(1)
    interface Abandoning {}

    @Hedge(delay = 100, mode = TimeoutMode.DETACH)
    interface Detaching {}

    @Hedge(delay = 100, mode = TimeoutMode.ABANDON, executor = Own.class)
    interface HedgedOnExecutor {}

    @Hedge(executor = ExecutorService.class)
    interface WithoutExecutor {}

    /** Does what the running test asks for. */
    static final class Own implements Executor {
        static volatile Executor delegate = Runnable::run;

        @Override
        public void execute(Runnable task) {
            delegate.execute(task);
        }
    }

    private final Semaphore begun = new Semaphore(0);
    private final CompletableFuture<Object> release = new CompletableFuture<>();
    private final CompletableFuture<Boolean> wasInterrupted = new CompletableFuture<>();

    @BeforeEach
    void lowerTheLimit(Environment environment) {
        // The scheduler of the system has read the property by now, so only the shares of this test get the new value.
        assertThat(environment).isNotSameAs(Environment.system());
        if (SHARE != 1_000) {
            System.setProperty(LIMIT, Integer.toString(SHARE));
        }
    }

    @AfterEach
    void restore() {
        System.clearProperty(LIMIT);
        release.complete("late");
    }

    /** Like a socket read, it ignores interrupts. */
    private Object hang() {
        begun.release();
        Object result = release.join();
        wasInterrupted.complete(Thread.currentThread().isInterrupted());
        return result;
    }

    /** Makes a call on a new thread. The future completes normally with its result or its exception. */
    private static CompletableFuture<@Nullable Object> callAside(Guarded guarded, Script script) {
        return callAside(guarded, script, new CompletableFuture<>());
    }

    private static CompletableFuture<@Nullable Object> callAside(
            Guarded guarded, Script script, CompletableFuture<Thread> caller) {
        CompletableFuture<@Nullable Object> outcome = new CompletableFuture<>();
        Environment environment = Environment.current();
        Thread thread = new Thread(() -> {
            try (Environment.Binding ignored = environment.bind()) {
                outcome.complete(guarded.call(script));
            } catch (Throwable failure) {
                outcome.complete(failure);
            }
        });
        caller.complete(thread);
        thread.start();
        return outcome;
    }

    private static void advanceToTimer(VirtualTime time) {
        while (time.pending().isEmpty()) {
            Thread.yield();
        }
        time.advance(Duration.ofMillis(101));
    }

    private static void awaitSuccess(Guarded guarded) throws Exception {
        while (callAside(guarded, Script.giving("done")).get() instanceof BulkheadException) {
            Thread.yield();
        }
    }

    @Test
    void dependencyHangs_onlyItsMethodIsRejectedAndResumesAfterwards(VirtualTime time) throws Throwable {
        Guarded hung = Play.guarded(Hung.class);
        for (int i = 0; i < SHARE; i++) {
            CompletableFuture<@Nullable Object> call = callAside(hung, Script.of(this::hang));
            begun.acquire();
            advanceToTimer(time);
            assertThat(call.get()).isInstanceOf(TimeoutException.class);
        }
        assertThatThrownBy(() -> hung.call(Script.giving("never")))
                .isInstanceOf(BulkheadException.class)
                .hasMessageContaining(SHARE + " abandoned attempts are still running");
        assertThat(Play.guarded(Healthy.class).call(Script.giving("done"))).isEqualTo("done");
        release.complete("late");
        awaitSuccess(hung);
    }

    @Test
    void healthyCallsBeyondTheLimit_allRunAtOnce() throws Exception {
        Guarded guarded = Play.guarded(Healthy.class);
        List<CompletableFuture<@Nullable Object>> calls = new ArrayList<>();
        for (int i = 0; i < SHARE + 10; i++) {
            calls.add(callAside(guarded, Script.of(this::hang)));
        }
        begun.acquire(SHARE + 10);
        release.complete("done");
        assertThat(calls).extracting(CompletableFuture::join).containsOnly("done");
    }

    @Test
    void executorCannotBeCreated_callFailsWithTheReason() {
        assertThatThrownBy(() -> Play.guarded(WithoutExecutor.class).call(Script.giving("never")))
                .isInstanceOf(RefusedCallException.class)
                .hasMessageContaining("ExecutorService on ")
                .hasMessageEndingWith("or make it a bean");
    }

    @Test
    void executor_runsTheAttempt() throws Throwable {
        Own.delegate = task -> new Thread(task, "own").start();
        assertThat(Play.guarded(OnExecutor.class)
                        .call(Script.of(() -> Thread.currentThread().getName())))
                .isEqualTo("own");
    }

    @Test
    void executorRejectsOrQueuesOrUsesTheCaller_bodyNeverRunsAndNothingIsHeldOrCounted(
            VirtualTime time, Environment environment) throws Exception {
        Guarded guarded = Play.guarded(OnExecutor.class);
        Script script = Script.giving("never");
        Own.delegate = task -> {
            throw new RejectedExecutionException("full");
        };
        assertThatThrownBy(() -> guarded.call(script)).isInstanceOf(BulkheadException.class);
        Own.delegate = Runnable::run;
        assertThatThrownBy(() -> guarded.call(script)).isInstanceOf(BulkheadException.class);

        BlockingQueue<Runnable> queue = new LinkedBlockingQueue<>();
        Own.delegate = queue::add;
        CompletableFuture<@Nullable Object> call = callAside(guarded, script);
        Runnable queued = queue.take();
        advanceToTimer(time);
        assertThat(call.get()).isInstanceOf(TimeoutException.class);
        assertThat(environment.states().all(Permits.class).get(0).state().running())
                .isZero();
        queued.run();

        assertThat(script.attempts()).isZero();
        assertThat(CircuitBreakers.of(environment).all().get(0).state()).isEqualTo(BreakerState.CLOSED);
    }

    @Test
    void hedgeLeavesItsFirstAttempt_callReturnsAndThePermitIsHeldUntilThatEnds(VirtualTime time) throws Exception {
        Guarded guarded = Play.guarded(Abandoning.class);
        CompletableFuture<@Nullable Object> call = callAside(guarded, Script.of(this::hang, () -> "second"));
        begun.acquire();
        advanceToTimer(time);
        assertThat(call.get()).isEqualTo("second");
        assertThatThrownBy(() -> guarded.call(Script.giving("never"))).isInstanceOf(BulkheadException.class);
        release.complete("late");
        awaitSuccess(guarded);
    }

    @Test
    void callerOfAHedgeIsInterrupted_getsTheInterruptAndTheAttemptIsInterrupted() throws Exception {
        CompletableFuture<Thread> caller = new CompletableFuture<>();
        CompletableFuture<@Nullable Object> call =
                callAside(Play.guarded(Abandoning.class), Script.of(this::hang), caller);
        begun.acquire();
        caller.get().interrupt();
        assertThat(call.get()).isInstanceOf(InterruptedException.class);
        release.complete("late");
        assertThat(wasInterrupted.get()).isTrue();
    }

    @Test
    void detachingHedge_neitherInterruptsNorCancelsTheLoser(VirtualTime time) throws Throwable {
        Guarded guarded = Play.guarded(Detaching.class);
        CompletableFuture<@Nullable Object> call = callAside(guarded, Script.of(this::hang, () -> "second"));
        begun.acquire();
        advanceToTimer(time);
        assertThat(call.get()).isEqualTo("second");
        release.complete("late");
        assertThat(wasInterrupted.get()).isFalse();

        CompletableFuture<Object> slow = new CompletableFuture<>();
        CompletionStage<@Nullable Object> stage =
                Play.begin(guarded, Staged.returning(slow, CompletableFuture.completedFuture("second")));
        advanceToTimer(time);
        assertThat(stage).isCompletedWithValue("second");
        assertThat(slow).isNotDone();
    }

    @Test
    void executorRejectsTheRival_firstAttemptDecidesAlone(VirtualTime time) throws Exception {
        AtomicBoolean busy = new AtomicBoolean();
        Own.delegate = task -> {
            if (busy.getAndSet(true)) {
                throw new RejectedExecutionException("full");
            }
            new Thread(task).start();
        };
        IOException own = new IOException();
        CompletableFuture<@Nullable Object> call = callAside(Play.guarded(HedgedOnExecutor.class), Script.of(() -> {
            hang();
            throw own;
        }));
        begun.acquire();
        advanceToTimer(time);
        release.complete("late");
        assertThat(call.get()).isSameAs(own);
    }
}
