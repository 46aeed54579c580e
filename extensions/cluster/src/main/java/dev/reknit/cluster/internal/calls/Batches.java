package dev.reknit.cluster.internal.calls;

import dev.reknit.cluster.internal.protocol.Answer;
import dev.reknit.cluster.internal.protocol.Command;
import dev.reknit.cluster.internal.protocol.Peer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Combines the calls and proposals of this member into shared log entries, because an entry costs Ratis far more than a
 * call costs its object. A command is sent at once unless other commands are in flight. Commands that arrive in the
 * meantime are sent as one {@link Command.Batch} when the earlier commands are answered. This class has no thread of
 * its own. Thread-safe.
 */
final class Batches {
    /**
     * The number of commands in flight at which further commands wait. With a limit of one, two callers would be slower
     * than without batching. With a higher limit, batches would be smaller.
     */
    static final int BUSY = 2;

    static final int MAX_CALLS = 256;

    /**
     * The size of the largest call that is batched. Larger calls are sent alone, so that no batch is too large for the
     * log.
     */
    static final int MAX_CALL_BYTES = 8 << 10;

    /** An entry that is unanswered for this long no longer delays others, since its leader may be gone. */
    static final long OVERDUE_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    private final BiFunction<Peer, byte[], CompletableFuture<byte[]>> log;
    private final LongSupplier nanos;
    private final Deque<Waiting> waiting = new ArrayDeque<>();
    private final List<Entry> inFlight = new ArrayList<>();

    private record Waiting(Peer leader, Command command, CompletableFuture<Answer> answer) {}

    private record Entry(Peer leader, List<Waiting> calls, long sinceNanos) {
        Command command() {
            return calls.size() == 1
                    ? calls.get(0).command
                    : new Command.Batch(calls.stream().map(Waiting::command).toList());
        }
    }

    /**
     * Creates a batcher. {@code log} sends an entry to a leader without blocking or throwing, and returns a future of
     * the encoded {@link Answer}.
     */
    Batches(BiFunction<Peer, byte[], CompletableFuture<byte[]>> log, LongSupplier nanos) {
        this.log = log;
        this.nanos = nanos;
    }

    /**
     * Appends a command of up to {@link #MAX_CALL_BYTES}. The future fails if the command's log entry fails. A thread
     * that waits for the future must call {@link #sendReady} periodically.
     */
    CompletableFuture<Answer> append(Peer leader, Command command) {
        Waiting one = new Waiting(leader, command, new CompletableFuture<>());
        synchronized (this) {
            waiting.add(one);
        }
        sendReady();
        return one.answer;
    }

    /** Sends the commands that need not wait any longer. */
    void sendReady() {
        for (Entry next = next(); next != null; next = next()) {
            send(next);
        }
    }

    private synchronized @Nullable Entry next() {
        if (waiting.isEmpty()) {
            return null;
        }
        long now = nanos.getAsLong();
        inFlight.removeIf(each -> now - each.sinceNanos >= OVERDUE_NANOS);
        if (inFlight.stream().mapToInt(each -> each.calls.size()).sum() >= BUSY) {
            return null;
        }
        Entry next = new Entry(waiting.element().leader, new ArrayList<>(), now);
        while (next.calls.size() < MAX_CALLS
                && !waiting.isEmpty()
                && waiting.element().leader.equals(next.leader)) {
            next.calls.add(waiting.remove());
        }
        inFlight.add(next);
        return next;
    }

    private void send(Entry entry) {
        var _ = log.apply(entry.leader, entry.command().encoded())
                .thenApply(bytes -> Answer.read(bytes).split(entry.calls.size()))
                .whenComplete((answers, failure) -> {
                    for (int i = 0; i < entry.calls.size(); i++) {
                        CompletableFuture<Answer> own = entry.calls.get(i).answer;
                        boolean _ = failure == null ? own.complete(answers.get(i)) : own.completeExceptionally(failure);
                    }
                    synchronized (this) {
                        inFlight.remove(entry);
                    }
                    sendReady();
                });
    }
}
