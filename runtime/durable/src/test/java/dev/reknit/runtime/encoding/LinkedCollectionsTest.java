package dev.reknit.runtime.encoding;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Woven code replaces linked maps and sets with different classes on Java 17 and on later versions. */
class LinkedCollectionsTest {
    private static final String PACKAGE = "dev.reknit.runtime.state.collections.";
    private static final String[] TWINS =
            Runtime.version().feature() < 21 ? new String[] {"Tracked"} : new String[] {"Tracked", "Sequenced"};

    @SuppressWarnings("unchecked")
    private static <T> T make(String twin, String name) throws ReflectiveOperationException {
        return (T) Class.forName(PACKAGE + twin + name).getConstructor().newInstance();
    }

    @Test
    void trackedLinkedMap_isRecoveredInOrder() throws ReflectiveOperationException {
        for (String twin : TWINS) {
            Map<Object, Object> map = make(twin, "LinkedHashMap");
            map.put("z", 1);
            map.put("a", 2);
            Map<?, ?> copy = (Map<?, ?>) Saved.copy(map);
            assertThat(copy).hasToString("{z=1, a=2}").isInstanceOf(Class.forName(newest("LinkedHashMap")));
        }
    }

    @Test
    void trackedLinkedSet_isRecoveredInOrder() throws ReflectiveOperationException {
        for (String twin : TWINS) {
            Set<Object> set = make(twin, "LinkedHashSet");
            set.addAll(List.of("z", "a"));
            Set<?> copy = (Set<?>) Saved.copy(set);
            assertThat(new ArrayList<>(copy)).hasToString("[z, a]");
            assertThat(copy).isInstanceOf(Class.forName(newest("LinkedHashSet")));
        }
    }

    private static String newest(String name) {
        return PACKAGE + TWINS[TWINS.length - 1] + name;
    }
}
