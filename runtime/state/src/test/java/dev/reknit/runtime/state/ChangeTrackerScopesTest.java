package dev.reknit.runtime.state;

import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.runtime.state.collections.TrackedArrayList;
import dev.reknit.runtime.state.collections.TrackedBitSet;
import dev.reknit.runtime.state.collections.TrackedHashMap;
import dev.reknit.runtime.state.collections.TrackedTreeSet;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Which changes the {@link ChangeTracker} of a durable object is notified of. A call on its own object
 * needs no notification. A call on another object causes one when it ends, even by a rollback.
 */
class ChangeTrackerScopesTest {
    /** Collects the parts that it is notified of in {@code notified}. */
    private static final class Listening extends ChangeTracker implements CommitListener {
        private final List<Object> told = new ArrayList<>();

        @Override
        protected void notified(Marked object) {
            told.add(object);
        }

        @Override
        public ChangeTracker changeTracker() {
            return this;
        }

        @Override
        public void committed(UndoLog log, int from, boolean settled) {}

        @Override
        public void settled() {}

        @Override
        public void rolledBack() {}
    }

    private final Listening keeper = new Listening();
    private final Woven durable = new Woven();
    private final Woven other = new Woven();

    ChangeTrackerScopesTest() {
        InstanceLock.of(durable).listener(keeper);
    }

    private static void committed(Woven on, Runnable body) {
        Scope scope = Woven.GATE.open(on, null);
        body.run();
        scope.succeeded();
    }

    /** Runs the body in a call on an object, and rolls that call back. */
    private static void takenBack(Woven on, Runnable body) {
        Scope scope = Woven.GATE.open(on, null);
        body.run();
        scope.failed(new IllegalStateException("rolled back"));
    }

    private record Case(Marked object, Runnable change) {}

    static Stream<Supplier<Case>> cases() {
        return Stream.of(
                () -> {
                    TrackedArrayList<String> list = new TrackedArrayList<>();
                    return new Case(list, () -> list.add("a"));
                },
                () -> {
                    TrackedHashMap<String, String> map = new TrackedHashMap<>();
                    return new Case(map, () -> map.put("a", "b"));
                },
                () -> {
                    TrackedTreeSet<String> set = new TrackedTreeSet<>();
                    return new Case(set, () -> set.add("a" + set.size()));
                },
                () -> {
                    TrackedBitSet bits = new TrackedBitSet();
                    return new Case(bits, () -> bits.set(3));
                });
    }

    @ParameterizedTest
    @MethodSource("cases")
    void partCreatedInACallOnTheOwner_isWatchedAfterwards(Supplier<Case> create) {
        List<Case> created = new ArrayList<>();
        committed(durable, () -> {
            created.add(create.get());
            committed(other, () -> created.add(create.get()));
            created.forEach(each -> each.change().run());
        });
        assertThat(keeper.told).isEmpty();

        created.forEach(each -> each.change().run());

        assertThat(keeper.told)
                .hasSize(2)
                .allMatch(each -> keeper.keeps((Marked) each) && keeper.number((Marked) each) == 0);
    }

    @ParameterizedTest
    @MethodSource("cases")
    void partCreatedElsewhere_hasNoMark(Supplier<Case> create) {
        assertThat(create.get().object().reknit$mark()).isZero();
        committed(other, () -> assertThat(create.get().object().reknit$mark()).isZero());
    }

    @ParameterizedTest
    @MethodSource("cases")
    void changeInACallOnAnotherObject_isReportedWhenThatCallEnds(Supplier<Case> create) {
        Case changed = create.get();
        keeper.keep(changed.object(), 1);

        committed(other, () -> {
            changed.change().run();
            assertThat(keeper.told).isEmpty();
        });

        assertThat(keeper.told).containsExactly(changed.object());
    }

    @ParameterizedTest
    @MethodSource("cases")
    void rollback_countsAsAChangeOnlyInACallOnAnotherObject(Supplier<Case> create) {
        Case changed = create.get();
        keeper.keep(changed.object(), 1);

        takenBack(durable, changed.change());

        assertThat(keeper.told).isEmpty();

        takenBack(other, changed.change());

        assertThat(keeper.told).containsExactly(changed.object());
    }

    /** The notification may trigger a checkpoint immediately. */
    @Test
    void rollbackInACallOnAnotherObject_isReportedAfterTheStateIsRestored() {
        TrackedHashMap<String, String> map = new TrackedHashMap<>();
        List<String> seen = new ArrayList<>();
        ChangeTracker looking = new ChangeTracker() {
            @Override
            protected void notified(Marked object) {
                seen.add(object.toString());
                keep(object, 1);
            }
        };
        looking.keep(map, 1);

        takenBack(other, () -> map.put("a", "b"));

        assertThat(seen).isNotEmpty().last().isEqualTo("{}");
        looking.retire();
    }

    @Test
    void partCreatedForOneTrackerAndClaimedByAnother_notifiesOnlyTheSecond() {
        List<TrackedArrayList<String>> lists = new ArrayList<>();
        committed(durable, () -> lists.add(new TrackedArrayList<>()));
        Listening second = new Listening();

        assertThat(second.keep(lists.get(0), 5)).isTrue();
        lists.get(0).add("a");

        assertThat(second.told).hasSize(1);
        assertThat(keeper.told).isEmpty();
    }
}
