package dev.reknit.runtime.encoding;

import static java.time.DayOfWeek.MONDAY;
import static java.time.Month.MAY;
import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.Checkpointed;
import dev.reknit.runtime.encoding.compare.StateHash;
import dev.reknit.runtime.encoding.read.FieldNotes;
import dev.reknit.runtime.encoding.read.GraphDecoding;
import dev.reknit.runtime.encoding.read.LiveParts;
import dev.reknit.runtime.encoding.types.Saveable;
import dev.reknit.runtime.encoding.types.StateReader;
import dev.reknit.runtime.encoding.types.StateWriter;
import dev.reknit.runtime.encoding.write.ObjectTable;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Arrays of {@code Enum}. Earlier releases store them with exactly the bytes of an {@code Object[]}. */
class EnumArraysTest {
    @SuppressWarnings("ArrayRecordComponent") // The arrays are the subject.
    record Table(Enum<?>[] row, Enum<?>[][] grid, List<Enum<?>[]> list) {}

    /** A durable class with one final field, as the weaver would write it. */
    @Checkpointed(recoverFinals = true)
    static final class Recovering implements Saveable {
        static final String reknit$state = "acme.Recovering\n=value Ljava/lang/Object;";

        final Object value;

        Recovering(Object value) {
            this.value = value;
        }

        Recovering(StateReader from) {
            from.constructing(this);
            value = java.util.Objects.requireNonNull(from.takeReference());
        }

        @Override
        public void reknit$saveFinal(StateWriter to) {
            to.putReference(value);
        }

        @Override
        public void reknit$save(StateWriter to) {}

        @Override
        public void reknit$load(StateReader from) {}

        @Override
        public void reknit$refill(StateReader from) {
            from.refill(value);
        }
    }

    private final Enum<?>[] row = {MONDAY, null, MAY};
    private final Enum<?>[] constructed = new Enum<?>[3];

    static Stream<Named<Object[]>> forms() {
        return Stream.of(
                Named.of("current", new Enum<?>[] {MONDAY, null, MAY}),
                Named.of("former", new Object[] {MONDAY, null, MAY}));
    }

    @Test
    void recoveredArrays_keepTheirClassAndIdentity() {
        Table copy = (Table) Saved.copy(new Table(row, new Enum<?>[][] {row}, List.<Enum<?>[]>of(row)), Table.class);
        assertThat(copy.row).isEqualTo(row).isSameAs(copy.grid[0]).isSameAs(copy.list.get(0));
    }

    @ParameterizedTest
    @MethodSource("forms")
    void finalField_isFilled(Object saved) {
        decoding(new Cell(saved, null)).fill(new Cell(constructed, null), 1);
        assertThat(constructed).isEqualTo(row);
    }

    @ParameterizedTest
    @MethodSource("forms")
    void recoverFinals_keepsTheConstructedArray(Object saved) {
        Recovering root = new Recovering(constructed);
        decoding(new Recovering(saved)).fill(root, 1);
        assertThat(root.value).isSameAs(constructed).isEqualTo(row);
    }

    @ParameterizedTest
    @MethodSource("forms")
    void elementOfAnImmutableSet_isFilled(Object saved) {
        decoding(new Cell(Set.of(saved, new int[1]), null)).fill(new Cell(Set.of(constructed, new int[1]), null), 1);
        assertThat(constructed).isEqualTo(row);
    }

    @ParameterizedTest
    @MethodSource("forms")
    void reload_keepsAnUnchangedArray(Object saved) {
        Name root = new Name(row);
        ObjectTable table = new ObjectTable();
        Saved unused = Saved.all(table, root);
        GraphDecoding decoding = decoding(new Name(saved));
        decoding.share(new LiveParts(table, Map.of(2L, row), Set.of(), number -> {}));
        decoding.fill(root, 1);
        assertThat(root.text).isSameAs(row);
    }

    @Test
    void stateHash_isTheSameForBothForms() {
        assertThat(forms().map(each -> hash(each.getPayload())).distinct()).hasSize(1);
    }

    private static StateHash hash(Object root) {
        Saved saved = Saved.all(new ObjectTable(), root);
        StateHash.Builder hash = new StateHash.Builder(FieldNotes.NONE);
        for (int i = 0; i < saved.records.size(); i++) {
            hash.record(saved.types.get(i), saved.records.get(i));
        }
        return hash.build();
    }

    private static GraphDecoding decoding(Object root) {
        return Saved.decoding(List.of(Saved.all(new ObjectTable(), root)), root.getClass());
    }
}
