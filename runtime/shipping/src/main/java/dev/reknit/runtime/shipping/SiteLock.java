package dev.reknit.runtime.shipping;

import dev.reknit.runtime.store.SharedFiles;
import dev.reknit.runtime.store.StoreLockedException;
import dev.reknit.runtime.time.Clock;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;

/**
 * The exclusive right to change a repository at a site. A process creates a lock object with a random name and then
 * lists the site; it holds the lock if it sees no other lock object. The holder keeps rewriting a second object as a
 * heartbeat. If the heartbeat stays unchanged, a waiting process deletes the lock object, and the holder notices the
 * deletion before its next change. No clocks are compared.
 */
final class SiteLock implements AutoCloseable {
    private static final Duration BEAT = Duration.ofSeconds(5);
    private static final long STALE_NANOS = TimeUnit.SECONDS.toNanos(30);
    private static final long POLL_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final Pattern NAME = Pattern.compile("lock-[\\p{XDigit}-]{36}");
    private static final String BEATS = ".beat";

    private final Site site;
    private final String name = "lock-" + UUID.randomUUID();
    private final Worker beating;
    private long beats;

    private SiteLock(Site site) {
        this.site = site;
        // Heartbeat failures are ignored here. If they last long enough for the lock to be lost, check() reports the
        // loss.
        beating = new Worker("reknit-backup-lock", BEAT, this::beat, failure -> {});
    }

    /** Takes the lock, or throws {@link StoreLockedException} after the timeout. */
    static SiteLock take(Site site, Duration timeout, Clock clock) throws IOException {
        long began = clock.nanoTime();
        Map<String, Long> firstSeen = new HashMap<>();
        while (true) {
            SiteLock lock = new SiteLock(site);
            List<String> others = lock.others();
            if (others.isEmpty() && lock.tryTake()) {
                return lock;
            }
            for (String each : others) {
                String state = each + Arrays.toString(site.read(each + BEATS));
                if (clock.nanoTime() - firstSeen.computeIfAbsent(state, _ -> clock.nanoTime()) > STALE_NANOS) {
                    remove(site, each);
                } else if (clock.nanoTime() - began >= timeout.toNanos()) {
                    byte[] holder = site.read(each);
                    throw new StoreLockedException(
                            site.toString(),
                            holder == null || holder.length == 0
                                    ? "another process"
                                    : new String(holder, StandardCharsets.UTF_8));
                }
            }
            RetryingSite.pause(clock, ThreadLocalRandom.current().nextLong(POLL_NANOS));
        }
    }

    private boolean tryTake() throws IOException {
        try {
            site.create(name, SharedFiles.thisProcess().getBytes(StandardCharsets.UTF_8));
        } catch (IOException perhapsFull) {
            // The disk may be full. Deleting backups to free space requires the lock, and a full disk still accepts an
            // empty file.
            site.create(name, new byte[0]);
        }
        if (!others().isEmpty()) {
            site.delete(name);
            return false;
        }
        beating.start();
        return true;
    }

    private List<String> others() throws IOException {
        return site.list().stream()
                .filter(NAME.asMatchPredicate())
                .filter(each -> !each.equals(name))
                .toList();
    }

    private void beat() throws IOException {
        if (beats++ > 0) {
            site.replace(name + BEATS, Long.toString(beats).getBytes(StandardCharsets.UTF_8));
        }
    }

    /** Throws if another process has removed this lock. */
    void check() throws IOException {
        if (site.read(name) == null) {
            throw new IOException(
                    "another process has taken the lock of the repository while this one did not respond; run it again");
        }
    }

    private static void remove(Site site, String lock) throws IOException {
        site.delete(lock + BEATS);
        site.delete(lock);
    }

    @Override
    public void close() throws IOException {
        beating.stop().join();
        remove(site, name);
    }
}
