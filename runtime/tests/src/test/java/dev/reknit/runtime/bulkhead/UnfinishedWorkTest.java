package dev.reknit.runtime.bulkhead;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.reknit.BreakerScope;
import dev.reknit.Bulkhead;
import dev.reknit.BulkheadException;
import dev.reknit.Hedge;
import dev.reknit.Timeout;
import dev.reknit.TimeoutException;
import dev.reknit.runtime.scenario.Guarded;
import dev.reknit.runtime.scenario.Play;
import dev.reknit.runtime.scenario.Staged;
import dev.reknit.testkit.ReknitTest;
import dev.reknit.testkit.VirtualTime;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A permit is held until the work of a future has ended, although nobody waits for it any longer. */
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
    void futureThatNobodyCanComplete_releasesItsPermitOnceCollected() throws Throwable {
        Guarded guarded = Play.guarded(Single.class);
        query(guarded).cancel(true);
        assertThat(isAdmitted(guarded)).isFalse();
        executor.clear();
        boolean admitted = false;
        while (!admitted && !Thread.interrupted()) {
            System.gc();
            admitted = isAdmitted(guarded);
        }
        assertThat(admitted).isTrue();
    }
}
