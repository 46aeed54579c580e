package dev.reknit.cluster;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.OptionalInt;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicLong;

/** The calls of clients on one sum, with their results and their order in real time. Thread-safe. */
final class History {
    /** Instead of an amount: removes the object, so that the sum starts from zero. */
    static final int REMOVE = -1;

    private final AtomicLong moments = new AtomicLong();
    private final List<Call> calls = new ArrayList<>();

    /** A read adds 0. An unanswered call has no result and no end, so it may take effect at any later time. */
    private record Call(int amount, OptionalInt result, long begin, long end) {}

    /** A prefix of a linearization: the indexes of the calls that are still to be ordered, and the sum so far. */
    private record Prefix(BitSet remaining, int sum) {}

    /** Records a call that adds an amount. */
    int add(int amount, Callable<Integer> call) throws Exception {
        long begin = moment();
        int sum = call.call();
        note(new Call(amount, OptionalInt.of(sum), begin, moment()));
        return sum;
    }

    /** Records a call with an unknown outcome, which began at a {@link #moment}. */
    void unanswered(int amount, long began) {
        note(new Call(amount, OptionalInt.empty(), began, Long.MAX_VALUE));
    }

    long moment() {
        return moments.incrementAndGet();
    }

    /** Records a call that reads the sum. */
    int get(Callable<Integer> call) throws Exception {
        return add(0, call);
    }

    private synchronized void note(Call call) {
        calls.add(call);
    }

    synchronized int size() {
        return calls.size();
    }

    /**
     * Returns whether one object could have given all results. Each prefix is visited once (Lowe, "Testing for
     * Linearizability", 2017). A search without that memory, such as Lincheck's, tries every order of concurrent reads
     * before it revises an earlier choice, and does not finish on a few hundred calls.
     */
    synchronized boolean isLinearizable() {
        BitSet all = new BitSet();
        all.set(0, calls.size());
        Deque<Prefix> open = new ArrayDeque<>(List.of(new Prefix(all, 0)));
        Set<Prefix> seen = new HashSet<>();
        for (Prefix next = open.poll(); next != null; next = open.poll()) {
            if (next.remaining.isEmpty()) {
                return true;
            }
            extensions(next).stream().filter(seen::add).forEach(open::push);
        }
        return false;
    }

    /** Extends a prefix by each call that has the right result, and that no remaining call precedes. */
    private List<Prefix> extensions(Prefix prefix) {
        long firstEnd = prefix.remaining.stream()
                .mapToLong(each -> calls.get(each).end)
                .min()
                .orElseThrow();
        List<Prefix> longer = new ArrayList<>();
        prefix.remaining.stream().forEach(index -> {
            Call call = calls.get(index);
            int sum = call.amount == REMOVE ? 0 : prefix.sum + call.amount;
            if (call.begin < firstEnd && call.result.orElse(sum) == sum) {
                BitSet remaining = (BitSet) prefix.remaining.clone();
                remaining.clear(index);
                longer.add(new Prefix(remaining, sum));
            }
        });
        return longer;
    }
}
