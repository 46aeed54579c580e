package dev.reknit.runtime;

import static java.time.Duration.ofMillis;
import static java.util.concurrent.TimeUnit.MINUTES;
import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.Bulkhead;
import dev.reknit.BulkheadException;
import dev.reknit.CircuitBreaker;
import dev.reknit.Classifier;
import dev.reknit.Hedge;
import dev.reknit.Idempotent;
import dev.reknit.Retry;
import dev.reknit.Timeout;
import dev.reknit.TimeoutException;
import dev.reknit.Verdict;
import dev.reknit.preset.Resilient;
import dev.reknit.runtime.internal.ContainerTransactions;
import dev.reknit.runtime.internal.Host;
import dev.reknit.testkit.ReknitTest;
import dev.reknit.testkit.VirtualTime;
import java.io.IOException;
import java.lang.reflect.Method;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;
import org.slf4j.MDC;

/** A call that is pending has no run, and behaves as if it had one when another thread ends its attempt. */
@ReknitTest(manual = true)
class PendingCallTest {
    private static final PolicySettings<Retry> RETRY = Guard.policy(Retry.class).with(Retry::jitter, 0L);
    private static final PolicySettings<Timeout> TIMEOUT =
            Guard.policy(Timeout.class).with(Timeout::value, 100L);
    private static final PolicySettings<Bulkhead> ONE_PERMIT =
            Guard.policy(Bulkhead.class).with(Bulkhead::value, 1).with(Bulkhead::waitingTaskQueue, 0);

    private final List<CompletableFuture<String>> attempts = new CopyOnWriteArrayList<>();

    private CompletableFuture<String> send() {
        CompletableFuture<String> attempt = new CompletableFuture<>();
        attempts.add(attempt);
        return attempt;
    }

    private static CompletableFuture<String> pending(Guard guard, Supplier<CompletableFuture<String>> body) {
        CompletableFuture<String> stage = guard.stage(body::get).toCompletableFuture();
        assertThat(stage).isInstanceOf(PendingCall.class);
        return stage;
    }

    private static void onAnotherThread(Runnable action) {
        CompletableFuture.runAsync(action, task -> new Thread(task).start())
                .orTimeout(1, MINUTES)
                .join();
    }

    private void fail(int attempt) {
        onAnotherThread(() -> attempts.get(attempt).completeExceptionally(new IOException("reset")));
    }

    private static Throwable failureOf(CompletableFuture<?> stage) {
        return stage.handle((value, failure) -> failure).getNow(null);
    }

    // ---- which calls need no run

    @Resilient
    @Idempotent
    CompletableFuture<String> preset() {
        return send();
    }

    @Retry(jitter = 0)
    CompletableFuture<String> withoutSlots() {
        return send();
    }

    @Test
    void wovenMethodsSucceed_withoutARun() {
        List<CompletableFuture<String>> stages = List.of(preset(), withoutSlots());
        onAnotherThread(() -> attempts.forEach(each -> each.complete("tea")));

        assertThat(stages).allSatisfy(each -> {
            assertThat(each).isInstanceOf(PendingCall.class);
            assertThat(each).isCompletedWithValue("tea");
        });
    }

    @Test
    void hedgeOrPolicyInsideABulkhead_getsItsRunAtOnce() {
        Guard hedged = Guard.of("hedged", Guard.policy(Hedge.class), Guard.idempotent(true));
        Guard reordered = Guard.inOrder("reordered", ONE_PERMIT, Guard.policy(CircuitBreaker.class));

        assertThat(hedged.stage(this::send)).isNotInstanceOf(PendingCall.class);
        assertThat(reordered.stage(this::send)).isNotInstanceOf(PendingCall.class);
        attempts.forEach(each -> each.complete("tea"));
    }

    // ---- the caller's thread

    @Test
    void retryAndDependentStages_seeTheCallersMdc() {
        Guard guard = Guard.of("mdc", RETRY, ONE_PERMIT);
        List<String> seen = new CopyOnWriteArrayList<>();
        for (boolean failsOnce : List.of(false, true)) {
            try (MDC.MDCCloseable ignored = MDC.putCloseable("order", "7")) {
                var unused = pending(guard, () -> {
                            seen.add("attempt " + MDC.get("order"));
                            return send();
                        })
                        .thenRun(() -> seen.add("dependent " + MDC.get("order")));
            }
            if (failsOnce) {
                fail(attempts.size() - 1);
            }
            onAnotherThread(() -> {
                attempts.get(attempts.size() - 1).complete("tea");
                assertThat(MDC.get("order")).isNull();
            });
        }

        assertThat(seen).containsExactly("attempt 7", "dependent 7", "attempt 7", "attempt 7", "dependent 7");
    }

    /** A container in which only one thread has a transaction. */
    private record TransactionOf(Thread owner) implements ContainerTransactions {
        @Override
        public Predicate<Throwable> joinedBy(Object self, Method method, Object call) {
            return Thread.currentThread() == owner ? failure -> true : null;
        }

        @Override
        public boolean commitsEachAttempt(Object self, Method method, Object call, boolean isStep) {
            return false;
        }

        @Override
        public boolean lacksTransaction(Object self, Method method) {
            return false;
        }

        @Override
        public Object callInTransactions(Object self, Method method, Object[] arguments) {
            throw new AssertionError();
        }
    }

    @Test
    void container_onlyTheCallersTransactionPreventsARetry() {
        Guard guard = Guard.of("transactions", RETRY);
        ContainerTransactions container = new TransactionOf(Thread.currentThread());
        ContainerTransactions.OPEN.add(container);
        try {
            CompletableFuture<String> inside = pending(guard, this::send);
            fail(0);
            assertThat(failureOf(inside)).isInstanceOf(IOException.class);

            Environment environment = Environment.current();
            onAnotherThread(() -> {
                try (Environment.Binding ignored = environment.bind()) {
                    var unused = pending(guard, this::send);
                }
            });
            attempts.get(1).completeExceptionally(new IOException("reset"));
            assertThat(attempts).hasSize(3);
            attempts.get(2).complete("tea");
        } finally {
            ContainerTransactions.OPEN.remove(container);
        }
    }

    @Test
    void containerClosesWhileTheCallIsPending_noRetryFollows() {
        Host host = Host.open();
        CompletableFuture<String> stage = pending(Guard.of("closed", RETRY), this::send);
        host.closed();
        fail(0);

        assertThat(failureOf(stage)).isInstanceOf(IOException.class);
    }

    @Test
    void wakingThreadHasADeadline_theRetryKeepsItsPermitBeyondIt(VirtualTime time) {
        Guard guard = Guard.of("foreign", RETRY, ONE_PERMIT);
        CompletableFuture<String> stage = pending(guard, this::send);
        Guard.of("waking", TIMEOUT).run(() -> attempts.get(0).completeExceptionally(new IOException("reset")));
        time.advance(Duration.ofHours(1));

        assertThat(failureOf(guard.stage(this::send).toCompletableFuture())).isInstanceOf(BulkheadException.class);
        attempts.get(1).complete("tea");
        assertThat(stage).isCompletedWithValue("tea");
    }

    // ---- decisions after the call has woken

    @Retry(jitter = 0)
    @Bulkhead
    @Idempotent
    CompletableFuture<String> upload(ByteBuffer data, List<Byte> received) {
        received.add(data.get());
        return send();
    }

    @Test
    void bufferIsRewound_forTheRetry() {
        List<Byte> received = new CopyOnWriteArrayList<>();
        CompletableFuture<String> stage =
                upload(ByteBuffer.wrap(new byte[] {1, 2, 3}).position(1), received);
        assertThat(stage).isInstanceOf(PendingCall.class);
        fail(0);
        attempts.get(1).complete("tea");

        assertThat(received).containsExactly((byte) 2, (byte) 2);
    }

    @Idempotent(false)
    CompletableFuture<String> charge() {
        return send();
    }

    @Test
    void attemptHasMadeANonIdempotentCall_itIsNotRepeated() {
        Guard guard = Guard.of("checkout", RETRY, ONE_PERMIT);
        CompletableFuture<String> stage = pending(guard, () -> charge().thenCompose(charged -> send()));
        onAnotherThread(() -> attempts.get(0).complete("charged"));
        fail(1);

        assertThat(failureOf(stage)).isInstanceOf(IOException.class);
        assertThat(attempts).hasSize(2);
    }

    public static final class Busy implements Classifier {
        @Override
        public Verdict classifyResult(Object result) {
            return result.equals("busy") ? Verdict.TRANSIENT : null;
        }
    }

    @Test
    void resultIsAFailure_itIsRetriedWithTheSamePermit() {
        Guard guard = Guard.of("busy", RETRY, TIMEOUT, ONE_PERMIT, Guard.classify(Busy.class));
        CompletableFuture<String> stage = pending(guard, this::send);
        onAnotherThread(() -> attempts.get(0).complete("busy"));
        attempts.get(1).complete("tea");

        assertThat(stage).isCompletedWithValue("tea");
    }

    @Test
    void cancellation_reachesTheAttemptOnceWithItsArgument() {
        List<Boolean> cancellations = new ArrayList<>();
        CompletableFuture<String> attempt = new CompletableFuture<>() {
            @Override
            public boolean cancel(boolean mayInterruptIfRunning) {
                cancellations.add(mayInterruptIfRunning);
                return super.cancel(mayInterruptIfRunning);
            }
        };
        pending(Guard.of("cancelled", RETRY, ONE_PERMIT), () -> attempt).cancel(false);

        assertThat(cancellations).containsExactly(false);
    }

    // ---- timeouts

    @Test
    void callsShareOneTimer_andEachEndsAtItsOwnDeadline(VirtualTime time) {
        Guard guard = Guard.of("timed", TIMEOUT);
        List<CompletableFuture<String>> stages = new ArrayList<>();
        // The first call is slow to return, and so is overtaken by the next three.
        stages.add(0, pending(guard, () -> {
            for (int i = 0; i < 3; i++) {
                time.advance(ofMillis(10));
                stages.add(pending(guard, this::send));
            }
            return send();
        }));
        attempts.get(1).complete("tea");
        assertThat(time.pending()).containsExactly(ofMillis(70));

        List<Long> ends = new ArrayList<>();
        for (CompletableFuture<String> each : stages) {
            var unused = each.handle((value, failure) ->
                    failure instanceof TimeoutException && ends.add(time.now().toMillis()));
        }
        time.advance(ofMillis(1_000));
        assertThat(ends).containsExactly(100L, 110L, 130L);
    }

    @Test
    void callbackOfATimedOutCallBlocks_theOtherCallsStillTimeOut() throws Throwable {
        Environment system = Environment.system();
        try (Environment.Binding ignored = new Environment(system.clock(), system.scheduler(), null).bind()) {
            Guard guard = Guard.of("blocking", TIMEOUT);
            Thread caller = Thread.currentThread();
            CompletableFuture<Throwable> other = new CompletableFuture<>();
            var unused = pending(guard, this::send).handle((value, failure) -> {
                return Thread.currentThread() == caller ? null : other.join();
            });
            var unusedToo = pending(guard, this::send).handle((value, failure) -> other.complete(failure));

            assertThat(other.get(1, MINUTES)).isInstanceOf(TimeoutException.class);
        }
    }
}
