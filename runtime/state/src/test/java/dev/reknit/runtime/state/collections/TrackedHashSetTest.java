package dev.reknit.runtime.state.collections;

import static dev.reknit.runtime.state.collections.TestScope.rolledBack;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A tracked hash set behaves like a {@code HashSet}, and a rollback undoes its changes. */
class TrackedHashSetTest {
    private final TrackedHashSet<String> set = new TrackedHashSet<>(List.of("a", "b", "c"));

    @Test
    @Tag("integration")
    void randomPrograms_matchHashSet() {
        MapTwin.run(2_500, SetOperations.ALL, (tracked, random) -> {
            Set<Object> set = tracked ? new TrackedHashSet<>() : new HashSet<>();
            return new World(set, MapTwin.keys(random.nextBoolean(), random.nextInt(4) == 0, random.nextBoolean()));
        });
    }

    @Test
    void elementRemovedAndAddedAgain_isTheSameObjectAfterRollback() {
        String element = new String("element");
        set.add(element);
        rolledBack(() -> {
            set.remove("element");
            set.add(new String("element"));
        });
        assertThat(set.stream().filter(element::equals).findFirst().orElseThrow())
                .isSameAs(element);
    }

    @Test
    void cloneOfASet_logsItsOwnChanges() {
        TrackedHashSet<String> clone = set.clone();
        rolledBack(() -> {
            clone.add("d");
            set.clear();
        });
        assertThat(clone).containsExactlyInAnyOrder("a", "b", "c").isEqualTo(set);
        clone.clear();
        assertThat(set).hasSize(3);
    }

    @Test
    void serializedForm_isAHashSet() throws Exception {
        assertThat(Streams.written(set)).isExactlyInstanceOf(HashSet.class).isEqualTo(set);
    }

    @Test
    void constructors_acceptTheSameArgumentsAsHashSet() {
        assertThat(new TrackedHashSet<>()).isEmpty();
        assertThat(new TrackedHashSet<>(10)).isEmpty();
        assertThat(new TrackedHashSet<>(10, 0.5f)).isEmpty();
        assertThatThrownBy(() -> new TrackedHashSet<>(-1)).isInstanceOf(IllegalArgumentException.class);
        assertThatThrownBy(() -> new TrackedHashSet<>(null)).isInstanceOf(NullPointerException.class);
        assertThat(Set.copyOf(set)).isEqualTo(set);
        assertThat(set).isEqualTo(new HashSet<>(set)).hasSameHashCodeAs(new HashSet<>(set));
    }
}
