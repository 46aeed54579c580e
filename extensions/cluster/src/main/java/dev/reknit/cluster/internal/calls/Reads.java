package dev.reknit.cluster.internal.calls;

import dev.reknit.NoQuorumException;
import dev.reknit.cluster.internal.config.ClusterSettings;
import dev.reknit.cluster.internal.monitor.Monitor;
import dev.reknit.cluster.internal.protocol.Committed;
import dev.reknit.cluster.internal.raft.Node;
import dev.reknit.cluster.internal.raft.RatisStateMachine;
import dev.reknit.cluster.internal.rpc.Connections;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import org.apache.ratis.server.protocol.TermIndex;
import org.jspecify.annotations.Nullable;

/** Lets a read wait until this member has applied all calls that have returned on any member. Thread-safe. */
public final class Reads {
    private static final long FIRST_PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(4);
    private static final long LONGEST_PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    private final ClusterSettings settings;
    private final Node node;
    private final Connections connections;
    private final Monitor monitor;
    private final QuorumReads quorum;
    private final CommitIndex commitIndex;

    /** The last entry whose effect the application has seen. */
    private final AtomicLong seen = new AtomicLong();

    /** Until this time, reads may use the local state without a poll; see {@code maxReadAge}. */
    private volatile long freshUntilNanos = System.nanoTime();

    private volatile boolean caughtUp;

    public Reads(ClusterSettings settings, Node node, Connections connections, Monitor monitor) {
        this.settings = settings;
        this.node = node;
        this.connections = connections;
        this.monitor = monitor;
        this.quorum = new QuorumReads(settings, node, connections);
        this.commitIndex = new CommitIndex(settings, node, connections);
    }

    /** Records the commit index that has arrived with an answer of the leader. */
    void learn(Committed leader) {
        commitIndex.learn(leader);
    }

    /** Makes this member apply the entries that the leader has committed, without waiting for them. */
    public void catchUp() {
        commitIndex.catchUp();
    }

    /**
     * Waits until this member has applied all calls that have returned, unless it has already caught up once since it
     * started.
     */
    public void awaitOnce(String method) {
        if (!caughtUp) {
            awaitNewest(method);
        }
    }

    /** Records that the application has seen the effect of the log entry with the given index. */
    void wrote(long index) {
        seen.accumulateAndGet(index, Math::max);
    }

    /** Returns the last entry whose effect this process may have seen. */
    public long seen() {
        return Math.max(seen.get(), node.machine().applied().getIndex());
    }

    /**
     * Waits until this member has applied the calls of this process, and the calls of other processes that are older
     * than {@code maxReadAge}.
     */
    public void awaitRecent(String method) {
        if (freshUntilNanos - System.nanoTime() > 0) {
            await(seen.get(), method);
        } else {
            awaitNewest(method);
        }
    }

    /**
     * Waits until this member has applied all calls that have returned so far.
     *
     * @param method the method that is about to read, for messages
     * @throws NoQuorumException if the wait times out
     */
    public void awaitNewest(String method) {
        long began = System.nanoTime();
        long deadline = began + settings.timeout().toNanos();
        TermIndex end = end(deadline);
        if (end == null || !await(() -> node.machine().applied().compareTo(end) >= 0, deadline)) {
            throw noMajority(method);
        }
        wrote(node.machine().applied().getIndex());
        caughtUp = true;
        freshUntilNanos = began + settings.maxReadAge().toNanos();
    }

    private @Nullable TermIndex end(long deadline) {
        while (mayWait(deadline)) {
            try {
                return quorum.end().get(deadline - System.nanoTime(), TimeUnit.NANOSECONDS);
            } catch (TimeoutException | ExecutionException unanswered) {
                LockSupport.parkNanos(LONGEST_PAUSE_NANOS / 2);
            } catch (InterruptedException interrupted) {
                Thread.currentThread().interrupt();
            }
        }
        return null;
    }

    /** Waits until a committed entry is applied here. Returns false on a timeout. */
    public boolean has(long index) {
        return await(() -> node.machine().applied().getIndex() >= index);
    }

    /** Like {@link #has}, but throws a {@link NoQuorumException} on a timeout. */
    public void await(long index, String method) {
        if (!has(index)) {
            throw noMajority(method);
        }
    }

    /** Waits until applied entries make a condition true. Returns false on a timeout. */
    public boolean await(BooleanSupplier condition) {
        return await(condition, System.nanoTime() + settings.timeout().toNanos());
    }

    private boolean await(BooleanSupplier condition, long deadline) {
        long pause = FIRST_PAUSE_NANOS;
        long next = System.nanoTime();
        while (true) {
            RatisStateMachine machine = node.machine();
            TermIndex before = machine.applied();
            if (condition.getAsBoolean()) {
                return true;
            } else if (!mayWait(deadline)) {
                return false;
            } else if (System.nanoTime() - next >= 0) {
                catchUp();
                next = System.nanoTime() + pause;
                pause = Math.min(2 * pause, LONGEST_PAUSE_NANOS);
            }
            machine.awaitAfter(before, next - System.nanoTime());
        }
    }

    /**
     * Returns whether the caller may keep waiting: false if the deadline has passed, the thread is interrupted, or this
     * member is closed.
     */
    public boolean mayWait(long deadline) {
        return deadline - System.nanoTime() > 0
                && !connections.isClosed()
                && !Thread.currentThread().isInterrupted();
    }

    public NoQuorumException noMajority(String method) {
        return refusal(method, "has not reached a majority", null);
    }

    /** Returns the exception for a rejected call. {@code what} says what this member has failed to do. */
    public NoQuorumException refusal(String method, String what, @Nullable Throwable cause) {
        String why = what + " for " + settings.timeout().toMillis() + " ms. " + monitor.advice();
        if (connections.isClosed()) {
            why = "was closed";
        } else if (Thread.currentThread().isInterrupted()) {
            why = what + " before the thread was interrupted";
        }
        return new NoQuorumException(method + " was not called: member " + settings.self() + " " + why, cause);
    }
}
