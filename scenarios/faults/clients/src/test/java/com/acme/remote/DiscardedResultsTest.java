package com.acme.remote;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.reknit.AllInstancesFailedException;
import dev.reknit.Classify;
import dev.reknit.Fallback;
import dev.reknit.Hedge;
import dev.reknit.Idempotent;
import dev.reknit.Redundant;
import dev.reknit.ResultRejectedException;
import dev.reknit.Retry;
import dev.reknit.Strategy;
import dev.reknit.Timeout;
import dev.reknit.TimeoutException;
import dev.reknit.TimeoutMode;
import dev.reknit.testkit.ReknitTest;
import dev.reknit.testkit.VirtualTime;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;

/**
 * A policy closes each result that it discards, once. A result that the application receives or still holds stays open.
 */
@ReknitTest
class DiscardedResultsTest {
    private final Handle bad = new Handle(false);
    private final Handle worse = new Handle(false);
    private final Handle good = new Handle(true);
    private final Service service = new Service();

    record Handle(boolean usable, AtomicInteger closed) implements AutoCloseable {
        Handle(boolean usable) {
            this(usable, new AtomicInteger());
        }

        @Override
        public void close() {
            closed.incrementAndGet();
        }
    }

    static class Service {
        Handle cached;
        List<Supplier<Handle>> all;

        @Redundant(from = "all", accept = "isUsable")
        @Idempotent
        Supplier<Handle> pool;

        @Redundant(from = "all", strategy = Strategy.VOTE, agree = "areAlike")
        Supplier<Handle> vote;

        @Retry(maxRetries = 2, on = "isBad")
        Handle retried(Supplier<Handle> body) {
            return body.get();
        }

        @Retry(on = "isBad")
        @Classify(closeDiscarded = false)
        Handle shared(Supplier<Handle> body) {
            return body.get();
        }

        @Timeout(100)
        Handle interrupted(Supplier<Handle> body) {
            return body.get();
        }

        @Timeout(value = 100, mode = TimeoutMode.ABANDON)
        Handle abandoned(Supplier<Handle> body) {
            return body.get();
        }

        @Hedge
        Handle hedged(Supplier<Handle> body) {
            return body.get();
        }

        @Fallback(fallbackMethod = "next")
        @Classify(failIf = "isBad")
        Handle replaced(Supplier<Handle> body) {
            return body.get();
        }

        @Fallback(fallbackMethod = "inspect")
        @Classify(failIf = "isBad")
        Handle inspected(Supplier<Handle> body) {
            return body.get();
        }

        Handle next(Supplier<Handle> body) {
            return body.get();
        }

        Handle inspect(Supplier<Handle> body, ResultRejectedException failure) {
            return body.get();
        }

        @Timeout(100)
        CompletableFuture<Handle> later(CompletableFuture<Handle> result) {
            return result;
        }

        @Retry(on = "isBad", delay = 1000)
        CompletableFuture<Handle> polled(Supplier<Handle> body) {
            return CompletableFuture.completedFuture(body.get());
        }

        boolean isBad(Handle handle) {
            return !handle.usable;
        }

        boolean isUsable(Handle handle) {
            return handle.usable;
        }

        boolean areAlike(Handle one, Handle other) {
            return one.usable == other.usable;
        }
    }

    private static Supplier<Handle> giving(Handle... handles) {
        return List.of(handles).iterator()::next;
    }

    /** Asserts that the given handles were closed once, and the others not at all. */
    private void assertClosed(Handle... expected) {
        for (Handle each : List.of(bad, worse, good)) {
            assertThat(each.closed).hasValue(List.of(expected).contains(each) ? 1 : 0);
        }
    }

    @Test
    void retry_closesEachRejectedResultOnce() {
        service.retried(giving(bad, bad, good));
        assertClosed(bad);
    }

    @Test
    void sameObjectReachesTheCaller_staysOpen() {
        assertThat(service.retried(giving(bad, worse, bad))).isSameAs(bad);
        assertClosed(worse);
    }

    @Test
    void sharedObjects_stayOpen() {
        service.cached = bad;
        service.retried(giving(bad, good));
        service.shared(giving(worse, good));
        assertClosed();
    }

    @Test
    void fallback_ownsOnlyAResultThatItReceives() {
        service.replaced(giving(bad, good));
        service.inspected(giving(worse, good));
        assertClosed(bad);
    }

    @Test
    void lateResults_areClosed(VirtualTime time) {
        assertThatThrownBy(() -> service.interrupted(() -> {
                    time.advance(Duration.ofSeconds(1));
                    return bad;
                }))
                .isInstanceOf(TimeoutException.class);

        CompletableFuture<Handle> work = new CompletableFuture<>();
        CompletableFuture<Handle> result = service.later(work);
        time.advance(Duration.ofSeconds(1));
        assertThat(result).isCompletedExceptionally();
        work.complete(worse);

        CompletableFuture<Handle> stuck = new CompletableFuture<>();
        assertThatThrownBy(() -> service.abandoned(() -> {
                    time.advance(Duration.ofSeconds(1));
                    return stuck.join();
                }))
                .isInstanceOf(TimeoutException.class);
        stuck.complete(good);
        Eventually.holds(() -> good.closed.get() > 0);
        assertClosed(bad, worse, good);
    }

    @Test
    void stage_closesOnCancellationOnly() {
        service.polled(giving(bad)).cancel(true);
        CompletableFuture<Handle> work = new CompletableFuture<>();
        CompletableFuture<Handle> result = service.later(work);
        work.complete(good);
        assertThat(result).isCompletedWithValue(good);
        assertClosed(bad);
    }

    @Test
    void hedge_closesTheLoser(VirtualTime time) {
        Thread caller = Thread.currentThread();
        assertThat(service.hedged(() -> {
                    if (Thread.currentThread() != caller) {
                        return good;
                    }
                    time.advance(Duration.ofSeconds(1));
                    Eventually.holds(caller::isInterrupted);
                    return bad;
                }))
                .isSameAs(good);
        assertClosed(bad);
    }

    @Test
    void pool_leavesResultsInItsException_untilARetryDropsThat() {
        service.all = List.of(giving(worse, bad, good));
        assertThatThrownBy(service.pool::get).isInstanceOf(AllInstancesFailedException.class);
        assertThat(service.retried(service.pool)).isSameAs(good);
        assertClosed(bad);
    }

    @Test
    void failover_closesTheRejectedResult() {
        service.all = List.of(giving(bad), giving(good));
        service.pool.get();
        assertClosed(bad);
    }

    @Test
    void vote_closesAllButTheWinner() {
        service.all = List.of(giving(bad), giving(good), giving(worse));
        Handle other = service.vote.get() == bad ? worse : bad;
        Eventually.holds(() -> good.closed.get() > 0);
        assertClosed(good, other);
    }
}
