package dev.reknit.jdbc.woven;

import dev.reknit.Atomic;
import dev.reknit.Checkpointed;
import dev.reknit.Journaled;
import dev.reknit.Key;
import dev.reknit.jdbc.Warehouse;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;

/** Has one field of each common kind. Unwoven, it is the model of its woven copies. */
@Checkpointed
public class Depot implements Warehouse {
    @Key
    private final String key;

    private final List<String> constants = List.of("a", "b");
    private long count;
    private String text = "";
    private Item marker = new Item("marker");
    private final Map<String, Item> map = new HashMap<>();
    private final Map<Integer, String> tree = new TreeMap<>();
    private final Set<String> set = new HashSet<>();
    private final List<Item> list = new ArrayList<>();
    private List<Booking> bookings = new ArrayList<>();
    private byte[] bytes = new byte[100];
    private final Item[] shelves = new Item[40];
    private final Deque<Long> deque = new ArrayDeque<>();
    private final Map<String, Long> linked = new LinkedHashMap<>();
    private final Map<String, Long> recent = new LinkedHashMap<>(16, 0.75f, true);
    private final Set<String> linkedSet = new LinkedHashSet<>();
    private final PriorityQueue<Integer> heap = new PriorityQueue<>();
    private final BitSet bits = new BitSet();
    private final AtomicLong counter = new AtomicLong();
    private final Set<Item> keyed = new HashSet<>();

    record Booking(long amount, List<String> tags) {}

    static final class Item {
        final String name;
        final List<Long> history = new ArrayList<>();
        long amount;

        Item(String name) {
            this.name = name;
        }

        @Override
        public boolean equals(Object other) {
            return other instanceof Item item && item.name.equals(name);
        }

        @Override
        public int hashCode() {
            return name.hashCode();
        }

        @Override
        public String toString() {
            return name + " " + amount + history;
        }
    }

    public Depot(String key) {
        this.key = key;
    }

    @Override
    @Journaled
    public void change(Part part, long seed) {
        apply(part, seed);
    }

    @Override
    @Journaled
    public void fail(Part part, long seed) {
        apply(part, seed);
        throw new ArithmeticException();
    }

    private void apply(Part part, long seed) {
        Random random = new Random(seed * 0x9E3779B97F4A7C15L);
        int number = random.nextInt(60);
        String name = "name " + number;
        boolean adds = random.nextInt(4) > 0;
        switch (part) {
            case FIELD -> count++;
            case NESTED_FIELD -> marker.amount += number + 1;
            case MAP -> {
                if (adds) {
                    map.computeIfAbsent(name, Item::new).amount++;
                } else {
                    map.remove(name);
                }
            }
            case TREE -> tree.compute(number, (any, old) -> adds ? name + seed : null);
            case SET -> {
                boolean unused = adds ? set.add(name) : set.remove(name);
            }
            case LIST -> {
                if (adds || list.isEmpty()) {
                    list.add(random.nextInt(list.size() + 1), map.getOrDefault(name, new Item(name)));
                } else {
                    list.remove(random.nextInt(list.size()));
                }
            }
            case LIST_ELEMENT -> {
                if (!list.isEmpty()) {
                    list.get(random.nextInt(list.size())).amount++;
                }
            }
            case NESTED_LIST -> marker.history.add(seed);
            case RECORDS -> {
                bookings = number == 0 ? new ArrayList<>(bookings) : bookings;
                bookings.add(new Booking(seed, List.of(name)));
            }
            case BYTES -> bytes[random.nextInt(bytes.length)]++;
            case OBJECT_ARRAY -> shelves[number % shelves.length] = adds ? new Item(name) : map.get(name);
            case DEQUE -> {
                if (adds) {
                    boolean unused = number % 3 == 0 ? deque.offerFirst(seed) : deque.offerLast(seed);
                } else {
                    Object unused = number % 2 == 0 ? deque.pollFirst() : deque.pollLast();
                }
            }
            case ACCESS_ORDERED_MAP -> recent.compute(name, (any, old) -> adds ? Long.valueOf(seed) : null);
            case LINKED_SET -> {
                linkedSet.remove(name);
                boolean unused = adds && linkedSet.add(name);
            }
            case LINKED_MAP -> linked.compute(name, (any, old) -> adds ? Long.valueOf(seed) : null);
            case HEAP -> {
                Object unused = adds ? heap.add(random.nextInt()) : heap.poll();
            }
            case BITS -> bits.flip(number * 20);
            case COUNTER -> counter.incrementAndGet();
            case KEYED_BY_OBJECT -> {
                boolean unused = adds ? keyed.add(new Item(name)) : keyed.remove(new Item(name));
            }
        }
    }

    @Override
    @Journaled
    public void fill(Part part, int size) {
        String entry = "x".repeat(90);
        for (int i = 0; i < size / 100; i++) {
            switch (part) {
                case MAP -> map.put("filled " + i, new Item(entry));
                case LIST -> list.add(new Item(entry));
                case LINKED_MAP -> linked.put(entry + i, 0L);
                case KEYED_BY_OBJECT -> keyed.add(new Item(entry + i));
                default -> {}
            }
        }
        text = part == Part.FIELD ? "x".repeat(size) : text;
        bytes = part == Part.BYTES ? new byte[size] : bytes;
    }

    @Override
    @Checkpointed(readOnly = true)
    public String contents() {
        return describe();
    }

    @Override
    public String contentsWithLock() {
        return describe();
    }

    private String describe() {
        Set<String> keys = new TreeSet<>();
        for (Item each : keyed) {
            keys.add(each + " " + keyed.contains(each));
        }
        return List.of(
                        constants,
                        count,
                        text.length(),
                        marker,
                        new TreeMap<>(map),
                        tree,
                        new TreeSet<>(set),
                        list,
                        bookings,
                        Arrays.hashCode(bytes),
                        Arrays.toString(shelves),
                        deque,
                        linked,
                        recent,
                        linkedSet,
                        new TreeSet<>(heap),
                        String.valueOf(heap.peek()),
                        bits,
                        counter,
                        keys)
                .toString();
    }

    @Override
    public long count() {
        return count;
    }

    @Override
    public synchronized long countSynchronized() {
        return count;
    }

    @Override
    public long countInSynchronizedBlock() {
        synchronized (this) {
            return count;
        }
    }

    @Override
    public Object marker() {
        return marker;
    }

    @Override
    @Checkpointed(readOnly = true)
    public List<Object> elements(Part part) {
        return List.copyOf(part == Part.DEQUE ? deque : linked.values());
    }

    @Override
    public byte[] bytes() {
        return bytes;
    }

    @Override
    @Checkpointed(readOnly = true)
    public <T> T reading(Supplier<T> body) {
        return body.get();
    }

    @Override
    @Checkpointed(readOnly = true)
    public void changeWhileReading(Part part) {
        apply(part, 1);
    }

    @Override
    @Atomic(lockTimeout = 60)
    public void atomically(Runnable body) {
        body.run();
    }

    @Override
    @Journaled
    public synchronized void incrementSynchronized() {
        count++;
    }
}
