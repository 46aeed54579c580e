package dev.reknit.jdbc.shared;

import dev.reknit.jdbc.folder.ObjectName;
import dev.reknit.runtime.Environment;
import dev.reknit.runtime.time.Scheduler.Cancellable;
import java.io.IOException;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Finds the objects of this process that others wait for, by one indexed query. It polls often while objects move, and
 * seldom otherwise. Unlike {@code listen}, that works in all databases and behind PgBouncer. Thread-safe.
 */
final class RequestPoller implements AutoCloseable {
    private static final long SHORTEST_PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(3);
    private static final long LONGEST_PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(250);

    private final ObjectRows rows;
    private final Environment environment;
    private final Predicate<ObjectName> notify;
    private final Runnable afterPoll;

    /** Confined to the polls, which follow each other. */
    private Set<ObjectRows.Wanted> previous = Set.of();

    private long pauseNanos = LONGEST_PAUSE_NANOS;

    /** Guarded by this. */
    private @Nullable Cancellable timer;

    private boolean closed;

    /**
     * Creates a poller that {@link #pollLater} starts.
     *
     * @param notify receives a request; returns false if this process neither has nor acquires the object
     * @param afterPoll runs whenever the database has answered
     */
    RequestPoller(ObjectRows rows, Predicate<ObjectName> notify, Runnable afterPoll) {
        this.rows = new ObjectRows(rows.database().once(rows.database().attemptMillis()), rows.self());
        this.environment = rows.database().environment();
        this.notify = notify;
        this.afterPoll = afterPoll;
    }

    synchronized void pollLater() {
        if (!closed) {
            timer = environment.scheduler().schedule(pauseNanos, this::poll);
        }
    }

    private void poll() {
        try {
            List<ObjectRows.Wanted> wanted = rows.wanted();
            for (ObjectRows.Wanted each : wanted) {
                if (!notify.test(each.name())) {
                    // A statement that timed out may have committed late. A later acquisition has another version.
                    rows.database()
                            .execute((connection, again) -> rows.release(connection, each.id(), each.version(), false));
                }
            }
            pauseNanos = previous.containsAll(wanted)
                    ? Math.min(LONGEST_PAUSE_NANOS, pauseNanos + pauseNanos / 32)
                    : SHORTEST_PAUSE_NANOS;
            previous = Set.copyOf(wanted);
            afterPoll.run();
        } catch (IOException reportedByTheLease) {
            pauseNanos = LONGEST_PAUSE_NANOS;
        } finally {
            pollLater();
        }
    }

    @Override
    public synchronized void close() {
        closed = true;
        if (timer != null) {
            timer.cancel();
        }
    }
}
