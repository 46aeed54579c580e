package dev.reknit.runtime.encoding;

import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.runtime.encoding.write.GraphEncoding;
import dev.reknit.runtime.encoding.write.ObjectTable;
import dev.reknit.runtime.state.collections.TrackedArrayList;
import dev.reknit.runtime.state.collections.TrackedHashMap;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** A recovered view still reflects its collection, and changes made through a view are saved. */
class ViewsTest {
    static List<List<Object>> lists() {
        return List.of(new ArrayList<>(), new TrackedArrayList<>());
    }

    @ParameterizedTest
    @MethodSource("lists")
    void recoveredListView_reflectsItsList(List<Object> list) {
        list.add("a");
        List<Object> copy = new ArrayList<>((List<?>) Saved.copy(new ArrayList<>(
                List.of(list, Collections.unmodifiableList(list), Collections.synchronizedList(list)))));
        @SuppressWarnings("unchecked")
        List<Object> base = (List<Object>) copy.get(0);
        base.add("b");
        assertThat(copy).containsOnly(List.of("a", "b"));
    }

    @Test
    void recoveredMapView_reflectsItsMap() {
        Map<Object, Object> map = new TrackedHashMap<>();
        List<?> copy = (List<?>) Saved.copy(new ArrayList<>(List.of(map, Collections.unmodifiableMap(map))));
        @SuppressWarnings("unchecked")
        Map<Object, Object> base = (Map<Object, Object>) copy.get(0);
        base.put(1, 2);
        assertThat(copy.get(1)).isEqualTo(Map.of(1, 2));
    }

    @Test
    void changedView_isSavedInTheIncrementWithItsBackingCollection() {
        Set<Object> keys = ConcurrentHashMap.newKeySet();
        List<Object> list = Collections.synchronizedList(new ArrayList<>());
        ArrayList<Object> root = new ArrayList<>(List.of(keys, list));
        ObjectTable table = new ObjectTable();
        Saved base = Saved.all(table, root);
        keys.add("new");
        list.add("new");
        Saved increment = new Saved();
        GraphEncoding encoding = new GraphEncoding(table, increment);
        encoding.changed(keys);
        encoding.changed(list);
        encoding.finish();
        assertThat(Saved.decoding(List.of(base, increment)).read(1)).isEqualTo(List.of(Set.of("new"), List.of("new")));
    }

    @Test
    void viewInAFinalField_hasItsBackingCollectionFilled() {
        List<Object> saved = new ArrayList<>(List.of("a"));
        Set<Object> keys = ConcurrentHashMap.newKeySet();
        keys.add("k");
        assertThat(refilled(Collections.synchronizedList(saved), Collections.synchronizedList(new ArrayList<>())))
                .isEqualTo(saved);
        assertThat(refilled(keys, ConcurrentHashMap.newKeySet())).isEqualTo(keys);
        assertThat(refilled(
                        Collections.synchronizedSet(new HashSet<>(saved)),
                        Collections.synchronizedSet(new HashSet<>())))
                .isEqualTo(Set.of("a"));
    }

    private static Object refilled(Object saved, Object there) {
        Saved.decoding(List.of(Saved.all(new ObjectTable(), saved))).fill(there, 1);
        return there;
    }

    @Test
    void longString_spansSeveralRecords() {
        String text = "\u4e2d".repeat(1_200_000);
        ArrayList<Object> root = new ArrayList<>(List.of(text, new StringBuilder(text), List.of(text, 1)));
        Saved saved = Saved.all(new ObjectTable(), root);
        assertThat(saved.records).allMatch(each -> each.length <= 1 << 20);
        List<?> copy = (List<?>) Saved.copy(root);
        assertThat(copy.get(0)).isEqualTo(text);
        assertThat(copy.get(1)).hasToString(text);
        assertThat(copy.get(2)).isEqualTo(List.of(text, 1));
        assertThat(Saved.decoding(List.of(Saved.merged(List.of(saved)))).read(1))
                .hasToString(root.toString());
    }
}
