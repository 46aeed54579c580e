package dev.reknit.runtime;

import dev.reknit.RefusedCallException;
import dev.reknit.runtime.event.Fields;
import dev.reknit.runtime.event.RuntimeCode;
import dev.reknit.runtime.event.Site;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * Holds the {@link RateLimitStore} of an environment, and tracks its outages. During an outage, one call per second
 * tries the store, and the others do not wait for it. Thread-safe.
 *
 * @apiNote SPI, for authors of extensions.
 */
public final class RateLimitStores {
    /** The time between attempts to reach a store that is down. */
    public static final Duration RETRY_INTERVAL = Duration.ofSeconds(1);

    private final Environment environment;
    private final List<RateLimitStore> installed = new ArrayList<>();
    private final AtomicBoolean down = new AtomicBoolean();
    private final AtomicLong retryAtNanos = new AtomicLong();

    private RateLimitStores(Environment environment) {
        this.environment = environment;
    }

    /** Returns the holder of an environment. */
    public static RateLimitStores of(Environment environment) {
        return environment.part(RateLimitStores.class, RateLimitStores::new);
    }

    /**
     * Installs a store until the returned binding is closed. If several stores are installed, the latest one is used.
     */
    public synchronized Environment.Binding install(RateLimitStore store) {
        installed.add(0, store);
        down.set(false);
        return () -> {
            synchronized (this) {
                installed.remove(store);
            }
        };
    }

    /**
     * Requests a permit. The result is empty if the store is down.
     *
     * @throws IllegalStateException if no store is installed
     * @hidden Internal; not part of the API.
     */
    public CompletableFuture<Optional<RateLimitStore.Reservation>> reserve(
            RateLimitStore.PermitRequest request, Site site) {
        return reserve(request, 1, site);
    }

    /**
     * Requests several permits, as {@link #reserve(RateLimitStore.PermitRequest, Site)} requests one.
     *
     * @hidden Internal; not part of the API.
     */
    public CompletableFuture<Optional<RateLimitStore.Reservation>> reserve(
            RateLimitStore.PermitRequest request, int weight, Site site) {
        RateLimitStore store = current(site);
        if (down.get() && !claimRetry()) {
            return CompletableFuture.completedFuture(Optional.empty());
        }
        CompletionStage<RateLimitStore.Reservation> answer = ask(store, request, weight);
        return CompletableFuture.completedFuture(answer)
                .thenCompose(each -> each)
                .handle((reservation, failure) -> {
                    record(failure instanceof CompletionException ? failure.getCause() : failure);
                    return Optional.ofNullable(reservation);
                });
    }

    /**
     * Asks a store for permits. A store that throws is treated as down, unless the exception is a refusal of the call.
     */
    private static CompletionStage<RateLimitStore.Reservation> ask(
            RateLimitStore store, RateLimitStore.PermitRequest request, int weight) {
        try {
            return store.reserve(request, weight);
        } catch (RefusedCallException unsupported) {
            throw unsupported;
        } catch (Throwable failure) {
            return CompletableFuture.failedFuture(failure);
        }
    }

    /**
     * Returns the store for a limit that is settled.
     *
     * @throws RefusedCallException if the store cannot settle
     * @hidden Internal; not part of the API.
     */
    public RateLimitStore.Settling settling(Site site) {
        RateLimitStore store = current(site);
        if (store instanceof RateLimitStore.Settling settling) {
            return settling;
        }
        throw new RefusedCallException(
                "RateLimit.permitsUsed on " + site + ": " + store.getClass().getName()
                        + " cannot settle a limit; remove permitsUsed, or implement RateLimitStore.Settling");
    }

    private synchronized RateLimitStore current(Site site) {
        if (installed.isEmpty()) {
            throw new IllegalStateException(
                    "RateLimit.shared = true on " + site
                            + ": no back end is installed. Add reknit-bucket4j and call Bucket4jRateLimits.install at startup, or set shared = false");
        }
        return installed.get(0);
    }

    private boolean claimRetry() {
        long now = environment.clock().nanoTime();
        long due = retryAtNanos.get();
        return now - due >= 0 && retryAtNanos.compareAndSet(due, now + RETRY_INTERVAL.toNanos());
    }

    private void record(@Nullable Throwable failure) {
        if (failure != null) {
            retryAtNanos.set(environment.clock().nanoTime() + RETRY_INTERVAL.toNanos());
            if (!down.getAndSet(true)) {
                environment.publish(RuntimeCode.RATE_LIMIT_STORE_DOWN.with(Fields.describe(failure)));
            }
        } else if (down.compareAndSet(true, false)) {
            environment.publish(RuntimeCode.RATE_LIMIT_STORE_RECOVERED.with());
        }
    }
}
