package dev.reknit.runtime.quorum;

import dev.reknit.runtime.time.Clock;
import dev.reknit.runtime.time.Scheduler;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Instant;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * Simulates time, messages and stores for the real proposers and acceptors, on one thread and from one seed. While
 * faults are enabled, messages are lost, duplicated and delayed, stores fail before or after a write, and other events
 * interleave between any two store operations.
 */
final class SimulatedWorld implements Network, Clock, Scheduler {
    static final long MS = 1_000_000;

    final SplittableRandom random;
    final Map<String, Cells> stores = new TreeMap<>();
    boolean rough;
    long messages;

    private final PriorityQueue<Due> queue = new PriorityQueue<>();
    private final double loss;
    private final double doubling;
    private final double delay;
    private long now;
    private long scheduled;
    private int depth;

    private record Due(long at, long order, Runnable task) implements Comparable<Due> {
        @Override
        public int compareTo(Due other) {
            return at != other.at ? Long.compare(at, other.at) : Long.compare(order, other.order);
        }
    }

    SimulatedWorld(long seed) {
        random = new SplittableRandom(seed);
        loss = random.nextDouble(0.2) * random.nextDouble();
        doubling = random.nextDouble(0.15);
        delay = random.nextDouble(0.2) * random.nextDouble();
    }

    Cells store(String place) {
        return stores.computeIfAbsent(place, any -> new Cells());
    }

    void run() {
        while (!queue.isEmpty()) {
            step();
        }
    }

    private void step() {
        Due next = queue.remove();
        now = next.at;
        next.task.run();
    }

    @Override
    public void send(String place, Request request, Consumer<Reply> replies) {
        carry(() -> {
            Reply reply = store(place).acceptor.answer(request);
            carry(() -> replies.accept(reply));
        });
    }

    private void carry(Runnable arrival) {
        messages++;
        if (!happens(loss)) {
            schedule(random.nextLong(happens(delay) ? 600 * MS : 4 * MS), arrival);
        }
        if (happens(doubling)) {
            schedule(random.nextLong(random.nextBoolean() ? 2_000 * MS : 4 * MS), arrival);
        }
    }

    private boolean happens(double probability) {
        return rough && random.nextDouble() < probability;
    }

    @Override
    public Scheduler.Cancellable schedule(long nanos, Runnable task) {
        Due due = new Due(now + nanos, scheduled++, task);
        queue.add(due);
        return () -> queue.removeIf(each -> each == due);
    }

    @Override
    public long nanoTime() {
        return now;
    }

    /** No two processes agree on the time of day. */
    @Override
    public Instant instant() {
        return Instant.ofEpochMilli(random.nextLong(1_000));
    }

    @Override
    public void sleep(long nanos) {
        throw new AssertionError("the protocol never waits");
    }

    final class Cells implements MemberStore {
        final Map<Long, byte[]> cells = new HashMap<>();
        final Acceptor acceptor = new Acceptor(this, random);
        long clockOffset = random.nextLong(1_000_000);
        long downUntil;

        long incarnation() {
            return metadata().incarnation();
        }

        MemberMetadata metadata() {
            try {
                return cells.containsKey(0L) ? MemberMetadata.of(cells.get(0L)) : MemberMetadata.EMPTY;
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }

        @Override
        public byte[] read(long cell) throws IOException {
            disturb();
            return cells.get(cell);
        }

        @Override
        public boolean replace(long cell, byte[] expected, byte[] next) throws IOException {
            disturb();
            boolean same = Arrays.equals(cells.get(cell), expected);
            if (same) {
                cells.put(cell, next);
            }
            disturb();
            return same;
        }

        private void disturb() throws IOException {
            if (depth < 3 && happens(0.03)) {
                depth++;
                long until = now + 20 * MS;
                for (int left = random.nextInt(30); left > 0 && !queue.isEmpty() && queue.peek().at < until; left--) {
                    step();
                }
                depth--;
            }
            if (rough && now < downUntil || happens(0.003)) {
                throw DOWN;
            }
        }

        @Override
        public long millis() {
            return now / MS + clockOffset;
        }

        @Override
        public void prepare() {}

        @Override
        public void close() {}
    }

    private static final IOException DOWN = new IOException("it is down");
}
