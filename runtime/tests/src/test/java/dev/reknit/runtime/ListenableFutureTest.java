package dev.reknit.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.Fallback;
import dev.reknit.Retry;
import dev.reknit.testkit.ReknitTest;
import dev.reknit.testkit.VirtualTime;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Test;

/** A future whose interface has {@code addListener} is not polled. */
@ReknitTest
class ListenableFutureTest {
    interface Listenable<V> extends Future<V> {
        void addListener(Runnable listener, Executor executor);
    }

    static class Task extends FutureTask<String> implements Listenable<String> {
        private final CompletableFuture<Boolean> ended = new CompletableFuture<>();

        Task() {
            super(() -> "done");
        }

        void fail() {
            setException(new IOException("down"));
        }

        @Override
        public void addListener(Runnable listener, Executor executor) {
            var unused = ended.thenRun(() -> executor.execute(listener));
        }

        @Override
        protected void done() {
            ended.complete(true);
        }

        /** Like Guava's futures, reports an interrupt even if it need not wait. */
        @Override
        public String get() throws InterruptedException, ExecutionException {
            if (Thread.interrupted()) {
                throw new InterruptedException();
            }
            return super.get();
        }
    }

    private final Task first = new Task();
    private final Task second = new Task();
    private final Queue<Task> tasks = new ArrayDeque<>(List.of(first, second));

    @Retry(delay = 0, jitter = 0, maxDuration = 0)
    Listenable<String> retried() {
        return tasks.remove();
    }

    @Retry(delay = 0, jitter = 0, maxDuration = 0)
    Listenable<String> nested() {
        return retried();
    }

    @Fallback(fallbackMethod = "next")
    Listenable<String> replaced() {
        return tasks.remove();
    }

    Listenable<String> next() {
        return tasks.remove();
    }

    @Test
    void futureIsPending_noTaskIsScheduledUntilItCompletes(VirtualTime time) throws Exception {
        Listenable<String> result = retried();
        assertThat(time.pending()).isEmpty();

        first.run();
        assertThat(time.pending()).containsExactly(Duration.ZERO);
        time.advance(Duration.ZERO);

        assertThat(result.isDone()).isTrue();
        assertThat(result.get()).isEqualTo("done");
        assertThat(time.pending()).isEmpty();
    }

    @Test
    void futureFails_theRetryRunsOnTheSchedulerAndNotOnTheCompletingThread(VirtualTime time) throws Exception {
        Listenable<String> result = retried();

        first.fail();
        assertThat(tasks).containsExactly(second);
        time.advance(Duration.ZERO);
        assertThat(tasks).isEmpty();
        second.run();
        time.advance(Duration.ZERO);

        assertThat(result.get()).isEqualTo("done");
    }

    @Test
    void futureOfAFallback_isNotPolled(VirtualTime time) throws Exception {
        Listenable<String> result = replaced();
        first.fail();
        time.advance(Duration.ZERO);
        assertThat(time.pending()).isEmpty();

        second.run();
        time.advance(Duration.ZERO);

        assertThat(result.get()).isEqualTo("done");
    }

    @Test
    void futureOfAnotherGuardedCall_isNotPolled(VirtualTime time) throws Exception {
        Listenable<String> result = nested();
        assertThat(time.pending()).isEmpty();

        first.run();
        time.advance(Duration.ZERO);

        assertThat(result.get()).isEqualTo("done");
    }

    @Test
    void callIsCancelled_cancelsTheFutureAndLeavesNoTask(VirtualTime time) {
        assertThat(retried().cancel(true)).isTrue();

        assertThat(first.isCancelled()).isTrue();
        assertThat(time.pending()).isEmpty();
        assertThat(tasks).containsExactly(second);
    }

    @Test
    void futureRejectsListeners_isPolled(VirtualTime time) throws Exception {
        Task deaf = new Task() {
            @Override
            public void addListener(Runnable listener, Executor executor) {
                throw new UnsupportedOperationException();
            }
        };
        tasks.clear();
        tasks.add(deaf);
        Listenable<String> result = retried();

        deaf.run();
        time.advance(Duration.ofMillis(1));

        assertThat(result.get()).isEqualTo("done");
    }

    @Test
    void callerIsInterrupted_getsTheFinishedFutureAndKeepsItsStatus() {
        first.run();
        Thread.currentThread().interrupt();

        Listenable<String> result = retried();

        assertThat(Thread.interrupted()).isTrue();
        assertThat(result).isSameAs(first);
    }
}
