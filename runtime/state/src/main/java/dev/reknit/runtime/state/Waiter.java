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
 * An edge of the wait-for graph: this thread waits for another one, in a way that the JVM does not know of. It is in the graph until it is closed.
 *
 * <p>For monitors and other locks the JVM is asked. It is asked for one thread after the other, and they may have gone on meanwhile. But who waits
 * for a thread that waits for ever does so, too. So a circle that is found again and again, as often as it is long, is there to stay.
 *
 * @hidden Internal; not part of the API.
 */
public final class Waiter implements AutoCloseable {
    /** By the numbers of threads. */
    private static final Map<Long, Waiter> ALL = new ConcurrentHashMap<>();

    private final Thread thread = Thread.currentThread();
    private final Supplier<@Nullable Thread> awaited;
    private final Supplier<String> doing;

    private Waiter(Supplier<@Nullable Thread> awaited, Supplier<String> doing) {
        this.awaited = awaited;
        this.doing = doing;
    }

    /**
     * This thread begins to wait. Any thread may ask the two suppliers.
     *
     * @param awaited the thread that has to go on first; null if there is none
     * @param doing what follows the name of this thread in a message, such as "waits for a checkpoint"
     */
    public static Waiter begin(Supplier<@Nullable Thread> awaited, Supplier<String> doing) {
        Waiter waiter = new Waiter(awaited, doing);
        ALL.put(waiter.thread.getId(), waiter);
        return waiter;
    }

    /**
     * Makes sure that this thread does not wait for ever.
     *
     * @param cure ends the message
     * @throws CheckpointDeadlockException if it does
     */
    public void check(String cure) {
        List<String> circle = lastingCircle();
        if (!circle.isEmpty()) {
            throw new CheckpointDeadlockException("This thread " + doing.get() + ", and so for "
                    + String.join("; ", circle) + ", which this thread holds. This is a deadlock; " + cure);
        }
    }

    /** Those who wait, from the awaited thread back to this one; empty if they do not lead back for good. */
    List<String> lastingCircle() {
        List<String> found = circle(true);
        for (int i = 0; i < found.size(); i++) {
            if (!circle(true).equals(found)) {
                return List.of();
            }
        }
        return found;
    }

    /** The same among waiters alone, which takes no question to the JVM. */
    List<String> circleOfWaiters() {
        return circle(false);
    }

    private List<String> circle(boolean askJvm) {
        List<String> chain = new ArrayList<>();
        Set<Long> seen = new HashSet<>();
        long number = awaited();
        while (number != LockOwner.NOBODY && seen.add(number)) {
            if (number == thread.getId()) {
                return chain;
            }
            Waiter next = ALL.get(number);
            if (next != null) {
                chain.add("thread " + next.thread.getName() + ", which " + next.doing.get());
                number = next.awaited();
            } else if (askJvm) {
                LockOwner blocked = LockOwner.of(number);
                chain.add(blocked.text());
                number = blocked.waitsFor();
            } else {
                break;
            }
        }
        return List.of();
    }

    private long awaited() {
        Thread other = awaited.get();
        return other == null ? LockOwner.NOBODY : other.getId();
    }

    @Override
    public void close() {
        ALL.remove(thread.getId());
    }
}
