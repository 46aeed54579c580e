package com.acme;

import dev.reknit.CircuitBreaker;
import dev.reknit.Fallback;
import dev.reknit.Idempotent;
import dev.reknit.RateLimit;
import dev.reknit.Redundant;
import dev.reknit.Retry;
import dev.reknit.Timeout;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Flow;
import java.util.concurrent.FutureTask;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** Methods that return before their work begins or ends. */
public class Feeds {
    public int attempts;

    private CompletableFuture<String> work(int failures) {
        return ++attempts <= failures
                ? CompletableFuture.failedFuture(new IllegalStateException("attempt " + attempts))
                : CompletableFuture.completedFuture("done");
    }

    private static final class Completed extends CompletableFuture<String> implements Promise<String> {
        Completed(CompletableFuture<String> from) {
            from.whenComplete((value, failure) -> {
                if (failure == null) {
                    complete(value);
                } else {
                    completeExceptionally(failure);
                }
            });
        }

        @Override
        public void addListener(Runnable listener, Executor executor) {
            thenRunAsync(listener, executor);
        }
    }

    @Retry(jitter = 0)
    public Lazy<String> lazy(int failures) {
        return new Lazy<>(() -> work(failures));
    }

    @Retry(jitter = 0, maxRetries = 1)
    @Fallback(fallbackMethod = "instead")
    public Lazy<String> answered(int failures) {
        return new Lazy<>(() -> work(failures));
    }

    private Lazy<String> instead(int failures) {
        return new Lazy<>(() -> CompletableFuture.completedFuture("instead"));
    }

    @Retry(jitter = 0, on = "isUnfinished")
    public Lazy<String> tested(int failures) {
        return new Lazy<>(() -> CompletableFuture.completedFuture(++attempts <= failures ? "unfinished" : "done"));
    }

    private static boolean isUnfinished(String value) {
        return value.equals("unfinished");
    }

    @Retry(jitter = 0)
    @CircuitBreaker
    @Timeout(60_000)
    public Promise<String> promise(int failures) {
        return new Completed(work(failures));
    }

    /** Has an unspecific return type. */
    @Retry(jitter = 0)
    public Object anything(int failures) {
        return failures == 0 ? "done" : work(failures);
    }

    /** Like {@link #anything}; the type argument is erased at run time. */
    @Timeout
    public <T> T any(Supplier<T> given) {
        return given.get();
    }

    /** None of these can be retried, which the build reports. */
    @Retry
    public static class Unguarded {
        public Stream<String> stream() {
            return Stream.of();
        }

        public Iterator<String> iterator() {
            return List.<String>of().iterator();
        }

        public Flow.Publisher<String> publisher() {
            return subscriber -> {};
        }

        public FutureTask<String> task() {
            return new FutureTask<>(() -> "");
        }

        public Callable<String> callable() {
            return () -> "";
        }

        public Supplier<String> supplier() {
            return () -> "";
        }

        public List<String> list() {
            return List.of();
        }

        public Lazy<String> lazy() {
            return new Lazy<>(() -> CompletableFuture.completedFuture(""));
        }

        public Promise<String> promise() {
            return new Completed(CompletableFuture.completedFuture(""));
        }

        public void none() {}
    }

    /** Has policies that need not reach the work of a task, or whose interface the application may not own. */
    public static class Tolerated {
        public interface Jobs {
            FutureTask<String> task();
        }

        final List<Jobs> members = List.of();

        @Redundant(from = "members")
        @Idempotent
        Jobs jobs;

        @RateLimit
        public FutureTask<String> task() {
            return new FutureTask<>(() -> "");
        }
    }

    /** Has a pool whose adapter is not on the class path. */
    public static class Pooled {
        public interface Topics {
            Flow.Publisher<String> publisher();
        }

        final List<Topics> members = List.of();

        @Redundant(from = "members")
        @Idempotent
        Topics topics;
    }
}
