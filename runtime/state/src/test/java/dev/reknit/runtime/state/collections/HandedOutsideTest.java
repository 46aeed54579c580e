package dev.reknit.runtime.state.collections;

import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.runtime.state.ChangeTracker;
import dev.reknit.runtime.state.Marked;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Date;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Outside of scopes, a collection notifies its change tracker when it returns an element that cannot report its own
 * changes, such as an array. A null element stands for any element.
 */
class HandedOutsideTest {
    private static final class Listening extends ChangeTracker {
        private final List<@Nullable Object> met = new ArrayList<>();

        @Override
        protected void notified(Marked object) {
            throw new AssertionError("reading is no change");
        }

        @Override
        protected boolean handedOut(Marked holder, @Nullable Object part) {
            met.add(part);
            return true;
        }
    }

    private static final int[] ARRAY = {1};
    private static final Date DATE = new Date(0);

    static Stream<Arguments> maps() {
        Map<String, Object> from = Map.of("array", ARRAY, "date", DATE, "text", "text");
        List<Consumer<Map<String, Object>>> ways = List.of(
                map -> map.get("array"),
                map -> map.getOrDefault("array", "none"),
                map -> new ArrayList<>(map.values()),
                map -> map.forEach((key, value) -> {}),
                map -> map.entrySet().forEach(Map.Entry::getValue),
                map -> map.putIfAbsent("array", "none"),
                map -> map.computeIfAbsent("array", key -> "none"));
        return Stream.of(
                        new TrackedHashMap<>(from),
                        new TrackedLinkedHashMap<>(from),
                        new TrackedTreeMap<>(from),
                        new TrackedConcurrentHashMap<>(from))
                .flatMap(map -> ways.stream().map(way -> Arguments.of(map, way)));
    }

    static Stream<Arguments> collections() {
        List<Object> from = Arrays.asList(ARRAY, DATE, "text");
        List<Consumer<Collection<Object>>> ways =
                List.of(all -> all.iterator().next(), all -> all.forEach(each -> {}), ArrayList::new, all -> {
                    for (Iterator<Object> each = all.iterator(); each.hasNext(); ) {
                        each.next();
                    }
                });
        return Stream.of(
                        new TrackedArrayList<>(from),
                        new TrackedLinkedList<>(from),
                        new TrackedArrayDeque<>(from),
                        new TrackedConcurrentLinkedQueue<>(from),
                        new TrackedCopyOnWriteArrayList<>(from),
                        new TrackedArrayList<>(from).clone())
                .flatMap(all -> ways.stream().map(way -> Arguments.of(all, way)));
    }

    @ParameterizedTest
    @MethodSource({"maps", "collections"})
    <C> void returnedArray_isReported_butAStringIsNot(C collection, Consumer<C> way) {
        Listening keeper = new Listening();
        keeper.keep((Marked) collection, 1);

        way.accept(collection);
        keeper.retire();

        assertThat(keeper.met).isNotEmpty().allMatch(each -> each == null || each == ARRAY || each == DATE);
        assertThat(keeper.met.contains(null) || keeper.met.contains(ARRAY)).isTrue();
    }

    /** Its class is final, and removes keys without calling the map. */
    @Test
    void keySetOfAConcurrentMap_isReported() {
        TrackedConcurrentHashMap<String, Integer> map = new TrackedConcurrentHashMap<>(Map.of("a", 1));
        Listening keeper = new Listening();
        keeper.keep(map, 1);

        map.keySet().removeIf("a"::equals);

        assertThat(map).isEmpty();
        assertThat(keeper.met).isNotEmpty();
        keeper.retire();
    }
}
