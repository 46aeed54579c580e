package dev.reknit.runtime.durable.lifecycle;

import dev.reknit.Durability;
import dev.reknit.runtime.Environment;
import dev.reknit.runtime.journal.records.RecordType;
import dev.reknit.runtime.metrics.AvailabilityHistory;
import dev.reknit.runtime.reliability.LifetimeHistory;
import dev.reknit.runtime.reliability.Lifetimes;
import dev.reknit.runtime.store.RecordReader;
import dev.reknit.runtime.store.Store;
import dev.reknit.runtime.store.StoreException;
import dev.reknit.runtime.time.Daemons;
import java.lang.ref.WeakReference;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * Persists the failure and repair statistics of {@link Lifetimes} in a store's journal, so that they outlast the
 * process. Subjects with new failures or repairs are written within a minute. All are written hourly, at shutdown, and
 * before their records are pruned. Thread-safe.
 *
 * <p>A <i>subject</i> is what fails and recovers: a guarded method, a pool, or one instance in a pool.
 */
final class LoggedLifetimes implements RecordReader {
    private static final long MINUTE = TimeUnit.MINUTES.toNanos(1);
    private static final long HOUR = TimeUnit.HOURS.toNanos(1);
    private static final long MILLISECOND = TimeUnit.MILLISECONDS.toNanos(1);
    private static final int MAX_SUBJECTS = 1_000;

    /** A marker that is written in the field where other records have the number of their object. */
    private static final long NO_OBJECT = -1;

    private final Store store;
    private final Environment environment;
    private final LifetimeHistory history;

    /** The newest journal record of each subject. */
    private final Map<String, Written> written = new HashMap<>();

    private volatile boolean isWriting;

    private record Written(Lifetimes totals, long position) {}

    LoggedLifetimes(Store store, Environment environment) {
        this.store = store;
        this.environment = environment;
        this.history = LifetimeHistory.of(environment);
    }

    @Override
    public synchronized void read(long position, int type, ByteBuffer data) {
        if (type != RecordType.LIFETIMES || data.getLong() != NO_OBJECT) {
            return;
        }
        long run = data.getLong();
        AvailabilityHistory.Tally seen = new AvailabilityHistory.Tally(
                data.getLong(), data.getLong() * MILLISECOND, data.getLong(), data.getLong() * MILLISECOND);
        Lifetimes totals =
                Lifetimes.of(StandardCharsets.UTF_8.decode(data).toString(), seen, /* members= */ 0, /* needed= */ 0);
        written.put(totals.subject(), new Written(totals, position));
        if (run != history.run()) { // The totals of this run of the application are already in memory.
            history.take(totals);
        }
    }

    /**
     * Starts writing the totals. Only the system environment gets a timer, since a test would report the timer as a
     * leak.
     */
    void begin() {
        isWriting = true;
        if (environment == Environment.system()) {
            schedule(new WeakReference<>(this), environment);
        }
    }

    private static void schedule(WeakReference<LoggedLifetimes> reference, Environment environment) {
        var _ = Daemons.scheduleUpkeep(environment.scheduler(), MINUTE, () -> {
            LoggedLifetimes logged = reference.get();
            if (logged != null && logged.isWriting) {
                logged.write(HOUR);
                schedule(reference, environment);
            }
        });
    }

    /** Writes the remaining changes, and stops. */
    void end() {
        write(MILLISECOND);
        isWriting = false;
    }

    /** Writes the subjects that have changed, or whose observed time has grown by the given amount. */
    private void write(long minElapsedNanos) {
        if (!isWriting) {
            return;
        }
        // The totals are read outside the lock, because pools call application code to get their instances.
        List<Lifetimes> totals = history.totals();
        synchronized (this) {
            List<Lifetimes> kept = totals.subList(0, Math.min(totals.size(), MAX_SUBJECTS));
            totals.subList(kept.size(), totals.size()).forEach(each -> written.remove(each.subject()));
            try {
                kept.stream().filter(each -> isDue(each, minElapsedNanos)).forEach(this::append);
            } catch (StoreException reported) {
                isWriting = false;
            }
        }
    }

    private boolean isDue(Lifetimes now, long minElapsedNanos) {
        Written last = written.get(now.subject());
        Lifetimes then = last == null
                ? Lifetimes.of(now.subject(), AvailabilityHistory.Tally.NONE, /* members= */ 0, /* needed= */ 0)
                : last.totals;
        return now.failures() != then.failures()
                || now.repairs() != then.repairs()
                || now.upNanos() + now.downNanos() - then.upNanos() - then.downNanos() >= minElapsedNanos;
    }

    /**
     * Rewrites the totals that pruning the journal before a position would lose.
     *
     * @throws StoreException if they cannot be written
     */
    synchronized void carry(long needed) {
        long last = 0;
        for (Written each : List.copyOf(written.values())) {
            if (each.position < needed) {
                last = append(each.totals);
            }
        }
        if (last != 0) {
            store.awaitDurable(last);
        }
    }

    private long append(Lifetimes totals) {
        long position = store.append(
                RecordType.LIFETIMES,
                to -> {
                    to.putLong(NO_OBJECT).putLong(history.run());
                    to.putLong(totals.failures()).putLong(totals.upNanos() / MILLISECOND);
                    to.putLong(totals.repairs()).putLong(totals.downNanos() / MILLISECOND);
                    to.put(totals.subject().getBytes(StandardCharsets.UTF_8));
                },
                Durability.ASYNC);
        written.put(totals.subject(), new Written(totals, position));
        return position;
    }
}
