package dev.reknit.runtime.state.touches;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.runtime.state.codecs.PartLayout;
import dev.reknit.runtime.state.codecs.Saved;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

class EntityCopiesTest {
    private final EntityCopies copies = new EntityCopies();

    static final class Entity {
        boolean flag = true;
        byte tiny = -3;
        short small = -300;
        char letter = '\uffff';
        int count = Integer.MIN_VALUE;
        long id = Long.MAX_VALUE;
        float ratio = 0.1f;
        double price = -0.0;
        double missing = Double.NaN;
        Object name = "first";

        List<Object> values() {
            return Arrays.asList(flag, tiny, small, letter, count, id, ratio, price, missing, name);
        }
    }

    static Stream<Consumer<Entity>> changes() {
        return Stream.of(
                it -> it.flag = false,
                it -> it.tiny++,
                it -> it.small++,
                it -> it.letter++,
                it -> it.count++,
                it -> it.id--,
                it -> it.ratio = Math.nextUp(it.ratio),
                it -> it.price = 0.0,
                it -> it.missing = 1,
                it -> it.name = "second");
    }

    @ParameterizedTest
    @MethodSource("changes")
    void changeOfAnyField_isFoundAndRestored(Consumer<Entity> change) {
        Entity entity = add(7);
        int copy = copies.find(entity);
        assertThat(copies.differs(copy)).isFalse();

        change.accept(entity);
        assertThat(copies.differs(copy)).isTrue();
        Touch touch = copies.take(copy, any -> {});
        touch.before.forEach(Saved::write);

        assertThat(entity.values()).isEqualTo(new Entity().values());
        assertThat(Saved.differs(touch.before)).isFalse();
        assertThat(touch.position).isEqualTo(7);
        assertThat(copies.find(entity)).isEqualTo(EntityCopies.NONE);
        assertThat(copies.size()).isZero();
    }

    @Test
    void reusedArrays_haveOnlyTheNewCopies() {
        List<Entity> former = List.of();
        for (int count : new int[] {1, 3_000, 2, 700, 5_000}) {
            copies.clear();
            List<Entity> added = Stream.generate(() -> add(0)).limit(count).toList();

            assertThat(copies.size()).isEqualTo(count);
            assertThat(added).allMatch(each -> copies.entity(copies.find(each)) == each);
            assertThat(former).allMatch(each -> copies.find(each) == EntityCopies.NONE);
            former = added;
        }
    }

    @Test
    void drain_visitsEachCopyThatWasUsedSinceTheLastOne() {
        int unused = copies.find(add(0));
        int used = copies.find(add(0));
        assertThat(drain()).containsExactlyInAnyOrder(unused, used);

        copies.setRecent(used);
        copies.setRecent(used);
        copies.take(copies.find(add(0)), any -> {});

        assertThat(drain()).containsExactly(used);
        assertThat(drain()).isEmpty();
    }

    @Test
    void shortenedLog_limitsOnlyTheLaterPositions() {
        List<Entity> added = List.of(add(2), add(6), add(9));

        copies.limitPositions(4);

        assertThat(added).map(each -> copies.position(copies.find(each))).containsExactly(2, 4, 4);
    }

    private Entity add(int position) {
        Entity entity = new Entity();
        copies.add(entity, requireNonNull(EntityCopies.codecFor(entity, PartLayout.of(entity))), position);
        return entity;
    }

    private List<Integer> drain() {
        List<Integer> visited = new ArrayList<>();
        copies.drainRecent(visited::add);
        return visited;
    }
}
