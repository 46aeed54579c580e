package dev.reknit.runtime.durable.commands;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.reknit.Checkpointed;
import dev.reknit.JournalMode;
import dev.reknit.Journaled;
import dev.reknit.OnDivergence;
import dev.reknit.StateRecoveryException;
import dev.reknit.runtime.durable.Shelf;
import dev.reknit.runtime.durable.World;
import dev.reknit.runtime.event.RecoveryEvent;
import dev.reknit.testkit.crash.SimulatedDisk;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;

/** Calls that diverge during replay because they read a static field. */
class DivergenceTest {
    /** The seed of a crash that loses all data that was not fsynced. */
    private static final long NOTHING_UNSAFE_KEPT = 0;

    private static final ThreadLocal<int[]> LAST = ThreadLocal.withInitial(() -> new int[1]);

    private final SimulatedDisk disk = new SimulatedDisk();

    @Checkpointed(name = "tickets", journal = JournalMode.CALLS, onDivergence = OnDivergence.LOG)
    static class Tickets extends Shelf {
        Tickets() {
            super("main");
        }

        @Journaled
        int open(String text) {
            int number = ++LAST.get()[0];
            things().put(number, text);
            return number;
        }

        @Journaled
        int reserve() {
            return ++LAST.get()[0];
        }
    }

    @Checkpointed(name = "tickets", onDivergence = OnDivergence.REFUSE, journal = JournalMode.CALLS)
    static final class Strict extends Tickets {}

    private void openThree(Supplier<Tickets> constructor) {
        World before = new World(disk);
        Tickets tickets = constructor.get();
        LAST.get()[0] = 0;
        for (String each : new String[] {"a", "b", "c"}) {
            tickets.open(each);
        }
        before.crash(disk, NOTHING_UNSAFE_KEPT);
    }

    @Test
    void divergence_isReportedWithTheDivergingCall() {
        openThree(Tickets::new);
        LAST.get()[0] = 2;
        try (World world = new World(disk)) {
            assertThat(new Tickets().things()).hasSize(3).containsKey(5);
            assertThat(world.events(RecoveryEvent.Diverged.class))
                    .singleElement()
                    .satisfies(each -> assertThat(each.method()).isEqualTo("Tickets.open(String)"));
            assertThat(world.events(RecoveryEvent.Done.class).get(0).diverged()).isEqualTo(3);
        }
    }

    @Test
    void eachDivergingMethod_isReportedOnce() {
        World before = new World(disk);
        Tickets tickets = new Tickets();
        LAST.get()[0] = 0;
        for (int i = 0; i < 2; i++) {
            tickets.open("a");
            tickets.reserve();
        }
        before.crash(disk, NOTHING_UNSAFE_KEPT);
        try (World world = new World(disk)) {
            assertThat(new Tickets().things()).containsOnlyKeys(5, 7);
            assertThat(world.events(RecoveryEvent.Diverged.class))
                    .extracting(RecoveryEvent.Diverged::method)
                    .containsExactly("Tickets.open(String)", "Tickets.reserve()");
        }
    }

    /** This includes a divergence of the last call. */
    @Test
    void divergence_canFailEachStartUntilItIsFixed() {
        openThree(Strict::new);
        for (int start = 0; start < 2; start++) {
            LAST.get()[0] = 1;
            try (World world = new World(disk)) {
                assertThatThrownBy(Strict::new)
                        .isInstanceOf(StateRecoveryException.class)
                        .hasMessageContaining("Tickets.open(String), at position")
                        .hasMessageContaining("OnDivergence.LOG");
            }
        }
        LAST.get()[0] = 0;
        try (World world = new World(disk)) {
            assertThat(new Strict().things()).hasToString("{1=a, 2=b, 3=c}");
            assertThat(world.events(RecoveryEvent.Diverged.class)).isEmpty();
        }
    }

    @Checkpointed(journal = JournalMode.CALLS)
    static final class Payments {
        private static final AtomicLong FEE = new AtomicLong();

        private long paid;

        @Journaled
        void pay() {
            paid += FEE.get();
        }
    }

    @Test
    void divergedCommand_neverBecomesTheDataByDefault() {
        SimulatedDisk own = new SimulatedDisk();
        World world = new World(own);
        Payments.FEE.set(100);
        new Payments().pay();
        world.crash(own, 0);

        try (World _ = new World(own)) {
            Payments.FEE.set(200);
            assertThatThrownBy(Payments::new)
                    .isInstanceOf(StateRecoveryException.class)
                    .hasMessageContaining("diverged");
            Payments.FEE.set(100);
            assertThat(new Payments().paid).isEqualTo(100);
        }
    }
}
