package dev.reknit.runtime.ratelimit;

import dev.reknit.runtime.FailureMatcher;
import java.lang.ref.WeakReference;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * The latest rejection of a rate limit. An admitted call that fails by it has made an inner call under the same limit.
 * Concurrent rejections may hide one such call, but an overload has many. Thread-safe.
 */
final class LatestRejection {
    private final AtomicBoolean found = new AtomicBoolean();
    private volatile @Nullable WeakReference<Throwable> latest;

    void set(Throwable rejection) {
        latest = new WeakReference<>(rejection);
    }

    /** Returns true, at most once, if the latest rejection has caused a failure. */
    boolean markIfFoundIn(Throwable failure) {
        WeakReference<Throwable> rejection = latest;
        return rejection != null && FailureMatcher.hasCause(failure, rejection::refersTo) && !found.getAndSet(true);
    }
}
