package dev.reknit.runtime.retry;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Pauses the retries of one method that almost never succeed. Thread-safe.
 *
 * <p>Each kind of retry has a bucket of tokens. A retry costs one token if its call fails, and earns 19 if its call is
 * answered, so the bucket empties only if fewer than one in twenty lead to an answer. An empty bucket allows one retry
 * a second, whose success ends the pause. A budget, in contrast, limits retries however useful they are.
 *
 * <p>The attempt number is part of the kind. If permanent and transient failures share an exception class, the first
 * retry then stays active for the transient ones, while the later retries pause.
 *
 * <p>A bucket that is not used for a while is full again. Otherwise one outage would prevent the retries in the next.
 */
final class FutileRetries {
    /** With 30 tokens, the workers of a batch would empty a bucket in a short outage. */
    private static final int FULL = 100;

    private static final int REWARD = 19;
    private static final long PROBE_NANOS = 1_000_000_000;
    private static final long FORGET_NANOS = 5_000_000_000L;
    private static final int MAX_KINDS = 1_024;

    /** The buckets that are not full, least recently used first. A dropped bucket is full again. */
    @GuardedBy("this")
    private final Map<Object, Bucket> buckets = new LinkedHashMap<>(16, 0.75f, true);

    private static final class Bucket {
        int tokens = FULL;

        /** When the bucket became empty, or last allowed a retry while it was empty. */
        long sinceNanos;

        long usedNanos;
    }

    /** Returns whether a retry of a kind may be made. */
    synchronized boolean permits(Object kind, long nowNanos) {
        Bucket bucket = use(kind, nowNanos);
        if (bucket == null || bucket.tokens > 0) {
            return true;
        }
        if (nowNanos - bucket.sinceNanos < PROBE_NANOS) {
            return false;
        }
        bucket.sinceNanos = nowNanos;
        return true;
    }

    synchronized void succeeded(Object kind) {
        Bucket bucket = buckets.get(kind);
        if (bucket != null) {
            bucket.tokens += REWARD;
            if (bucket.tokens >= FULL) {
                buckets.remove(kind);
            }
        }
    }

    synchronized void failed(Object kind, long nowNanos) {
        Bucket bucket = use(kind, nowNanos);
        if (bucket == null) {
            bucket = new Bucket();
            bucket.usedNanos = nowNanos;
            buckets.put(kind, bucket);
        }
        if (bucket.tokens > 0 && --bucket.tokens == 0) {
            bucket.sinceNanos = nowNanos;
        }
        if (buckets.size() > MAX_KINDS) {
            buckets.remove(buckets.keySet().iterator().next());
        }
    }

    /** Returns the bucket of a kind; null if it is full. */
    @GuardedBy("this")
    private @Nullable Bucket use(Object kind, long nowNanos) {
        Bucket bucket = buckets.get(kind);
        if (bucket == null || nowNanos - bucket.usedNanos >= FORGET_NANOS) {
            buckets.remove(kind);
            return null;
        }
        bucket.usedNanos = nowNanos;
        return bucket;
    }
}
