package dev.reknit.runtime.durable.changes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.reknit.AfterRecovery;
import dev.reknit.Atomic;
import dev.reknit.Checkpointed;
import dev.reknit.Journaled;
import dev.reknit.runtime.durable.Checkpoints;
import dev.reknit.runtime.durable.World;
import dev.reknit.testkit.crash.SimulatedDisk;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** A copied, untracked entity is reached through an index outside the state, so no barrier sees the access. */
class TransientIndexTest {
    /** The seed of a crash that loses all data that was not fsynced. */
    private static final long NOTHING_UNSAFE_KEPT = 0;

    /** Too many for each call to compare them all. */
    private static final int MANY = 300;

    private final SimulatedDisk disk = new SimulatedDisk();

    enum Edit {
        BY_ITSELF,
        BY_ITS_SUBCLASS,
        BY_THE_OWNER
    }

    /** Where the object is recovered from before the test; {@code NONE} if it is not recovered. */
    enum Past {
        NONE,
        JOURNAL,
        CHECKPOINT
    }

    @Checkpointed(name = "stock")
    static final class Stock {
        private final List<OpenHeir> items = new ArrayList<>();
        private transient List<OpenHeir> index = List.of();

        @AfterRecovery
        void reindex() {
            index = List.copyOf(items);
        }

        @Journaled
        void fill() {
            for (int i = 0; i < MANY; i++) {
                items.add(new OpenHeir());
            }
        }

        @Journaled
        void sync() {}

        @Checkpointed
        void guarded(Edit how, boolean fails) {
            edit(index.get(0), how);
            failIf(fails);
        }

        @Atomic
        void atomic(Edit how, boolean fails) {
            edit(index.get(0), how);
            failIf(fails);
        }

        static void edit(OpenHeir item, Edit how) {
            switch (how) {
                case BY_ITSELF -> item.edit();
                case BY_ITS_SUBCLASS -> item.editInherited();
                case BY_THE_OWNER -> {
                    item.count++;
                    item.notes.append('x');
                }
            }
        }

        private static void failIf(boolean fails) {
            if (fails) {
                throw new IllegalStateException("as it was meant");
            }
        }
    }

    static Stream<Arguments> cases() {
        return Stream.of(Edit.values()).flatMap(how -> Stream.of(Past.values()).map(past -> Arguments.of(how, past)));
    }

    @ParameterizedTest
    @MethodSource("cases")
    void failedCalls_leaveTheEntityUnchanged(Edit how, Past past) {
        assertThat(afterACrash(past, stock -> {
                    assertThatThrownBy(() -> stock.guarded(how, true)).hasMessage("as it was meant");
                    assertThatThrownBy(() -> stock.atomic(how, true)).hasMessage("as it was meant");
                    assertThat(stock.index.get(0)).hasToString("0 ");
                }))
                .isEqualTo("0 ");
    }

    @ParameterizedTest
    @MethodSource("cases")
    void atomicCall_isDurable(Edit how, Past past) {
        assertThat(afterACrash(past, stock -> stock.atomic(how, false))).isEqualTo("1 x");
    }

    @ParameterizedTest
    @MethodSource("cases")
    void guardedCall_isDurableAfterTheNextJournaledCall(Edit how, Past past) {
        assertThat(afterACrash(past, stock -> {
                    stock.guarded(how, false);
                    stock.sync();
                }))
                .isEqualTo("1 x");
    }

    @ParameterizedTest
    @MethodSource("cases")
    void changesOutsideOfCalls_areDurableAfterTheNextJournaledCall(Edit how, Past past) {
        assertThat(afterACrash(past, stock -> {
                    for (int i = 0; i < 2; i++) {
                        Stock.edit(stock.index.get(0), how);
                        stock.sync();
                    }
                }))
                .isEqualTo("2 xx");
    }

    /** Returns the recovered state of the first item: its count and its notes. Each edit adds 1 and an "x". */
    private String afterACrash(Past past, Consumer<Stock> use) {
        World world = new World(disk);
        Stock stock = new Stock();
        stock.fill();
        if (past == Past.CHECKPOINT) {
            Checkpoints.checkpoint(stock);
        }
        if (past == Past.NONE) {
            stock.reindex();
        } else {
            world.crash(disk, NOTHING_UNSAFE_KEPT);
            world = new World(disk);
            stock = new Stock();
        }
        stock.sync(); // Each call clears the record of who has read all items.
        stock.sync();
        use.accept(stock);
        world.crash(disk, NOTHING_UNSAFE_KEPT);
        try (World ignored = new World(disk)) {
            return new Stock().items.get(0).toString();
        }
    }
}
