package dev.reknit.runtime.shipping;

import dev.reknit.runtime.store.IoThread;
import dev.reknit.runtime.time.Clock;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Retries the failed requests of a site with exponential backoff. Used for one-off operations, because no periodic task
 * repeats them after a failure.
 */
final class RetryingSite implements Site {
    private static final int ATTEMPTS = 7;

    /**
     * The number of attempts before the site has answered for the first time. It is low because wrong credentials are
     * then more likely than an outage, and servers ban clients after repeated failed logins.
     */
    private static final int FIRST_ATTEMPTS = 2;

    private static final long FIRST_DELAY_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    private final Site site;
    private final Clock clock;
    private volatile boolean hasAnswered;

    RetryingSite(Site site, Clock clock) {
        this.site = site;
        this.clock = clock;
    }

    private <T> T retry(IoThread.Task<T> request) throws IOException {
        for (int attempt = 1; ; attempt++) {
            try {
                T answer = IoThread.call(request);
                hasAnswered = true;
                return answer;
            } catch (IOException e) {
                if (attempt >= (hasAnswered ? ATTEMPTS : FIRST_ATTEMPTS)) {
                    // Use fewer attempts from now on, so that the cleanup after this failure does not wait as long
                    // again.
                    hasAnswered = false;
                    throw e;
                }
                pause(clock, FIRST_DELAY_NANOS << (attempt - 1));
            }
        }
    }

    private void run(Worker.Job request) throws IOException {
        retry(() -> {
            request.run();
            return true;
        });
    }

    static void pause(Clock clock, long nanos) throws InterruptedIOException {
        try {
            clock.sleep(nanos);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("interrupted while waiting for the site");
        }
    }

    @Override
    public void prepare() throws IOException {
        run(site::prepare);
    }

    /**
     * Creates an object. A retry may find the object created by an earlier attempt whose response was lost;
     * {@link Terms#create} recognizes that case.
     */
    @Override
    public boolean create(String name, byte[] bytes) throws IOException {
        return retry(() -> site.create(name, bytes));
    }

    @Override
    public void replace(String name, byte[] bytes) throws IOException {
        run(() -> site.replace(name, bytes));
    }

    @Override
    public byte @Nullable [] read(String name) throws IOException {
        return retry(() -> Optional.ofNullable(site.read(name))).orElse(null);
    }

    @Override
    public byte @Nullable [] readRange(String name, long offset, int length) throws IOException {
        return retry(() -> Optional.ofNullable(site.readRange(name, offset, length)))
                .orElse(null);
    }

    @Override
    public List<String> list() throws IOException {
        return retry(site::list);
    }

    @Override
    public Map<String, Long> sizes() throws IOException {
        return retry(site::sizes);
    }

    @Override
    public void delete(String name) throws IOException {
        run(() -> site.delete(name));
    }

    @Override
    public void close() {
        site.close();
    }

    @Override
    public String toString() {
        return site.toString();
    }
}
