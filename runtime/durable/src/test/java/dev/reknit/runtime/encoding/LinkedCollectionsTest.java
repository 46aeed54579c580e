package dev.reknit.runtime.encoding;

import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.runtime.state.collections.TrackedLinkedHashMap;
import dev.reknit.runtime.state.collections.TrackedLinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Linked maps and sets are recovered as their tracked classes. */
class LinkedCollectionsTest {
    @Test
    void trackedLinkedMap_isRecoveredInOrder() {
        Map<Object, Object> map = new TrackedLinkedHashMap<>();
        map.put("z", 1);
        map.put("a", 2);

        assertThat((Map<?, ?>) Saved.copy(map)).hasToString("{z=1, a=2}").isInstanceOf(TrackedLinkedHashMap.class);
    }

    @Test
    void trackedLinkedSet_isRecoveredInOrder() {
        Set<?> copy = (Set<?>) Saved.copy(new TrackedLinkedHashSet<>(List.of("z", "a")));

        assertThat(copy).hasToString("[z, a]").isInstanceOf(TrackedLinkedHashSet.class);
    }
}
