package dev.reknit.runtime.encoding;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.reknit.runtime.encoding.write.ObjectTable;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Recovery fills, and does not replace, the objects that a constructor assigns to final fields. */
class RefillTest {
    private static void fill(Object there, Object saved) {
        Saved.decoding(List.of(Saved.all(new ObjectTable(), saved)), Kinds.CLASSES)
                .fill(there, 1);
    }

    @Test
    void arraysAndObjectsInFinalFields_areFilledInPlace() {
        long[] array = new long[2];
        Node node = new Node(1);
        Cell there = new Cell(array, new Cell(node, null));
        Node saved = new Node(2);
        saved.any = "any";
        fill(there, new Cell(new long[] {5, 6}, new Cell(saved, null)));
        assertThat(array).containsExactly(5, 6);
        assertThat(node.any).isEqualTo("any");
        assertThat(node.id).isEqualTo(2);
    }

    @Test
    void arrayOfAnotherLength_isRejected() {
        assertThatThrownBy(() -> fill(new Cell(new int[3], null), new Cell(new int[4], null)))
                .isInstanceOf(StateReadException.class)
                .hasMessageContaining("cannot take the saved data");
    }

    @Test
    void finalFieldOfAnotherClass_isRejected() {
        assertThatThrownBy(() -> fill(new Cell(new Node(1), null), new Cell(new Name("n"), null)))
                .isInstanceOf(StateReadException.class)
                .hasMessageContaining("cannot take the saved data");
    }

    @Test
    void objectOfAnotherClassThanTheSavedOne_isRejectedWithBothNames() {
        assertThatThrownBy(() -> fill(new Node(1), new Cell(null, null)))
                .isInstanceOf(StateReadException.class)
                .hasMessage("it was saved as dev.reknit.Cell, and is constructed as " + Node.class.getName()
                        + " now. Construct the former, or give " + Node.class.getName()
                        + " a @Checkpointed(name = \"...\") of its own");
    }

    @Test
    void oneObjectForTwoFinalFields_isRejected() {
        Node node = new Node(1);
        assertThatThrownBy(() ->
                        fill(new Cell(new Node(1), new Cell(new Node(1), null)), new Cell(node, new Cell(node, null))))
                .hasMessageContaining("cannot take the saved data");
    }
}
