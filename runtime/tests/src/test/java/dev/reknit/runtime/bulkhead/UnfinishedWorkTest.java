package dev.reknit.runtime.bulkhead;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.reknit.BreakerScope;
import dev.reknit.Bulkhead;
import dev.reknit.BulkheadException;
import dev.reknit.Hedge;
import dev.reknit.Timeout;
import dev.reknit.TimeoutException;
import dev.reknit.TimeoutMode;
import dev.reknit.runtime.scenario.Guarded;
import dev.reknit.runtime.scenario.Play;
import dev.reknit.runtime.scenario.Staged;
import dev.reknit.testkit.ReknitTest;
import dev.reknit.testkit.VirtualTime;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * A permit is held until the work of a future has ended, but after its attempt for at most the grace period, which is
 * 10 seconds by default.
 */
@ReknitTest(manual = true)
@org.junit.jupiter.api.Timeout(60)
class UnfinishedWorkTest {
    @Timeout(100)
    @Bulkhead(value = 2, waitingTaskQueue = 0)
    interface Timed {}

    @Timeout(100)
    @Bulkhead(value = 2, waitingTaskQueue = 0, scope = BreakerScope.INSTANCE)
    interface TimedByInstance {}

    @Bulkhead(value = 1, waitingTaskQueue = 0)
    interface Single {}

    @Hedge(delay = 100)
    @Bulkhead(value = 1, waitingTaskQueue = 0)
    interface Hedged {}

    /** The work of the queries, which ends only when the test runs it. */
    private final Queue<Runnable> executor = new ArrayDeque<>();

    private CompletableFuture<@Nullable Object> query(Guarded guarded) throws Throwable {
        return Play.begin(guarded, Staged.making(() -> CompletableFuture.supplyAsync(() -> "rows", executor::add)))
                .toCompletableFuture();
    }

    private static boolean isAdmitted(Guarded guarded) throws Throwable {
        return !Play.begin(guarded, Staged.returning(CompletableFuture.completedFuture("done")))
                .toCompletableFuture()
                .isCompletedExceptionally();
    }

    @ParameterizedTest
    @ValueSource(classes = {Timed.class, TimedByInstance.class})
    void queriesTimeOut_noMoreRunThanThereArePermits(Class<?> policies, VirtualTime time) throws Throwable {
        Guarded guarded = Play.guarded(policies);
        for (int i = 0; i < 20; i++) {
            CompletableFuture<@Nullable Object> call = query(guarded);
            time.advance(Duration.ofMillis(101));
            assertThatThrownBy(call::join).hasCauseInstanceOf(i < 2 ? TimeoutException.class : BulkheadException.class);
        }
        assertThat(executor).hasSize(2);
        executor.remove().run();
        assertThat(isAdmitted(guarded)).isTrue();
        executor.remove().run();
    }

    @Test
    void callerCancelsOrCompletesItsFuture_permitIsHeldUntilTheWorkEnds() throws Throwable {
        Guarded guarded = Play.guarded(Single.class);
        query(guarded).cancel(true);
        assertThat(isAdmitted(guarded)).isFalse();
        executor.remove().run();
        query(guarded).complete("default");
        assertThat(isAdmitted(guarded)).isFalse();
        executor.remove().run();
        assertThat(isAdmitted(guarded)).isTrue();
    }

    @Test
    void loserOfAHedge_holdsThePermit(VirtualTime time) throws Throwable {
        Guarded guarded = Play.guarded(Hedged.class);
        CompletableFuture<@Nullable Object> call = query(guarded);
        time.advance(Duration.ofMillis(100));
        executor.remove().run();
        assertThat(call).isCompletedWithValue("rows");
        assertThat(isAdmitted(guarded)).isFalse();
        executor.remove().run();
        assertThat(isAdmitted(guarded)).isTrue();
    }

    @Test
    void futureThatListensForItsCancellation_isCancelled() throws Throwable {
        Guarded guarded = Play.guarded(Single.class);
        AtomicBoolean stopped = new AtomicBoolean();
        CompletableFuture<Object> work = new CompletableFuture<>();
        var unused = work.whenComplete((value, failure) -> stopped.set(true));
        Play.begin(guarded, Staged.returning(work)).toCompletableFuture().cancel(true);
        assertThat(stopped).isTrue();
        assertThat(isAdmitted(guarded)).isTrue();
    }

    @Test
    void futureThatNobodyCompletes_releasesItsPermitAfterTheGracePeriod(VirtualTime time) throws Throwable {
        Guarded guarded = Play.guarded(Single.class);
        query(guarded).cancel(true);
        time.advance(Duration.ofMillis(9_999));
        assertThat(isAdmitted(guarded)).isFalse();
        time.advance(Duration.ofMillis(1));
        assertThat(isAdmitted(guarded)).isTrue();

        executor.remove().run();
        CompletableFuture<@Nullable Object> next = query(guarded);
        assertThat(isAdmitted(guarded))
                .as("the late result releases no second permit")
                .isFalse();
        executor.remove().run();
        assertThat(next).isCompletedWithValue("rows");
    }

    static class Replies {
        final List<CompletableFuture<String>> pending = new ArrayList<>();

        @Timeout(1_000)
        @Bulkhead(4)
        CompletableFuture<String> request() {
            CompletableFuture<String> reply = new CompletableFuture<>();
            pending.add(reply);
            return reply;
        }

        @Timeout(1_000)
        @Bulkhead(value = 1, gracePeriod = 0)
        CompletableFuture<String> impatient() {
            return request();
        }

        @Timeout(value = 1_000, mode = TimeoutMode.DETACH)
        @Bulkhead(value = 1, waitingTaskQueue = 0)
        CompletableFuture<String> detached(CompletableFuture<String> reply) {
            return reply;
        }

        @Timeout(1_000)
        @Bulkhead(value = 1, waitingTaskQueue = 0)
        CompletionStage<String> minimal(CompletableFuture<String> reply) {
            return reply.minimalCompletionStage();
        }

        @Timeout(1_000)
        CompletableFuture<String> derived(CompletableFuture<String> reply) {
            return untimed(reply).thenApply(String::strip);
        }

        @Bulkhead(value = 1, waitingTaskQueue = 0)
        CompletableFuture<String> untimed(CompletableFuture<String> reply) {
            return reply;
        }

        @Timeout(value = 1_000, mode = TimeoutMode.ABANDON)
        @Bulkhead(1)
        String blocking(CountDownLatch started, CompletableFuture<String> reply) {
            started.countDown();
            return reply.join();
        }
    }

    @Test
    void lostReplies_releaseTheirPermitsAfterTheGracePeriod_andCallsSucceedAgain(VirtualTime time) {
        Replies replies = new Replies();
        for (int i = 0; i < 4; i++) {
            var unused = replies.request();
        }
        time.advance(Duration.ofMillis(10_500));
        CompletableFuture<String> queued = replies.request();
        assertThat(replies.pending).hasSize(4).noneMatch(CompletableFuture::isDone);

        time.advance(Duration.ofMillis(500));
        assertThat(replies.pending.subList(0, 4)).noneMatch(CompletableFuture::isDone);
        replies.pending.get(4).complete("pong");
        assertThat(queued).isCompletedWithValue("pong");
    }

    @Test
    void withoutGracePeriod_theTimeoutReleasesThePermit(VirtualTime time) {
        Replies replies = new Replies();
        CompletableFuture<String> lost = replies.impatient();
        time.advance(Duration.ofMillis(1_000));
        assertThatThrownBy(lost::join).hasCauseInstanceOf(TimeoutException.class);
        CompletableFuture<String> next = replies.impatient();
        replies.pending.get(1).complete("pong");
        assertThat(next).isCompletedWithValue("pong");
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void stageThatIsNotCancelled_releasesItsPermitAfterTheGracePeriod(boolean detached, VirtualTime time) {
        Replies replies = new Replies();
        Function<CompletableFuture<String>, CompletionStage<String>> call =
                detached ? replies::detached : replies::minimal;
        CompletableFuture<String> lost = new CompletableFuture<>();
        var unused = call.apply(lost);
        time.advance(Duration.ofMillis(10_999));
        assertThat(call.apply(CompletableFuture.completedFuture("pong"))).isCompletedExceptionally();
        time.advance(Duration.ofMillis(1));
        assertThat(call.apply(CompletableFuture.completedFuture("pong"))).isCompletedWithValue("pong");
        assertThat(lost).isNotDone();
    }

    @Test
    void enclosingTimeoutThatCannotCancelTheAttempt_releasesItsPermitAfterTheGracePeriod(VirtualTime time) {
        Replies replies = new Replies();
        CompletableFuture<String> late = new CompletableFuture<>();
        var unused = replies.derived(late);
        time.advance(Duration.ofMillis(10_999));
        assertThat(replies.untimed(CompletableFuture.completedFuture("pong"))).isCompletedExceptionally();
        time.advance(Duration.ofMillis(1));

        CompletableFuture<String> reply = new CompletableFuture<>();
        CompletableFuture<String> next = replies.untimed(reply);
        assertThat(late.complete("late")).isTrue();
        assertThat(replies.untimed(reply))
                .as("the late reply releases no second permit")
                .isCompletedExceptionally();
        reply.complete("pong");
        assertThat(next).isCompletedWithValue("pong");
    }

    @Test
    void threadThatIgnoresItsInterrupt_releasesItsPermitAfterTheGracePeriod(VirtualTime time) throws Exception {
        Replies replies = new Replies();
        CountDownLatch started = new CountDownLatch(1);
        CompletableFuture<String> lost = new CompletableFuture<>();
        CompletableFuture<String> answered = CompletableFuture.completedFuture("pong");
        FutureTask<String> call = new FutureTask<>(() -> replies.blocking(started, lost));
        new Thread(call).start();
        started.await();
        time.advance(Duration.ofMillis(1_000));
        assertThatThrownBy(call::get).hasCauseInstanceOf(TimeoutException.class);

        assertThatThrownBy(() -> replies.blocking(started, answered)).isInstanceOf(BulkheadException.class);
        time.advance(Duration.ofSeconds(10));
        assertThat(replies.blocking(started, answered)).isEqualTo("pong");
        lost.complete("late");
    }
}
