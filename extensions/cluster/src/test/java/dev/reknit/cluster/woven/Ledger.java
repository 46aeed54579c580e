package dev.reknit.cluster.woven;

import dev.reknit.Checkpointed;
import dev.reknit.Journaled;
import dev.reknit.Key;
import dev.reknit.cluster.Entries;
import java.math.BigDecimal;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Collections;
import java.util.Comparator;
import java.util.Date;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;

/** Each operation has one of two similar effects, depending on a setting in a static array. */
@Checkpointed
public class Ledger implements Entries {
    /** 0 or 1. */
    public static final int[] SETTING = {0};

    private static final int SIZE = 200;
    private static final List<String> DEFAULT_TAGS = List.of("x", "y", "z");
    private static final Account NOBODY = new Account();

    @Key
    private final String name;

    private final List<Integer> approved = new ArrayList<>();
    private final List<Integer> rejected = new ArrayList<>();
    private final Map<Integer, Account> accounts = new HashMap<>();
    private final Map<Integer, Long> limits = new ConcurrentHashMap<>();
    private final Map<Integer, String> names = new TreeMap<>();
    private final Map<Integer, Line> recent = new LinkedHashMap<>();
    private final Set<Integer> seen = new HashSet<>();
    private final Deque<Account> waiting = new ArrayDeque<>();
    private final Queue<Integer> deadlines = new PriorityQueue<>();
    private final Map<Integer, byte[]> files = new HashMap<>();
    private final double[] weights = new double[10_000];
    private final BitSet flags = new BitSet();
    private final StringBuilder notes = new StringBuilder();
    private final AtomicLong total = new AtomicLong();
    private final Date updated = new Date(0);
    private final List<Integer> wrapped = Collections.synchronizedList(new ArrayList<>());
    private Comparator<Integer> order = (one, other) -> other - one;
    private Link chain;
    private Account favorite;
    private List<String> tags = List.of();
    private Integer threshold;

    record Line(BigDecimal amount, Instant at, Optional<String> note, List<String> tags) {}

    record Link(int value, Link next) {}

    static class Account {
        final List<Long> history = new ArrayList<>();
        Ledger ledger;
        long balance;

        @Override
        public String toString() {
            return balance + " " + history;
        }
    }

    public Ledger(String name) {
        this.name = name;
    }

    @Override
    @Journaled
    public void fill() {
        for (int i = 0; i < SIZE; i++) {
            approved.add(i);
            rejected.add(i);
            accounts.put(i, new Account());
            limits.put(i, 1L);
            names.put(i, "n");
            recent.put(i, new Line(BigDecimal.ONE, Instant.EPOCH, Optional.empty(), List.of()));
            seen.add(i);
            waiting.add(new Account());
            deadlines.add(i);
            files.put(i, new byte[100]);
            flags.set(64 * i);
            chain = new Link(i, chain);
        }
    }

    @Override
    @Journaled
    public void change(int operation, int argument) {
        int bit = SETTING[0];
        int index = argument % (SIZE / 2) * 2;
        switch (operation) {
            case 0 -> (bit == 0 ? approved : rejected).add(argument);
            case 1 -> approved.remove(index / 2 + bit);
            case 2 -> accounts.get(index + bit).balance++;
            case 3 -> accounts.get(index + bit).history.add(1L);
            case 4 -> limits.put(index, (long) -bit); // 0L and -1L have the same hash code.
            case 5 -> names.put(index, bit == 0 ? "Aa" : "BB"); // So have these.
            case 6 -> recent.put(index + bit, recent.remove(index + bit));
            case 7 ->
                recent.put(
                        SIZE + argument,
                        new Line(BigDecimal.TEN, Instant.ofEpochSecond(bit), Optional.of("n"), DEFAULT_TAGS));
            case 8 -> seen.add(SIZE + 2 * argument + bit);
            case 9 -> (bit == 0 ? waiting.getFirst() : waiting.getLast()).balance++;
            case 10 -> {
                waiting.addLast(waiting.removeFirst());
                waiting.getLast().balance += bit;
            }
            case 11 -> deadlines.add(deadlines.remove() + argument + bit);
            case 12 -> {
                byte[] file = new byte[20_000];
                file[19_999] = (byte) bit;
                files.put(index, file);
            }
            case 13 -> files.get(index)[bit]++;
            case 14 -> weights[index + bit] += 0.5;
            case 15 -> flags.flip(index + bit);
            case 16 -> notes.append(bit);
            case 17 -> total.addAndGet(1 + bit);
            case 18 -> updated.setTime(2L * argument + bit);
            case 19 -> wrapped.add(bit);
            case 20 -> chain = new Link(bit, chain);
            case 21 -> {
                favorite = new Account();
                favorite.ledger = this;
                for (long i = 0; i < SIZE; i++) {
                    favorite.history.add(i == 100 ? bit : i);
                }
            }
            case 22 -> {
                tags = DEFAULT_TAGS;
                favorite = NOBODY;
                threshold = bit == 0 ? null : 0;
            }
            case 23 -> {
                rejected.add(argument + bit);
                rejected.sort(order);
            }
            case 24 ->
                accounts.put(
                        index + bit,
                        accounts.put(SIZE + argument, accounts.get(index + bit)) == null
                                ? new Account()
                                : accounts.get(index + bit));
            default -> {
                approved.set(index / 2, -1);
                if (argument % 2 == 0) {
                    throw new IllegalArgumentException("rolled back");
                }
                approved.add(bit);
            }
        }
    }

    @Override
    public String dump() {
        List<Integer> links = new ArrayList<>();
        for (Link each = chain; each != null; each = each.next()) {
            links.add(each.value());
        }
        Map<Integer, Integer> contents = new TreeMap<>();
        files.forEach((key, file) -> contents.put(key, Arrays.hashCode(file)));
        return Stream.of(
                        approved,
                        rejected,
                        new TreeMap<>(accounts),
                        new TreeMap<>(limits),
                        names,
                        recent,
                        new TreeSet<>(seen),
                        waiting,
                        deadlines,
                        contents,
                        Arrays.hashCode(weights),
                        flags,
                        notes,
                        total,
                        updated.getTime(),
                        wrapped,
                        links,
                        favorite,
                        tags,
                        threshold)
                .toList()
                .toString();
    }
}
