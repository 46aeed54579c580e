package dev.reknit.cluster;

import dev.reknit.cluster.Command.Call;
import dev.reknit.runtime.journal.OrderedCalls;
import dev.reknit.runtime.store.ReplicatedStore.Outcome;
import dev.reknit.runtime.store.ReplicatedStore.Replica;
import dev.reknit.runtime.store.SharedStore.Member;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/** The calls of this process that were sent, and of which it has not made all itself yet. Safe for use by several threads. */
final class PendingCalls implements ReplicatedState.Listener {
    private static final int LOOK_EVERY = 1_000;
    private static final long FORGOTTEN_NANOS = TimeUnit.MINUTES.toNanos(10);

    private final Monitor monitor;
    private final UUID process = UUID.randomUUID();
    private final AtomicLong numbers = new AtomicLong();
    private final Map<Long, Pending> waiting = new ConcurrentHashMap<>();

    /**
     * A call that was sent, or is about to be.
     *
     * @param number that it has in this process, however often it is sent
     * @param made completes when this process has made it
     * @param since when it began, by {@link System#nanoTime}
     * @param isSent whether an attempt before this one has sent it
     */
    record Pending(long number, CompletableFuture<Made> made, long since, boolean isSent) {
        Pending again() {
            return new Pending(number, made, since, true);
        }
    }

    /**
     * What became of a call.
     *
     * @param copy of its result, taken before the next call could change that; null if it needs none, or cannot be saved
     */
    record Made(Outcome outcome, byte @Nullable [] copy) {
        @Nullable
        Object get(Replica replica) throws Throwable {
            if (outcome.failure() != null) {
                throw outcome.failure();
            }
            return copy == null ? outcome.result() : replica.decode(copy);
        }
    }

    PendingCalls(Monitor monitor) {
        this.monitor = monitor;
    }

    /** What tells the calls of this process from others. */
    UUID process() {
        return process;
    }

    /** Takes a number for a call. */
    Pending begin() {
        Pending begun = new Pending(numbers.incrementAndGet(), new CompletableFuture<>(), System.nanoTime(), false);
        waiting.put(begun.number, begun);
        if (begun.number % LOOK_EVERY == 0) {
            waiting.values().removeIf(each -> begun.since - each.since > FORGOTTEN_NANOS);
        }
        return begun;
    }

    /** Its outcome is known. One that is not may be asked for by another attempt. */
    void end(Pending call) {
        waiting.remove(call.number);
    }

    @Override
    public boolean made(Call call, Outcome outcome, @Nullable Replica replica) {
        Pending known = call.process().equals(process) ? waiting.get(call.number()) : null;
        Object result = outcome.result();
        return known != null
                && known.made.complete(new Made(
                        outcome, replica == null || OrderedCalls.isValue(result) ? null : replica.encode(result)));
    }

    @Override
    public void stopped(ObjectState.Stuck stuck) {
        monitor.stuck(stuck);
    }

    @Override
    public void unsaved(Member object, RuntimeException why) {
        monitor.troubled(ClusterCode.CLUSTER_OBJECT_NOT_SAVED.with(Calls.text(object), why));
    }

    @Override
    public void skipped(Member object, long index) {
        monitor.skipped(object, index);
    }
}
