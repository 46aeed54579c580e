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

/** The factories of tracked collections. */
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
}
