package dev.reknit.runtime.durable.lifecycle;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.reknit.Checkpointed;
import dev.reknit.JournalMode;
import dev.reknit.Journaled;
import dev.reknit.StateRecoveryException;
import dev.reknit.runtime.durable.World;
import dev.reknit.testkit.crash.SimulatedDisk;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Recovery rebuilds the parts that refer to each other by final fields. */
class FinalCyclesTest {
    /** The seed of a crash that loses all data that was not fsynced. */
    private static final long NOTHING_UNSAFE_KEPT = 0;

    private final SimulatedDisk disk = new SimulatedDisk();

    static final class Order {
        private final Order self = this;
        private final Line first = new Line();
        private final List<Line> others = List.of(new Line(), new Line());
        private int total;

        final class Line {
            void add(int amount) {
                total += amount;
            }
        }
    }

    static final class Team {
        private final Set<Member> members = Set.of(new Member(), new Member());

        final class Member {
            Team team() {
                return Team.this;
            }
        }
    }

    @Checkpointed(name = "office", journal = JournalMode.EFFECTS)
    static final class Office {
        private Order order;
        private Order.Line line;
        private Team team;

        @Journaled
        void open() {
            order = new Order();
            line = new Order().first;
        }

        @Journaled
        void add(int amount) {
            order.first.add(amount);
            order.others.get(1).add(amount);
            line.add(amount);
        }

        @Journaled
        void hire() {
            team = new Team();
        }
    }

    @Test
    void partWithItsInnerObjects_isRecoveredFromEitherEnd() {
        World before = new World(disk);
        Office office = new Office();
        office.open();
        office.add(1);
        before.crash(disk, NOTHING_UNSAFE_KEPT);

        try (World ignored = new World(disk)) {
            Office recovered = new Office();
            recovered.add(10);
            assertThat(recovered.order.total).isEqualTo(22);
            assertThat(recovered.order.self).isSameAs(recovered.order);
        }
    }

    @Test
    void cycleThatWouldHashIncompleteElements_isRejected() {
        World before = new World(disk);
        Office office = new Office();
        office.hire();
        assertThat(office.team.members).allMatch(each -> each.team() == office.team);
        before.crash(disk, NOTHING_UNSAFE_KEPT);

        try (World ignored = new World(disk)) {
            assertThatThrownBy(Office::new)
                    .isInstanceOf(StateRecoveryException.class)
                    .hasMessageContaining("reference cycle");
        }
    }
}
