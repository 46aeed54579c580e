package com.acme.everyday;

import dev.reknit.Checkpointed;
import dev.reknit.Ephemeral;
import dev.reknit.Journaled;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;

/** Counters that are changed by threads other than the caller's. */
@Checkpointed(every = 5)
public class Meters {
    @Ephemeral
    private final ExecutorService pool;

    private long total;
    private int ticks;
    private final long[] parts = new long[4];
    private final AtomicLong sum = new AtomicLong();
    private final Map<String, Integer> words = new ConcurrentHashMap<>();
    private final List<Integer> seen = new ArrayList<>();

    Meters(ExecutorService pool) {
        this.pool = pool;
    }

    @Journaled
    void add(int amount) throws InterruptedException, ExecutionException {
        pool.submit(() -> unseen().total += amount).get();
    }

    @Journaled
    void note(int number) throws InterruptedException, ExecutionException {
        pool.submit(() -> unseen().seen.add(number)).get();
    }

    @Journaled
    void spread(int amount) {
        IntStream.range(0, parts.length).parallel().forEach(each -> unseen().parts[each] += amount + each);
    }

    @Journaled
    void count(List<String> texts) {
        texts.parallelStream().forEach(each -> unseen().words.merge(each, 1, Integer::sum));
        texts.forEach(each -> sum.addAndGet(each.length()));
    }

    /** Adds an amount. Calls of this method commute, so several threads may call it concurrently. */
    @Journaled
    void meet(int amount) {
        total += amount;
        Collections.sort(seen);
    }

    /** Changes a field on another thread, as a timer would. */
    void tick() throws InterruptedException, ExecutionException {
        pool.submit(() -> unseen().ticks++).get();
    }

    /** Hides the state from the build, as a library's method does that forks and waits. */
    private Meters unseen() {
        return List.of(this).getFirst();
    }

    long[] parts() {
        return parts;
    }

    AtomicLong sum() {
        return sum;
    }
}
