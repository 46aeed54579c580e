package dev.reknit.jdbc.transaction;

import dev.reknit.jdbc.connection.Connections;
import dev.reknit.jdbc.connection.DirectConnections.Opener;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/**
 * Gives the next free connection of any pool to a thread that holds object locks. The order of a pool's own queue
 * cannot be changed, so a thread without locks returns its connection at once if a lock holder is waiting, and requests
 * another afterwards. Thread-safe.
 */
final class PoolPriority {
    /**
     * How long a request has priority. A request that still waits after this time would not be helped by a connection
     * that other threads return: it may be for a tenant whose database is down.
     */
    private static final long PRIORITY_NANOS = TimeUnit.SECONDS.toNanos(2);

    private final Queue<Request> lockHolders = new ConcurrentLinkedQueue<>();

    /**
     * The requests that have returned their connection for a lock holder. New reservations wait for these requests,
     * which could otherwise starve.
     */
    private final Queue<Request> deferred = new ConcurrentLinkedQueue<>();

    private record Request(long untilNanos, CountDownLatch served) {
        static Request begin(Queue<Request> queue) {
            Request request = new Request(System.nanoTime() + PRIORITY_NANOS, new CountDownLatch(1));
            queue.add(request);
            return request;
        }

        void end(Queue<Request> queue) {
            served.countDown();
            queue.remove(this);
        }

        boolean hasPriority() {
            return served.getCount() > 0 && untilNanos - System.nanoTime() > 0;
        }

        void await() {
            try {
                boolean _ = served.await(untilNanos - System.nanoTime(), TimeUnit.NANOSECONDS);
            } catch (InterruptedException stop) {
                Thread.currentThread().interrupt();
            }
        }
    }

    Connection withLocks(Opener opener) throws SQLException {
        Request request = Request.begin(lockHolders);
        try {
            return opener.open();
        } finally {
            request.end(lockHolders);
        }
    }

    Connection withoutLocks(Opener opener) throws SQLException {
        Connection connection = opener.open();
        if (!mustDefer()) {
            return connection;
        }
        Request request = Request.begin(deferred);
        try {
            do {
                Connections.drop(connection);
                lockHolders.forEach(Request::await);
                connection = opener.open();
            } while (mustDefer());
            return connection;
        } finally {
            request.end(deferred);
        }
    }

    private boolean mustDefer() {
        return !lockHolders.isEmpty()
                && !Thread.currentThread().isInterrupted()
                && lockHolders.stream().anyMatch(Request::hasPriority);
    }

    /** Waits until the requests that were deferred so far have their connections. */
    void awaitDeferred() {
        if (!deferred.isEmpty()) {
            deferred.stream().toList().forEach(Request::await);
        }
    }
}
