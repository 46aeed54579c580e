package com.acme.everyday;

import dev.reknit.AfterRecovery;
import dev.reknit.Atomic;
import dev.reknit.Checkpointed;
import dev.reknit.Ephemeral;
import dev.reknit.Journaled;
import dev.reknit.programs.Unpredictable;
import dev.reknit.runtime.state.Tracked;
import java.security.SecureRandom;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiConsumer;
import java.util.function.IntConsumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Uses randomness, services, a mapper, an index and collectors. Its state is too large for each call to compare. */
@Checkpointed(every = 7)
public class Office {
    private static final SecureRandom RANDOM = new SecureRandom();

    private final List<Clerk> clerks = Stream.generate(Clerk::new).limit(70).collect(Collectors.toList());
    private final int[] counts = new int[6];
    private Map<Integer, List<String>> teams = new HashMap<>();
    private Set<String> names = new HashSet<>();
    private int issued;

    @Unpredictable
    private final Deque<String> receipts = new ArrayDeque<>();

    @Ephemeral
    private final Map<Integer, AtomicLong> visits = new HashMap<>();

    private final transient IntConsumer counter = FieldMapper.counterOf(counts);
    private final transient BiConsumer<Object, String> mapper;
    private final transient Prices prices;

    static final class Clerk {
        private final AtomicLong visits = new AtomicLong();
        private String name = "";
    }

    Office(Prices prices, BiConsumer<Object, String> mapper) {
        this.prices = prices;
        this.mapper = mapper;
        index();
    }

    @AfterRecovery
    private void index() {
        for (int i = 0; i < counts.length; i++) {
            visits.put(i, clerks.get(i).visits);
        }
    }

    /** Issues a receipt. Tests replace the string constant to simulate a changed method body. */
    @Journaled
    void issue(String item) {
        receipts.add("first release".concat(" " + prices.of(item) + " " + RANDOM.nextLong() + " " + System.nanoTime()));
        if (++issued % 3 == 0) {
            receipts.remove();
        }
    }

    @Journaled
    void rename(int clerk, String name) {
        mapper.accept(clerks.get(clerk), name);
    }

    @Journaled
    void visit(int clerk) {
        countVisit(clerk);
    }

    @Journaled
    void visitInBackground(int clerk) {
        CompletableFuture.runAsync(() -> countVisit(clerk)).join();
    }

    private void countVisit(int clerk) {
        Objects.requireNonNull(visits.get(clerk)).incrementAndGet();
    }

    @Journaled
    void count(int number) {
        counter.accept(number);
    }

    @Journaled
    void regroup() {
        teams = clerks.stream().map(each -> each.name).collect(Collectors.groupingBy(String::length));
        names = clerks.stream().map(each -> each.name).collect(Collectors.toSet());
    }

    @Journaled
    void hire(String name) {
        clerks.add(counts.length, new Clerk());
        teams.computeIfAbsent(name.length(), any -> new ArrayList<>()).add(name);
        names.add(name);
    }

    /** Makes several journaled calls. If this method then fails, those already committed calls are rolled back. */
    @Checkpointed
    void reorganize(int clerk, String name, boolean fails) {
        issued++;
        hire(name);
        mapper.accept(clerks.get(0), name);
        clerks.remove(clerks.size() - 1);
        rename(clerk, name);
        count(clerk);
        if (fails) {
            throw new Refused("not now");
        }
    }

    @Checkpointed
    void reorganizeOrHire(int clerk, String name) {
        try {
            if (this instanceof Tracked) { // The unwoven twin of this class cannot roll back.
                reorganize(clerk, name, true);
            }
        } catch (Refused expected) {
            // The changes of reorganize() have been rolled back.
        }
        hire(name);
    }

    @Atomic
    void reorganizeAtomically(int clerk, String name, boolean fails) {
        reorganize(clerk, name, fails);
    }
}
