package dev.reknit.bucket4j;

import dev.reknit.runtime.Environment;
import dev.reknit.runtime.RateLimitStores;
import io.github.bucket4j.distributed.proxy.ProxyManager;
import java.time.Duration;
import java.util.Objects;
import javax.sql.DataSource;

/**
 * Keeps the permits of {@linkplain dev.reknit.RateLimit#shared() shared rate limits} in a back end of Bucket4j, from its
 * installation until it is closed. Installing does not contact the back end, so an application can start while that is
 * down. {@link dev.reknit.RateLimit#onOutage()} decides what calls do meanwhile. Thread-safe.
 */
public final class Bucket4jRateLimits implements AutoCloseable {
    private static final Duration DEFAULT_TIMEOUT = Duration.ofSeconds(2);

    private final BucketStore store;
    private final Environment.Binding installation;

    private Bucket4jRateLimits(BucketStore store) {
        this.store = store;
        installation = RateLimitStores.of(Environment.current()).install(store);
    }

    /** Installs any back end, with a timeout of two seconds. See {@link #install(ProxyManager, Duration)}. */
    public static Bucket4jRateLimits install(ProxyManager<String> buckets) {
        return install(buckets, DEFAULT_TIMEOUT);
    }

    /**
     * Installs any back end.
     *
     * @param buckets should expire idle buckets, and have I/O timeouts: a request that ignores interrupts and never
     *     ends occupies one of eight threads. For another key type, use {@link ProxyManager#withMapper}
     * @param timeout how long a call waits for the back end
     * @throws IllegalArgumentException if the timeout is not between a millisecond and an hour
     */
    public static Bucket4jRateLimits install(ProxyManager<String> buckets, Duration timeout) {
        return new Bucket4jRateLimits(
                new BucketStore(Objects.requireNonNull(buckets, "buckets"), () -> {}, checked(timeout)));
    }

    /** Installs PostgreSQL, with a timeout of two seconds. See {@link #installPostgres(DataSource, Duration)}. */
    public static Bucket4jRateLimits installPostgres(DataSource pool) {
        return installPostgres(pool, DEFAULT_TIMEOUT);
    }

    /**
     * Installs PostgreSQL as the back end. The table {@code reknit_rate_limit} is created on first use unless it exists,
     * and the rows of idle buckets are deleted.
     *
     * @param pool lends up to eight connections at a time; it is not closed
     * @param timeout how long a call waits for the database
     * @throws IllegalArgumentException if the timeout is not between a millisecond and an hour
     */
    public static Bucket4jRateLimits installPostgres(DataSource pool, Duration timeout) {
        PostgresBuckets table = new PostgresBuckets(Objects.requireNonNull(pool, "pool"), checked(timeout));
        return new Bucket4jRateLimits(new BucketStore(table.buckets(), table::removeIdleIfDue, timeout));
    }

    private static Duration checked(Duration timeout) {
        if (timeout.compareTo(Duration.ofMillis(1)) < 0 || timeout.compareTo(Duration.ofHours(1)) > 0) {
            throw new IllegalArgumentException("timeout = " + timeout + "; allowed: 1 millisecond to 1 hour");
        }
        return timeout;
    }

    /** Uninstalls the back end. Requests that are under way still complete. */
    @Override
    public void close() {
        installation.close();
        store.shutdown();
    }
}
