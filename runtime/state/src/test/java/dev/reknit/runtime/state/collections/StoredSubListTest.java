package dev.reknit.runtime.state.collections;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.ConcurrentModificationException;
import java.util.Iterator;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A sublist in a field outlasts the rollback of its list, and an open iterator does not. */
class StoredSubListTest {
    private final List<Integer> all = new TrackedArrayList<>(List.of(1, 2, 3, 4, 5));
    private final List<Integer> middle = all.subList(1, 4);
    private final List<Integer> inner = middle.subList(1, 2);

    @Test
    void changeOfTheListOrTheSubList_isUndoneInBoth() {
        List<Runnable> changes = List.of(
                () -> all.add(0, 9),
                () -> all.remove(4),
                all::clear,
                () -> middle.add(9),
                inner::clear,
                () -> middle.removeIf(each -> each > 2));
        for (Runnable each : changes) {
            TestScope.rolledBack(each);

            assertThat(inner).containsExactly(3);
            assertThat(middle).containsExactly(2, 3, 4);
        }

        inner.add(9);

        assertThat(middle).containsExactly(2, 3, 9, 4);
        assertThat(all).containsExactly(1, 2, 3, 9, 4, 5);
    }

    @Test
    void openIterator_stillFails_andSoDoesASubListAfterALaterChange() {
        Iterator<Integer> open = middle.iterator();

        TestScope.rolledBack(() -> all.add(9));

        assertThatThrownBy(open::next).isInstanceOf(ConcurrentModificationException.class);
        all.add(6);
        assertThatThrownBy(middle::size).isInstanceOf(ConcurrentModificationException.class);
    }
}
