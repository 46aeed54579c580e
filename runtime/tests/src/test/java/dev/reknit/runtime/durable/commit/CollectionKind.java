package dev.reknit.runtime.durable.commit;

import dev.reknit.runtime.durable.Box;
import java.lang.reflect.Array;
import java.math.BigDecimal;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.LinkedList;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.Vector;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CopyOnWriteArraySet;
import java.util.function.IntFunction;
import java.util.function.Supplier;
import java.util.stream.IntStream;

/** The collections and arrays that a store saves, with operations on each. Woven, so most are the tracked classes. */
@SuppressWarnings({"unchecked", "JdkObsolete", "ImmutableEnumChecker"})
enum CollectionKind {
    ARRAY_LIST(size -> new ArrayList<>()),
    LIST_OF_OBJECTS(size -> new ArrayList<>(), Box::new),
    LIST_OF_DUPLICATES(size -> new ArrayList<>(), n -> "value " + n % 2),
    SYNCHRONIZED_LIST(size -> Collections.synchronizedList(new ArrayList<>())),
    LINKED_LIST(size -> new LinkedList<>()),
    VECTOR(size -> new Vector<>()),
    COPY_ON_WRITE_LIST(size -> new CopyOnWriteArrayList<>()),
    COPY_ON_WRITE_SET(size -> new CopyOnWriteArraySet<>()),
    ARRAY_DEQUE(size -> new ArrayDeque<>()),
    CONCURRENT_QUEUE(size -> new ConcurrentLinkedQueue<>()),
    CONCURRENT_DEQUE(size -> new ConcurrentLinkedDeque<>()),
    PRIORITY_QUEUE(size -> new PriorityQueue<>()),
    LINKED_SET(size -> new LinkedHashSet<>()),
    LINKED_MAP(size -> new LinkedHashMap<>()),
    ACCESS_ORDERED_MAP(size -> new LinkedHashMap<>(16, 0.75f, true)),
    SET_WITH_COMPARATOR(
            size -> new TreeSet<>(String.CASE_INSENSITIVE_ORDER), n -> (n % 2 == 0 ? "item " : "ITEM ") + n / 2),
    MAP_WITH_COMPARATOR(size -> new TreeMap<>(Collections.reverseOrder())),
    SKIP_LIST_MAP(size -> new ConcurrentSkipListMap<>()),
    HASH_MAP(size -> new HashMap<>()),
    HASH_SYNCHRONIZED_MAP(size -> Collections.synchronizedMap(new HashMap<>())),
    HASH_CONCURRENT_SET(size -> Sets.CONCURRENT.get()),
    HASH_SET_OF_OBJECTS(size -> new HashSet<>(), Id::new),
    HASH_MAP_OF_OBJECTS(size -> new HashMap<>(), Id::new),
    HASH_MAP_OF_MIXED_KEYS(size -> new HashMap<>(), n -> n % 5 == 0 ? new Id(n) : "key " + n),
    HASH_MAP_OF_RECORDS(size -> new HashMap<>(), n -> new Swap(new Seat("a", n), new Seat("b", 0), BigDecimal.ONE)),
    HASH_CONCURRENT_MAP_OF_OBJECTS(size -> new ConcurrentHashMap<>(), Id::new),
    TREE_MAP_OF_RECORDS(size -> new TreeMap<>(), n -> new Seat("row " + n, n / 2)),
    TREE_SET_OF_DECIMALS(size -> new TreeSet<>(), n -> BigDecimal.valueOf(n / 2).setScale(n % 2)),
    LINKED_SET_OF_OBJECTS(size -> new LinkedHashSet<>(), Box::new),
    LONG_ARRAY(size -> new long[size]),
    BYTE_ARRAY(size -> new byte[Math.max(size, 4_000)]),
    OBJECT_ARRAY(size -> new Object[size]),
    BIT_SET(size -> new BitSet());

    private final IntFunction<Object> empty;
    private final IntFunction<Object> element;

    /** The set of {@code newKeySet} is tracked only where it is declared as a {@code Set}. */
    @SuppressWarnings("UnnecessaryLambda")
    private static final class Sets {
        static final Supplier<Set<Object>> CONCURRENT = () -> ConcurrentHashMap.newKeySet();
    }

    /** A key with its own {@code equals}. */
    static final class Id {
        private final int number;

        Id(int number) {
            this.number = number;
        }

        @Override
        public boolean equals(Object other) {
            return other instanceof Id id && id.number == number;
        }

        @Override
        public int hashCode() {
            return number;
        }

        @Override
        public String toString() {
            return "id " + number;
        }
    }

    /** A key whose order ignores a component. */
    record Seat(String row, int number) implements Comparable<Seat> {
        @Override
        public int compareTo(Seat other) {
            return Integer.compare(number, other.number);
        }
    }

    record Swap(Seat from, Seat to, BigDecimal fee) {}

    CollectionKind(IntFunction<Object> empty) {
        this(empty, n -> "item " + n);
    }

    CollectionKind(IntFunction<Object> empty, IntFunction<Object> element) {
        this.empty = empty;
        this.element = element;
    }

    Object create(int size) {
        Object all = empty.apply(size);
        if (all instanceof Collection<?> collection) {
            ((Collection<Object>) collection)
                    .addAll(IntStream.range(0, size).mapToObj(element).toList());
        } else {
            IntStream.range(0, size).forEach(n -> put(all, n));
        }
        return all;
    }

    /** Adds or replaces one element. */
    void put(Object all, int n) {
        if (all instanceof Collection<?> collection) {
            ((Collection<Object>) collection).add(element.apply(n));
        } else if (all instanceof Map<?, ?> map) {
            ((Map<Object, Object>) map).put(element.apply(n), map.size());
        } else if (all instanceof long[] longs) {
            longs[n % longs.length] += n;
        } else if (all instanceof byte[] bytes) {
            bytes[n % bytes.length]++;
        } else if (all instanceof Object[] objects) {
            objects[n % objects.length] = element.apply(n);
        } else {
            ((BitSet) all).flip(n * 37);
        }
    }

    /** Adds or replaces one element, and removes another: the first of a queue, or else by key or from the end. */
    void exchange(Object all, int n) {
        if (all instanceof Queue<?> queue) {
            queue.poll();
        } else if (all instanceof List<?> list) {
            list.remove(list.size() - 1);
        } else if (all instanceof Map<?, ?> map) {
            map.remove(element.apply(n + 7));
        } else if (all instanceof Collection<?> set) {
            set.remove(element.apply(n + 7));
        }
        put(all, n);
    }

    /** Makes a few random changes. */
    void change(Object all, long seed) {
        Random random = new Random(seed);
        for (int left = random.nextInt(25) == 0 ? 150 : random.nextInt(4); left >= 0; left--) {
            Object next = element.apply(random.nextInt(600));
            if (random.nextInt(3) == 0) {
                put(all, random.nextInt(600));
            } else if (all instanceof BitSet bits) {
                int from = Math.max(0, bits.length() - random.nextInt(400));
                bits.set(from, from + random.nextInt(400), random.nextBoolean());
            } else if (all.getClass().isArray()) {
                int last = Array.getLength(all) - 8;
                System.arraycopy(all, random.nextInt(last), all, random.nextInt(last), random.nextInt(8));
            } else if (all instanceof Map<?, ?> map) {
                changeMap((Map<Object, Object>) map, next, random);
            } else if (all instanceof List<?> list && list.size() > 4 && random.nextInt(4) > 0) {
                changeList((List<Object>) list, next, random);
            } else if (all instanceof Queue<?> queue && random.nextInt(4) > 0) {
                changeQueue((Queue<Object>) queue, next, random);
            } else {
                remove((Collection<?>) all, next, random);
            }
        }
    }

    private static void changeList(List<Object> list, Object next, Random random) {
        int index = random.nextBoolean() ? random.nextInt(list.size()) : random.nextInt(2) * (list.size() - 1);
        int end = Math.min(list.size(), index + 3);
        switch (random.nextInt(12)) {
            case 0, 1 -> list.add(index, next);
            case 2, 3 -> list.remove(index);
            case 4 -> list.addAll(index, List.of(next, next));
            case 5 -> list.addAll(List.of(next, next));
            case 6 -> list.subList(index, end).clear();
            case 7 -> list.subList(index, end).set(end - index - 1, next);
            case 8 ->
                list.subList(index, end)
                        .sort(Comparator.comparing(Object::toString).reversed());
            case 9 -> Collections.swap(list, index, 0);
            default -> list.set(index, next);
        }
    }

    private static void changeQueue(Queue<Object> queue, Object next, Random random) {
        if (!(queue instanceof Deque<Object> deque) || random.nextInt(3) == 0) {
            queue.poll();
        } else if (random.nextBoolean()) {
            deque.addFirst(next);
        } else {
            deque.pollLast();
        }
    }

    private void changeMap(Map<Object, Object> map, Object key, Random random) {
        switch (map.isEmpty() ? 0 : random.nextInt(this == SKIP_LIST_MAP ? 4 : 5)) {
            case 0 -> map.merge(key, random.nextInt(), (old, now) -> now);
            case 1 -> map.putIfAbsent(key, map.getOrDefault(key, 0));
            case 2, 3 -> remove(map.keySet(), key, random);
            default -> map.entrySet().iterator().next().setValue(random.nextInt());
        }
    }

    private void remove(Collection<?> all, Object next, Random random) {
        if (random.nextInt(300) == 0) {
            all.clear();
        } else if (random.nextInt(4) == 0) {
            all.removeIf(each -> this != LIST_OF_DUPLICATES && each.toString().equals(next.toString()));
        } else if (all.isEmpty() || random.nextBoolean() || this == COPY_ON_WRITE_LIST || this == COPY_ON_WRITE_SET) {
            all.remove(next);
        } else {
            Iterator<?> first = all.iterator();
            first.next();
            first.remove();
        }
    }

    /** Returns the contents, in their order unless that is unspecified. */
    String describe(Object all) {
        if (!name().startsWith("HASH")) {
            return Arrays.deepToString(new Object[] {all});
        }
        Collection<?> parts = all instanceof Map<?, ?> map ? map.entrySet() : (Collection<?>) all;
        return parts.stream().map(Object::toString).sorted().toList().toString();
    }
}
