package dev.reknit.runtime.encoding;

import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.runtime.encoding.compare.StateHash;
import dev.reknit.runtime.encoding.read.FieldNotes;
import dev.reknit.runtime.encoding.write.ObjectTable;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * The hash of a saved graph depends on its values, but not on the order of hash tables or on the sharing of objects.
 */
class StateHashTest {
    private static StateHash hash(Object value) {
        Node root = new Node(1);
        root.next = root;
        root.any = value;
        Saved saved = Saved.all(new ObjectTable(), root);
        StateHash.Builder hash = new StateHash.Builder(FieldNotes.NONE);
        for (int i = 0; i < saved.records.size(); i++) {
            hash.record(saved.types.get(i), saved.records.get(i));
        }
        return hash.build();
    }

    @Test
    void decodedGraph_hasTheSameHash() {
        long first = Long.getLong("reknit.seed", new Random().nextInt());
        for (long seed = first; seed < first + (Boolean.getBoolean("reknit.slow") ? 1_250 : 100); seed++) {
            Book book = new RandomGraph(seed).build(40);
            assertThat(hash(Saved.copy(book, Kinds.CLASSES)))
                    .as("-Dreknit.seed=%d", seed)
                    .isEqualTo(hash(book));
        }
    }

    @Test
    void hashTableOrderAndSharing_doNotAffectTheHash() {
        assertThat(hash(new HashSet<>(List.of("Aa", "BB")))).isEqualTo(hash(new HashSet<>(List.of("BB", "Aa"))));
        int[] shared = {1};
        assertThat(hash(List.of(shared, shared))).isEqualTo(hash(List.of(shared, shared.clone())));
    }

    @Test
    void valuesAndTheirPositions_affectTheHash() {
        Stream<Object> graphs = Stream.of(
                List.of(1, 2),
                List.of(2, 1),
                Map.of(1, 2),
                Map.of(2, 1),
                new long[] {1},
                new long[] {2},
                new LinkedHashSet<>(List.of(3, 4)),
                new LinkedHashSet<>(List.of(4, 3)),
                Map.of("a", new Node(2), "b", new Node(3)),
                Map.of("a", new Node(3), "b", new Node(2)));
        assertThat(graphs.map(each -> hash(each).value())).doesNotHaveDuplicates();
    }

    @Test
    void classWithOtherFields_isNotComparable() {
        StateHash old = new StateHash(1, Map.of("Order", 1));
        assertThat(old.isComparableTo(new StateHash(2, Map.of("Order", 1, "Line", 5))))
                .isTrue();
        assertThat(old.isComparableTo(new StateHash(2, Map.of("Order", 2)))).isFalse();
    }
}
