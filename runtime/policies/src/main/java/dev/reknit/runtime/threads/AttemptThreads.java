package dev.reknit.runtime.threads;

import dev.reknit.BreakerScope;
import dev.reknit.BulkheadException;
import dev.reknit.RefusedCallException;
import dev.reknit.runtime.DetachedAttempt;
import dev.reknit.runtime.Environment;
import dev.reknit.runtime.OpenPackages;
import dev.reknit.runtime.PlanContext;
import dev.reknit.runtime.event.Event.CallRejected;
import dev.reknit.runtime.event.Site;
import dev.reknit.runtime.internal.VerticleQueue;
import dev.reknit.runtime.time.Simulation;
import dev.reknit.runtime.time.WorkerPool;
import java.lang.reflect.Constructor;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * Starts and abandons the attempts of one method, or of one member of a pool, on other threads.
 *
 * <p>Attempts that a caller is waiting for need no limit, because their number is bounded by the number of callers.
 * Only abandoned attempts can pile up, so they are counted. While too many of them are still running, new attempts of
 * the same method or member are rejected. Thread-safe.
 */
public final class AttemptThreads {
    private final Environment environment;
    private final Site site;
    private final Share share;
    private final Class<? extends Executor> executorType;

    /** Counts and limits the abandoned attempts of one method or pool member that are still running. */
    public static final class Share {
        private final int limit = WorkerPool.maxThreads();
        private final AtomicInteger abandoned = new AtomicInteger();
        private volatile boolean used;

        /** Creates an unused share. */
        public Share() {}

        /** Returns the share of a method. */
        public static Share of(PlanContext context) {
            return context.stateOrElse(BreakerScope.METHOD, "", Share.class, new Share());
        }

        /** Returns whether the method has had a policy that runs its attempts on other threads. */
        public boolean isUsed() {
            return used;
        }
    }

    private AttemptThreads(Environment environment, Site site, Share share, Class<? extends Executor> executorType) {
        this.environment = environment;
        this.site = site;
        this.share = share;
        this.executorType = executorType;
    }

    /**
     * Returns the attempt threads of a method. All policies of the method use the same share.
     *
     * @param executorType {@code Executor.class} for Reknit's own threads
     */
    public static AttemptThreads of(PlanContext context, Class<? extends Executor> executorType) {
        Share share = Share.of(context);
        share.used = true;
        return new AttemptThreads(context.environment(), context.method().site(), share, executorType);
    }

    /**
     * Returns an instance that runs attempts on Reknit's own threads, and counts abandoned attempts against the given
     * share.
     */
    public static AttemptThreads of(Environment environment, Site site, Share share) {
        return new AttemptThreads(environment, site, share, Executor.class);
    }

    /** Returns whether the share allows another attempt. */
    public boolean hasRoom() {
        return share.abandoned.get() < share.limit;
    }

    /**
     * Checks that the executor exists, for a call that may need it later.
     *
     * @throws RefusedCallException if it cannot be created
     */
    public void requireExecutor() {
        Executor _ = executor();
    }

    /**
     * Starts an attempt.
     *
     * @throws BulkheadException if the share is used up, or the executor rejects the attempt
     * @throws RefusedCallException if the executor cannot be created
     */
    public void start(DetachedAttempt attempt) {
        if (!hasRoom()) {
            throw rejection(
                    share.limit
                            + " abandoned attempts are still running, which is the limit; give the client a timeout of its own, or raise -Dreknit/threads/max");
        }
        try {
            attempt.start(executor());
        } catch (RefusedCallException misconfigured) {
            // Log the reason, because a hedged call swallows this exception and continues without its second attempt.
            report(String.valueOf(misconfigured.getMessage()), misconfigured);
            throw misconfigured;
        } catch (RejectedExecutionException full) {
            throw rejection("no thread is available for the attempt (" + full.getMessage()
                    + "); provide more threads, or limit the calls by @Bulkhead");
        }
    }

    /** Waits for an outcome of attempts on other threads, which may move a simulated clock meanwhile. */
    public static @Nullable Object await(CompletableFuture<?> outcome, Environment environment)
            throws ExecutionException, InterruptedException {
        Simulation simulation = environment.clock().simulation().orElse(null);
        if (simulation != null) {
            simulation.awaitWorkers(outcome);
        }
        try (var _ = Thread.currentThread().isVirtual() ? VerticleQueue.leave() : null) {
            return outcome.get();
        }
    }

    /**
     * Stops waiting for an attempt, which counts against the share until it ends.
     *
     * @return false if the attempt was still waiting for a thread, and so never ran
     */
    public boolean abandon(DetachedAttempt attempt, boolean interrupt) {
        if (attempt.withdraw()) {
            return false;
        }
        share.abandoned.incrementAndGet();
        var _ = attempt.whenComplete((value, failure) -> share.abandoned.decrementAndGet());
        if (interrupt) {
            attempt.interrupt();
        }
        return true;
    }

    private BulkheadException rejection(String reason) {
        BulkheadException rejection = new BulkheadException(site + ": " + reason);
        report(reason, rejection);
        return rejection;
    }

    private void report(String reason, RuntimeException rejection) {
        if (environment.wants(CallRejected.class)) {
            environment.publish(new CallRejected(site, "Bulkhead", reason), rejection);
        }
    }

    /**
     * Returns the application's executor, or null for Reknit's own threads. The executor is looked up each time,
     * because the container may have been restarted.
     */
    private @Nullable Executor executor() {
        if (executorType == Executor.class) {
            return null;
        }
        Object bean = Environment.instances().find(executorType);
        return bean != null
                ? executorType.cast(bean)
                : environment.part(Created.class, _ -> new Created()).of(executorType, site);
    }

    /** One executor of each class, for all methods of an environment. */
    private static final class Created {
        private final Map<Class<?>, Executor> executors = new ConcurrentHashMap<>();

        Executor of(Class<? extends Executor> type, Site site) {
            return executors.computeIfAbsent(type, _ -> create(type, site));
        }

        private static Executor create(Class<? extends Executor> type, Site site) {
            OpenPackages.share(type);
            try {
                Constructor<? extends Executor> constructor = type.getDeclaredConstructor();
                constructor.setAccessible(true);
                return constructor.newInstance();
            } catch (ReflectiveOperationException | RuntimeException failure) {
                RefusedCallException refused = new RefusedCallException("executor = " + type.getName() + " on " + site
                        + " cannot be created; give it a constructor without parameters, or make it a bean");
                refused.initCause(failure);
                throw refused;
            }
        }
    }
}
