package dev.reknit.runtime.state;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.ArrayListMultimap;
import com.google.common.collect.HashBiMap;
import com.google.common.collect.Multimap;
import dev.reknit.Ephemeral;
import dev.reknit.runtime.state.verify.CopyComparison;
import dev.reknit.runtime.state.verify.DeepCopy;
import java.time.Clock;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Date;
import java.util.HashMap;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** A comparison of two deep copies finds the path of a difference in the saved state, and ignores all other state. */
@SuppressWarnings({"JavaUtilDate", "UnusedVariable"}) // The fields are read by reflection.
class CopyComparisonTest {

    private static final class Box {
        @Nullable
        Object content;

        transient int cache;

        @Ephemeral
        int calls;

        Box(@Nullable Object content) {
            this.content = content;
        }
    }

    /** Returns the path at which a change has altered an object; null if no difference is found. */
    private static <T> @Nullable String pathAfter(T content, Consumer<T> change) {
        Box box = new Box(content);
        DeepCopy before = new DeepCopy(box);
        assertThat(CopyComparison.of(new DeepCopy(box), before, true)).isNull();
        change.accept(content);
        return path(CopyComparison.of(new DeepCopy(box), before, true));
    }

    /** Returns the path at which two separate graphs differ; null if they are equivalent. */
    private static @Nullable String pathBetween(Object live, Object recovered) {
        return path(CopyComparison.of(new DeepCopy(new Box(live)), new DeepCopy(new Box(recovered)), false));
    }

    private static @Nullable String path(CopyComparison.@Nullable Difference found) {
        return found == null ? null : found.path();
    }

    @Test
    void changedJdkObject_isDetected() {
        assertThat(pathAfter(new Date(1), each -> each.setTime(2))).isEqualTo("Box.content");
        assertThat(pathAfter(new AtomicLong(), AtomicLong::incrementAndGet)).isEqualTo("Box.content");
        assertThat(pathAfter(new BitSet(), each -> each.set(3))).isEqualTo("Box.content");
        assertThat(pathAfter(new Random(1), Random::nextInt)).isEqualTo("Box.content");
        assertThat(pathAfter(new int[3], each -> each[2] = 1)).isEqualTo("Box.content[2]");
        assertThat(pathAfter(new AtomicReference<>("a"), each -> each.set("b"))).isEqualTo("Box.content.value");
        assertThat(pathAfter(
                        Optional.of(new StringBuilder()), each -> each.get().append('a')))
                .isEqualTo("Box.content.value");
    }

    @Test
    void changeInAMap_isReportedWithItsKey() {
        Map<String, Box> boxes = new HashMap<>(Map.of("Aa", new Box(1), "BB", new Box(2), "c", new Box(3)));

        assertThat(pathAfter(boxes, each -> each.put("BB", new Box(1)))).isEqualTo("Box.content[BB].content");
    }

    @Test
    void unsavedFieldsAndLocks_areIgnored() {
        assertThat(pathAfter(new Box(1), each -> each.cache = each.calls = 1)).isNull();
        assertThat(pathAfter(new ReentrantLock(), ReentrantLock::lock)).isNull();
        assertThat(pathBetween(Clock.systemUTC(), new Object())).isNull();
    }

    @Test
    void order_mattersOnlyWhereTheCollectionDefinesIt() {
        assertThat(pathBetween(new LinkedHashSet<>(List.of(1, 2)), new LinkedHashSet<>(List.of(2, 1))))
                .isEqualTo("Box.content[0]");
        assertThat(pathBetween(new HashSet<>(List.of(0, 16)), new HashSet<>(List.of(16, 0))))
                .isNull();
        assertThat(pathBetween(new PriorityQueue<>(List.of(1, 2, 3)), new PriorityQueue<>(List.of(1, 3, 2))))
                .isNull();
    }

    @Test
    void setOfSimilarObjectsWithCycles_isPairedByContents() {
        assertThat(pathBetween(ring(1, 2, 3, 3), ring(3, 2, 3, 1))).isNull();
        assertThat(pathBetween(ring(1, 2, 3, 3), ring(1, 2, 2, 3))).isNotNull();
    }

    @Test
    void similarObjects_arePairedByNumberOrIdentity() {
        Map<Object, Long> numbers = new IdentityHashMap<>();
        List<Box> live = friends(numbers);
        List<Box> decoded = friends(numbers);
        Function<List<Box>, DeepCopy> copy =
                boxes -> new DeepCopy(new Box(new HashSet<>(boxes)), null, each -> numbers.getOrDefault(each, 0L));

        assertThat(CopyComparison.of(copy.apply(live), copy.apply(decoded), false))
                .isNull();
        decoded.get(7).content = new HashSet<>(decoded.subList(1, decoded.size()));
        assertThat(CopyComparison.of(copy.apply(live), copy.apply(decoded), false))
                .isNotNull();
        assertThat(pathAfter(new HashSet<>(live), any -> {})).isNull();
    }

    /** Returns numbered boxes, each with a set of all others. */
    private static List<Box> friends(Map<Object, Long> numbers) {
        List<Box> all = Stream.generate(() -> new Box(null)).limit(60).toList();
        for (Box each : all) {
            each.content = all.stream().filter(other -> other != each).collect(Collectors.toSet());
            numbers.put(each, all.indexOf(each) + 1L);
        }
        return all;
    }

    /** Returns a set of boxes that each refer back to the set, and differ only in a deeply nested number. */
    private static Set<Box> ring(int... numbers) {
        Set<Box> all = new HashSet<>();
        for (int each : numbers) {
            all.add(new Box(List.of(all, new Box(new Box(new Box(each))))));
        }
        return all;
    }

    @Test
    void longChain_isComparedWithoutRecursion() {
        Box last = new Box(null);
        Box first = last;
        for (int i = 0; i < 20_000; i++) {
            first = new Box(first);
        }

        assertThat(pathAfter(first, any -> last.content = 1)).endsWith(".content.content");
    }

    @Test
    void transientContentsOfLibraryClasses_areCompared() {
        Multimap<String, Integer> multimap = ArrayListMultimap.create();

        assertThat(pathAfter(multimap, each -> each.put("k", 1))).startsWith("Box.content.");
        assertThat(pathAfter(HashBiMap.create(), each -> each.put("k", 1))).isEqualTo("Box.content");
        assertThat(pathBetween(multimap, ArrayListMultimap.create())).startsWith("Box.content.");
    }

    @Test
    void cachesOfLibraryClasses_areIgnored_butNotTheirElements() {
        Box element = new Box(1);
        Multimap<String, Box> multimap = ArrayListMultimap.create();
        multimap.put("k", element);

        assertThat(pathAfter(multimap, any -> element.content = 2)).isEqualTo("Box.content.map[k][0].content");
        assertThat(pathAfter(multimap, each -> new ArrayList<>(each.entries()))).isNull();
        Multimap<String, Box> recovered = ArrayListMultimap.create();
        recovered.put("k", new Box(2));
        assertThat(pathBetween(multimap, recovered)).isNull();
    }
}
