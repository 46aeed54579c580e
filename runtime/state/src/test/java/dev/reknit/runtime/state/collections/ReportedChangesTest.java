package dev.reknit.runtime.state.collections;

import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.runtime.state.Marked;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** The changes that collections report outside of scopes. The random programs check that none is missed. */
class ReportedChangesTest {
    private enum Letter {
        A,
        B,
        C
    }

    private static final List<Consumer<Map<Letter, Integer>>> READING_MAPS = List.of(
            map -> map.get(Letter.A),
            map -> map.getOrDefault(Letter.C, 3),
            map -> map.containsKey(Letter.A),
            map -> map.containsValue(1),
            map -> map.forEach((key, value) -> {}),
            map -> map.entrySet().forEach(Map.Entry::getValue),
            map -> new ArrayList<>(map.keySet()),
            map -> map.values().stream().mapToInt(each -> each).sum(),
            map -> map.putIfAbsent(Letter.A, 5),
            map -> map.computeIfAbsent(Letter.A, key -> 5),
            map -> map.equals(Map.of()),
            map -> map.hashCode(),
            Object::toString);

    private static final List<Consumer<Collection<Letter>>> READING = List.of(
            all -> all.contains(Letter.A),
            all -> all.forEach(each -> {}),
            all -> new ArrayList<>(all),
            all -> all.stream().toList(),
            all -> all.remove(Letter.C),
            all -> all.iterator().next(),
            all -> all.equals(List.of()),
            all -> all.hashCode(),
            Object::toString);

    private static Stream<Map<Letter, Integer>> maps() {
        Map<Letter, Integer> from = Map.of(Letter.A, 1, Letter.B, 2);
        return Stream.of(
                new TrackedHashMap<>(from),
                new TrackedLinkedHashMap<>(from),
                new TrackedTreeMap<>(from),
                new TrackedEnumMap<>(from),
                new TrackedConcurrentHashMap<>(from));
    }

    private static Stream<Collection<Letter>> collections() {
        List<Letter> from = Arrays.asList(Letter.A, Letter.B);
        return Stream.of(
                new TrackedHashSet<>(from),
                new TrackedLinkedHashSet<>(from),
                new TrackedTreeSet<>(from),
                new TrackedArrayList<>(from),
                new TrackedLinkedList<>(from),
                new TrackedArrayDeque<>(from),
                new TrackedPriorityQueue<>(from),
                new TrackedConcurrentLinkedQueue<>(from),
                new TrackedCopyOnWriteArrayList<>(from),
                new TrackedCopyOnWriteArraySet<>(from));
    }

    static Stream<Arguments> reading() {
        return Stream.concat(
                maps().flatMap(map -> READING_MAPS.stream().map(step -> Arguments.of(map, step))),
                collections().flatMap(all -> READING.stream().map(step -> Arguments.of(all, step))));
    }

    @ParameterizedTest
    @MethodSource("reading")
    <C> void read_isNotReportedAsAChange(C collection, Consumer<C> step) {
        assertThat(ToldChanges.isTold((Marked) collection, () -> step.accept(collection)))
                .isFalse();
    }

    static Stream<Object> cloneable() {
        return Stream.concat(maps(), collections())
                .filter(each -> each instanceof Cloneable)
                .map(each -> (Object) each);
    }

    @ParameterizedTest
    @MethodSource("cloneable")
    void clone_hasNoDirtyFlag(Marked original) throws Exception {
        original.reknit$mark(7);

        Object clone = original.getClass().getMethod("clone").invoke(original);

        assertThat(((Marked) clone).reknit$mark()).isZero();
        assertThat(original.reknit$mark()).isEqualTo(7);
    }
}
