package dev.reknit.runtime.durable.lifecycle;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.reknit.Checkpointed;
import dev.reknit.Journaled;
import dev.reknit.runtime.durable.World;
import dev.reknit.runtime.event.RecoveryEvent;
import dev.reknit.testkit.crash.SimulatedDisk;
import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.Test;

/**
 * A static initializer that a call triggers is not part of that call: its writes are neither rolled back nor expected
 * in a replay. Each test uses its own classes, because a class is initialized only once.
 */
class ClassInitializersTest {
    /** The seed of a crash that loses everything that was not fsynced. */
    private static final long NOTHING_UNSAFE_KEPT = 0;

    private final SimulatedDisk disk = new SimulatedDisk();

    static final class Taxes {
        static final Map<String, Integer> OF = new HashMap<>();

        static {
            OF.put("tea", 1);
        }

        private Taxes() {}
    }

    static final class Prices {
        static final Map<String, Integer> OF = new HashMap<>();

        static {
            OF.put("rice", 2);
            try {
                OF.put("tea", Taxes.OF.get("tea") + Integer.parseInt("none"));
            } catch (NumberFormatException handledHere) {
                OF.put("tea", 3);
            }
        }

        private Prices() {}
    }

    static final class Broken {
        static final int VALUE = Integer.parseInt("none");

        private Broken() {}
    }

    static final class Names {
        static final Map<String, Integer> OF = new HashMap<>();

        static {
            OF.put("tea", 5);
        }

        private Names() {}
    }

    @Checkpointed(name = "basket")
    static final class Basket {
        private final Map<String, Integer> articles = new HashMap<>();

        @Journaled
        void failAfterThePrices() {
            articles.put("before", 1);
            articles.put("after", Prices.OF.size());
            throw new IllegalStateException("sold out");
        }

        @Journaled
        void failAfterABrokenClass() {
            try {
                articles.put("never", Broken.VALUE);
            } catch (LinkageError broken) {
                articles.put("after", 1);
            }
            throw new IllegalStateException("sold out");
        }

        @Journaled
        void addByName() {
            articles.putAll(Names.OF);
        }
    }

    @Test
    void failedCall_rollsBackOnlyItsOwnChanges() {
        try (World ignored = new World(disk)) {
            Basket basket = new Basket();
            assertThatThrownBy(basket::failAfterThePrices).hasMessage("sold out");
            assertThat(basket.articles).isEmpty();
            assertThat(Prices.OF).isEqualTo(Map.of("rice", 2, "tea", 3));
            assertThat(Taxes.OF).isEqualTo(Map.of("tea", 1));
        }
    }

    @Test
    void failingInitializer_leavesTheScopeOfTheCallIntact() {
        try (World ignored = new World(disk)) {
            Basket basket = new Basket();
            assertThatThrownBy(basket::failAfterABrokenClass).hasMessage("sold out");
            assertThat(basket.articles).isEmpty();
        }
    }

    @Test
    void callReplayedWithoutTheInitializer_doesNotDiverge() {
        World before = new World(disk);
        new Basket().addByName();
        before.crash(disk, NOTHING_UNSAFE_KEPT);
        try (World after = new World(disk)) {
            assertThat(new Basket().articles).containsEntry("tea", 5);
            assertThat(after.events(RecoveryEvent.Diverged.class)).isEmpty();
        }
    }
}
