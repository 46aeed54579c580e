package dev.reknit.runtime.state;

import dev.reknit.CheckpointDeadlockException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * An edge of the wait-for graph: this thread waits for another one in a way that the JVM cannot see. The edge exists
 * until it is closed.
 *
 * <p>{@link #circleOfWaiters} searches for a cycle among these edges alone. {@link #stableCycle} also follows the edges
 * for monitors and other locks, which come from the JVM. It is queried one thread at a time, so a cycle may be an
 * artifact of threads that moved on meanwhile. But a thread that waits for a deadlocked thread is deadlocked too. So a
 * cycle is <i>stable</i>, and counts as a deadlock, once it has been found as many times as it has edges.
 *
 * @hidden Internal; not part of the API.
 */
public final class Waiter implements AutoCloseable {
    /** The current waiters, by thread id. */
    private static final Map<Long, Waiter> ALL = new ConcurrentHashMap<>();

    private final Thread thread = Thread.currentThread();
    private final Supplier<@Nullable Thread> awaited;
    private final Supplier<String> doing;

    /** Whether this thread resolves a deadlock without failing another call. Only such waiters then see its edge. */
    private final boolean givesWay;

    private Waiter(Supplier<@Nullable Thread> awaited, Supplier<String> doing, boolean givesWay) {
        this.awaited = awaited;
        this.doing = doing;
        this.givesWay = givesWay;
    }

    /**
     * Registers the calling thread as waiting. Any thread may call the two suppliers.
     *
     * @param awaited supplies the thread that must proceed first, or null
     * @param doing supplies the text that follows this thread's name in a message, such as "waits for a checkpoint"
     */
    public static Waiter begin(Supplier<@Nullable Thread> awaited, Supplier<String> doing) {
        return register(new Waiter(awaited, doing, /* givesWay= */ false));
    }

    /** Registers a rollback, which goes on without the lock if it finds a deadlock. */
    public static Waiter ofRollback(Supplier<@Nullable Thread> awaited) {
        return register(new Waiter(awaited, () -> "waits to roll back a nested call", /* givesWay= */ true));
    }

    /**
     * Registers a call that fails in place of the other calls of a deadlock. The suppliers are those of {@link #begin}.
     */
    public static Waiter givingWay(Supplier<@Nullable Thread> awaited, Supplier<String> doing) {
        return register(new Waiter(awaited, doing, /* givesWay= */ true));
    }

    /** Returns the number of waiting threads. */
    static int count() {
        return ALL.size();
    }

    private static Waiter register(Waiter waiter) {
        ALL.put(waiter.thread.threadId(), waiter);
        return waiter;
    }

    /**
     * Checks whether this thread is deadlocked.
     *
     * @param remedy the end of the exception's message
     * @throws CheckpointDeadlockException if it is
     */
    public void check(String remedy) {
        List<String> cycle = stableCycle();
        if (!cycle.isEmpty()) {
            throw new CheckpointDeadlockException("This thread " + doing.get() + ", and so for "
                    + String.join("; ", cycle) + ", which this thread holds. This is a deadlock; " + remedy);
        }
    }

    /** Describes the threads on a stable cycle, from the awaited thread back to this one; empty if there is none. */
    public List<String> stableCycle() {
        List<String> found = findCycle(/* askJvm= */ true);
        for (int i = 0; i < found.size(); i++) {
            if (!findCycle(/* askJvm= */ true).equals(found)) {
                return List.of();
            }
        }
        return found;
    }

    /** Describes a cycle among registered waiters only, without querying the JVM. */
    public List<String> circleOfWaiters() {
        return findCycle(/* askJvm= */ false);
    }

    /**
     * Searches once, in two passes. A single pass can combine an edge with a wait that began after that edge had ended:
     * the owner of a lock releases it, and then waits for this thread. A thread releases nothing while it is
     * registered, so if the second pass meets the same waiters, all its edges existed at the same time.
     */
    private List<String> findCycle(boolean askJvm) {
        List<Waiter> firstWaiters = new ArrayList<>();
        List<Waiter> secondWaiters = new ArrayList<>();
        List<String> candidate = followEdges(askJvm, firstWaiters);
        if (candidate.isEmpty()) {
            return List.of();
        }
        List<String> found = followEdges(askJvm, secondWaiters);
        return firstWaiters.equals(secondWaiters) ? found : List.of();
    }

    /** Describes the path back to this thread, or returns an empty list. Adds the waiters on it to {@code visited}. */
    private List<String> followEdges(boolean askJvm, List<Waiter> visited) {
        List<String> chain = new ArrayList<>();
        Set<Long> seen = new HashSet<>();
        long threadId = awaitedThreadId();
        while (threadId != LockOwner.NOBODY && seen.add(threadId)) {
            if (threadId == thread.threadId()) {
                return chain;
            }
            Waiter next = ALL.get(threadId);
            if (next != null && next.givesWay && !givesWay) {
                break;
            } else if (next != null) {
                visited.add(next);
                chain.add("thread " + next.thread.getName() + ", which " + next.doing.get());
                threadId = next.awaitedThreadId();
            } else if (askJvm) {
                LockOwner blocked = LockOwner.of(threadId);
                chain.add(blocked.text());
                threadId = blocked.waitsFor();
            } else {
                break;
            }
        }
        return List.of();
    }

    private long awaitedThreadId() {
        Thread other = awaited.get();
        return other == null ? LockOwner.NOBODY : other.threadId();
    }

    @Override
    public void close() {
        ALL.remove(thread.threadId());
    }
}
