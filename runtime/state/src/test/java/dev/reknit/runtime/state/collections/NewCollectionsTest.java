package dev.reknit.runtime.state.collections;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.reknit.runtime.state.TrackedCollection;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.function.IntFunction;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * The factories of tracked collections. {@code fitting} converts a linked map to the tracked class for the running Java
 * version.
 */
class NewCollectionsTest {
    static List<IntFunction<Object>> factories() {
        return List.of(
                NewCollections::newHashMap,
                NewCollections::newLinkedHashMap,
                NewCollections::newHashSet,
                NewCollections::newLinkedHashSet);
    }

    @ParameterizedTest
    @MethodSource("factories")
    void expectedSize_givesAnEmptyTrackedCollection_andIsRejectedIfNegative(IntFunction<Object> factory) {
        for (int expected : new int[] {0, 1, 12, 13, 100_000}) {
            Object created = factory.apply(expected);
            assertThat(created).isInstanceOf(TrackedCollection.class);
            assertThat(created instanceof Map<?, ?> map ? map.isEmpty() : ((Collection<?>) created).isEmpty())
                    .isTrue();
        }
        assertThatThrownBy(() -> factory.apply(-1))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageEndingWith(": -1");
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void fittingMap_keepsContentsAndOrder_andIsRolledBack(boolean byAccess) {
        TrackedLinkedHashMap<String, Integer> created = new TrackedLinkedHashMap<>(16, 0.75f, byAccess);
        created.put("a", 1);
        created.put("b", 2);

        TrackedLinkedHashMap<String, Integer> fitting = NewCollections.fitting(created);
        fitting.get("a");

        assertThat(fitting.keySet()).containsExactly(byAccess ? new String[] {"b", "a"} : new String[] {"a", "b"});
        TestScope.rolledBack(() -> fitting.remove("a"));
        assertThat(fitting).hasSize(2);
        assertThat(ToldChanges.isTold(fitting, () -> fitting.put("c", 3))).isTrue();
    }
}
