package dev.reknit.runtime.encoding;

import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.runtime.encoding.compare.StateHash;
import dev.reknit.runtime.encoding.read.FieldNotes;
import dev.reknit.runtime.encoding.types.ConstructorValues;
import dev.reknit.runtime.encoding.types.StateTypes;
import dev.reknit.runtime.encoding.write.ObjectTable;
import java.util.Comparator;
import java.util.List;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

/** Replicas save at different times, so they may name the comparators of different collections after a field. */
class ComparatorNamesHashTest {
    private static final Comparator<Integer> DESCENDING = (a, b) -> b - a;

    @Test
    void comparatorNamedAfterAField_doesNotAffectTheHash_butElementsDo() {
        StateHash first = hash(0, 7);

        assertThat(hash(1, 7)).isEqualTo(first);
        assertThat(hash(1, 8).isComparableTo(first)).isTrue();
        assertThat(hash(1, 8).value()).isNotEqualTo(first.value());
    }

    private static StateHash hash(int inField, int element) {
        List<TreeSet<Integer>> sets = List.of(new TreeSet<>(DESCENDING), new TreeSet<>(DESCENDING));
        sets.get(0).add(element);
        ConstructorValues.assigned(sets.get(inField), ComparatorNamesHashTest.class, "current");
        ObjectTable table = new ObjectTable();
        table.allow(StateTypes.ofDurable(ComparatorNamesHashTest.class, List.of()));
        Saved saved = Saved.all(table, sets);
        StateHash.Builder hash = new StateHash.Builder(FieldNotes.NONE);
        for (int i = 0; i < saved.records.size(); i++) {
            hash.record(saved.types.get(i), saved.records.get(i));
        }
        return hash.build();
    }
}
