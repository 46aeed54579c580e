package dev.reknit.runtime.durable.shared;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import dev.reknit.CheckpointDeadlockException;
import dev.reknit.runtime.durable.Identity;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.TimeUnit;

/**
 * Breaks deadlocks between processes, each of which keeps an object while it waits for one of another.
 *
 * <p>No process sees the whole cycle. But objects have the same {@linkplain #rank order} everywhere, and every cycle has
 * a wait against that order. Such a wait fails after a second if it keeps an object that another process is asking for.
 * That may also end a wait for a call that is only slow. Thread-safe.
 */
final class HandoverDeadlocks {
    private static final long GRACE_NANOS = TimeUnit.SECONDS.toNanos(1);

    /** The objects that could not be handed over just now. */
    private final Cache<Handover, Boolean> blocked = Caffeine.newBuilder()
            .weakKeys()
            .expireAfterWrite(Duration.ofNanos(GRACE_NANOS))
            .executor(Runnable::run)
            .build();

    static int rank(Identity identity) {
        return 31 * identity.name().hashCode() + Objects.hashCode(identity.key());
    }

    void attempted(Handover handover, boolean succeeded) {
        if (succeeded) {
            blocked.invalidate(handover);
        } else {
            blocked.put(handover, true);
        }
    }

    /** Returns the check for a thread that begins to wait for an object now. */
    Runnable detector(Identity awaited) {
        long began = System.nanoTime();
        return () -> {
            if (System.nanoTime() - began >= GRACE_NANOS) {
                blocked.asMap().keySet().forEach(each -> check(each, awaited));
            }
        };
    }

    private static void check(Handover kept, Identity awaited) {
        Identity identity = kept.durable().identity();
        if (!identity.equals(awaited)
                && rank(identity) >= rank(awaited)
                && (kept.isUsedByThisThread() || kept.durable().lock().isOwnerWaitingForThisThread())) {
            throw new CheckpointDeadlockException(
                    "A call waits for " + awaited + ", which another process holds, and keeps "
                            + identity
                            + ", which another process waits for. Pass both objects to an @Atomic method, which acquires"
                            + " them in one order, or retry the outer call with @Retry");
        }
    }
}
