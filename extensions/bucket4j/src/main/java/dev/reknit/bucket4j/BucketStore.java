package dev.reknit.bucket4j;

import dev.reknit.RateLimitType;
import dev.reknit.runtime.RateLimitStore;
import io.github.bucket4j.Bucket;
import io.github.bucket4j.BucketConfiguration;
import io.github.bucket4j.VerboseResult;
import io.github.bucket4j.distributed.proxy.ProxyManager;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.FutureTask;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Runs Bucket4j's blocking requests on a few dedicated threads, so that requests to any back end can time out, and
 * asynchronous methods do not block.
 */
final class BucketStore implements RateLimitStore.Settling {
    private static final int THREADS = 8;
    private static final int MAX_EXHAUSTED = 10_000;
    private static final Duration MAX_REFILL = Duration.ofDays(36_525);

    private final ProxyManager<String> buckets;
    private final Runnable housekeeping;
    private final Duration timeout;
    private final ThreadPoolExecutor threads;

    /**
     * The time at which the next permit of each empty bucket is due, so that a flood of rejected calls does not reach
     * the back end.
     */
    private final Map<Demand, Long> exhaustedUntil = new ConcurrentHashMap<>();

    /** The differences that the back end does not have yet, by bucket. A request first applies that of its bucket. */
    private final Map<String, Long> unsettled = new ConcurrentHashMap<>();

    /** Let only one thread at a time apply the difference of a bucket, which its hash selects. */
    private final List<Lock> settlementLocks =
            Stream.<Lock>generate(ReentrantLock::new).limit(THREADS * THREADS).toList();

    private volatile long lastAnswerNanos = System.nanoTime();

    /**
     * A bucket and a number of permits. The number is part of the key, because a bucket that cannot serve one weight
     * may still serve a lower weight.
     */
    private record Demand(String bucket, int weight) {}

    BucketStore(ProxyManager<String> buckets, Runnable housekeeping, Duration timeout) {
        this.buckets = buckets;
        this.housekeeping = housekeeping;
        this.timeout = timeout;
        threads = new ThreadPoolExecutor(THREADS, THREADS, 1, TimeUnit.MINUTES, new LinkedBlockingQueue<>(), task -> {
            Thread thread = new Thread(null, task, "reknit-bucket4j", 0, false);
            thread.setDaemon(true);
            return thread;
        });
        threads.allowCoreThreadTimeOut(true);
    }

    @Override
    public CompletionStage<Reservation> reserve(PermitRequest request) {
        return reserve(request, 1);
    }

    @Override
    public CompletionStage<Reservation> reserve(PermitRequest request, int weight) {
        Demand demand = new Demand(id(request), weight);
        Reservation known = knownRejection(demand, request);
        if (known != null) {
            return CompletableFuture.completedFuture(known);
        }
        long began = System.nanoTime();
        CompletableFuture<Reservation> answer = new CompletableFuture<>();
        FutureTask<?> task = new FutureTask<>(() -> serve(demand, request, answer), true);
        threads.execute(task);
        return answer.orTimeout(timeout.toNanos(), TimeUnit.NANOSECONDS).exceptionallyCompose(failure -> {
            if (!(failure instanceof TimeoutException)) {
                return CompletableFuture.failedFuture(failure);
            }
            task.cancel(true);
            threads.remove(task);
            // A back end that still answers other requests is only overloaded. Treating the timeout as an outage would
            // lift the limit.
            return lastAnswerNanos - began > timeout.toNanos() / 2
                    ? CompletableFuture.completedFuture(new Reservation(false, timeout))
                    : CompletableFuture.failedFuture(
                            new TimeoutException("no answer within " + timeout.toMillis() + " ms"));
        });
    }

    @Override
    public void settle(PermitRequest request, long difference) {
        String bucket = id(request);
        addUnsettled(bucket, difference);
        if (difference < 0) {
            exhaustedUntil.keySet().removeIf(each -> each.bucket().equals(bucket));
        }
        try {
            threads.execute(() -> {
                try {
                    applyUnsettled(bucket, request);
                } catch (InterruptedException | RuntimeException _) {
                    // The next request for this bucket tries again, and reports the outage.
                }
            });
        } catch (RejectedExecutionException _) {
            // The store was closed during the call.
        }
    }

    private void addUnsettled(String bucket, long difference) {
        unsettled.merge(bucket, difference, (one, other) -> one + other == 0 ? null : one + other);
    }

    /** After a failure, whose outcome is unknown, a deficit may be taken twice, but no permit is returned twice. */
    private void applyUnsettled(String bucket, PermitRequest request) throws InterruptedException {
        if (!unsettled.containsKey(bucket)) {
            return;
        }
        Lock lock = settlementLocks.get(Math.floorMod(bucket.hashCode(), settlementLocks.size()));
        lock.lockInterruptibly();
        try {
            long difference = unsettled.getOrDefault(bucket, 0L);
            Bucket stored = buckets.getProxy(bucket, () -> configuration(request));
            if (difference > 0) {
                stored.consumeIgnoringRateLimits(Math.min(difference, maxDeficit(request)));
                addUnsettled(bucket, -difference);
            } else if (difference < 0) {
                try {
                    stored.addTokens(-difference);
                } finally {
                    addUnsettled(bucket, -difference);
                }
            }
        } finally {
            lock.unlock();
        }
    }

    /** Bucket4j rejects a deficit whose time to refill overflows. */
    private static long maxDeficit(PermitRequest request) {
        return (long) ((double) MAX_REFILL.toNanos() / request.window().toNanos() * request.permits()) + 1;
    }

    private void serve(Demand demand, PermitRequest request, CompletableFuture<Reservation> answer) {
        try {
            Reservation known = knownRejection(demand, request);
            answer.complete(known != null ? known : ask(demand, request));
        } catch (InterruptedException | RuntimeException | LinkageError failure) {
            answer.completeExceptionally(failure);
            return;
        }
        housekeeping.run();
    }

    private Reservation ask(Demand demand, PermitRequest request) throws InterruptedException {
        applyUnsettled(demand.bucket(), request);
        long began = System.nanoTime();
        AtomicLong delay = new AtomicLong();
        // The blocking API reserves a permit and then parks. This strategy records the wait time instead of parking.
        VerboseResult<Boolean> result = buckets.getProxy(demand.bucket(), () -> configuration(request))
                .asBlocking()
                .asVerbose()
                .tryConsume(demand.weight(), Math.max(1, request.maxWait().toNanos()), delay::set);
        lastAnswerNanos = System.nanoTime();
        if (result.getValue()) {
            return new Reservation(true, Duration.ofNanos(delay.get()));
        }
        long wait = result.getState()
                .calculateDelayNanosAfterWillBePossibleToConsume(demand.weight(), result.getOperationTimeNanos(), true);
        if (exhaustedUntil.size() >= MAX_EXHAUSTED) {
            exhaustedUntil.clear();
        }
        exhaustedUntil.put(demand, began + wait);
        return new Reservation(false, Duration.ofNanos(wait));
    }

    private @Nullable Reservation knownRejection(Demand demand, PermitRequest request) {
        Long until = exhaustedUntil.get(demand);
        long wait = until == null ? 0 : until - System.nanoTime();
        return wait > request.maxWait().toNanos() ? new Reservation(false, Duration.ofNanos(wait)) : null;
    }

    private static BucketConfiguration configuration(PermitRequest request) {
        int permits = request.permits();
        return BucketConfiguration.builder()
                .addLimit(limit -> request.type() == RateLimitType.SMOOTH
                        ? limit.capacity(permits).refillGreedy(permits, request.window())
                        : limit.capacity(permits).refillIntervally(permits, request.window()))
                .build();
    }

    /**
     * Returns the bucket's ID. It includes the rate, because a stored bucket keeps its initial configuration. The key
     * is hashed, because it may be a credential.
     */
    private static String id(PermitRequest request) {
        String key = request.key().isEmpty()
                ? ""
                : ":" + UUID.nameUUIDFromBytes(request.key().getBytes(StandardCharsets.UTF_8));
        return "reknit:" + request.name() + ":" + request.permits() + "/" + request.window() + ":" + request.type()
                + key;
    }

    void shutdown() {
        threads.shutdown();
    }
}
