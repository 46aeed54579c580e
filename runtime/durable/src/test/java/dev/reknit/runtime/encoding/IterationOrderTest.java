package dev.reknit.runtime.encoding;

import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.runtime.state.collections.TrackedHashMap;
import dev.reknit.runtime.state.collections.TrackedHashSet;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.IntConsumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Replayed calls iterate over maps and sets in the same order as the original calls. */
class IterationOrderTest {
    private static final int TRIES = 4_000;
    private static final int KEYS = 300;

    @Test
    void recoveredMaps_keepTheirOrder_alsoAfterFurtherChanges() {
        for (int seed = 0; seed < TRIES; seed++) {
            Random random = new Random(seed);
            Map<Integer, Integer> map = map(random);
            use(map, random);
            @SuppressWarnings("unchecked")
            Map<Integer, Integer> read = (Map<Integer, Integer>) Saved.copy(map);
            assertSameOrder(seed, read.keySet(), map.keySet());
            if (map.isEmpty()) {
                continue; // A map with an initial capacity may have no table yet, and putAll may choose another size.
            }
            long next = random.nextLong();
            use(map, new Random(next));
            use(read, new Random(next));
            assertSameOrder(seed, read.keySet(), map.keySet());
        }
    }

    @Test
    void recoveredSets_keepTheirOrder() {
        for (int seed = 0; seed < TRIES; seed++) {
            Random random = new Random(seed);
            Set<Integer> set = random.nextBoolean() ? new TrackedHashSet<>() : new TrackedHashSet<>(random.nextInt(70));
            some(random, set::add);
            some(random, set::remove);
            assertSameOrder(seed, (Set<?>) Saved.copy(set), set);
            set = new TrackedHashSet<>(set);
            assertSameOrder(seed, (Set<?>) Saved.copy(set), set);
        }
    }

    @Test
    void recoveredConcurrentMaps_keepTheirOrder() {
        for (int size = 0; size < KEYS; size++) {
            Map<Integer, Integer> map = new ConcurrentHashMap<>();
            IntStream.range(0, size).forEach(key -> map.put(key * 17, key));
            assertSameOrder(size, ((Map<?, ?>) Saved.copy(map)).keySet(), map.keySet());
        }
    }

    private static void assertSameOrder(int seed, Collection<?> actual, Collection<?> expected) {
        assertThat(new ArrayList<Object>(actual)).as("number %s", seed).isEqualTo(new ArrayList<Object>(expected));
    }

    private static Map<Integer, Integer> map(Random random) {
        Map<Integer, Integer> others = new HashMap<>();
        some(random, key -> others.put(key, key));
        return switch (random.nextInt(4)) {
            case 0 -> new TrackedHashMap<>();
            case 1 -> new TrackedHashMap<>(random.nextInt(100));
            case 2 -> new TrackedHashMap<>(others);
            default -> new TrackedHashMap<>(others).clone();
        };
    }

    private static void use(Map<Integer, Integer> map, Random random) {
        for (int i = random.nextInt(5); i >= 0; i--) {
            switch (random.nextInt(6)) {
                case 0 -> some(random, key -> map.put(key, key));
                case 1 -> some(random, map::remove);
                case 2 -> some(random, key -> map.merge(key, 1, Integer::sum));
                case 3 -> some(random, key -> map.computeIfAbsent(key, same -> same));
                case 4 -> {
                    Map<Integer, Integer> others = new HashMap<>();
                    some(random, key -> others.put(key, key));
                    map.putAll(others);
                }
                default -> map.clear();
            }
        }
    }

    /** Uses few or many keys, whose hash codes differ in only a few bits. */
    private static void some(Random random, IntConsumer to) {
        int most = random.nextBoolean() ? 5 : 60;
        random.ints(random.nextInt(most), 0, KEYS).forEach(to);
    }
}
