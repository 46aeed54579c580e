package dev.reknit.runtime.durable.commit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.reknit.AfterRecovery;
import dev.reknit.Atomic;
import dev.reknit.Checkpointed;
import dev.reknit.Ephemeral;
import dev.reknit.Journaled;
import dev.reknit.Key;
import dev.reknit.runtime.Environment;
import dev.reknit.runtime.durable.Checkpoints;
import dev.reknit.runtime.durable.World;
import dev.reknit.runtime.event.StoreCode;
import dev.reknit.runtime.state.VerificationMode;
import dev.reknit.runtime.state.VerificationMode.Level;
import dev.reknit.testkit.crash.SimulatedDisk;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/**
 * The verification mode fails a call whose commit or rollback misses a change, and lets correct applications pass. The
 * tests make such changes through an untracked counter, or on another thread.
 */
class VerificationModeTest {

    private static final AtomicInteger RECOVERED = new AtomicInteger();

    /** Changes the newest {@link Shop} in a way that no barrier sees. */
    private static Runnable unseenChange = () -> {};

    /** A setting that differs between runs, so that a call would not have the same effect if it ran again. */
    private static int fee = 1;

    private final SimulatedDisk disk = new SimulatedDisk();

    static final class Line {
        private final Shop shop;
        private final List<String> notes = new ArrayList<>();

        Line(Shop shop) {
            this.shop = shop;
        }

        @AfterRecovery
        private void recovered() {
            RECOVERED.addAndGet(shop == null ? 0 : 1);
        }
    }

    static final class Stats {
        private final AtomicInteger visits;

        Stats() {
            AtomicInteger counter = new AtomicInteger();
            visits = counter;
            unseenChange = counter::incrementAndGet;
        }
    }

    @Checkpointed
    static final class Shop {
        @Key
        private final String name;

        @Ephemeral
        private final int configured = fee;

        private final Map<String, Line> lines = new HashMap<>();
        private final Set<Line> open = new HashSet<>();
        private final Stats stats = new Stats();
        private @Nullable Shop partner;
        private int sold;

        Shop(String name) {
            this.name = name;
        }

        @Journaled
        void sell(String item) {
            Line line = lines.computeIfAbsent(item, any -> new Line(this));
            open.add(line);
            line.notes.add(item);
            if ((sold += configured) > 1000 || item.isEmpty()) {
                throw new IllegalStateException("no such item");
            }
        }

        @Journaled
        void partner(Shop other) {
            partner = other;
        }

        @Journaled
        void failAfterWorker(String item) {
            noteInAnotherThread(item);
            throw new IllegalStateException("failed");
        }

        @Journaled
        void noteInAnotherThread(String item) {
            Line line = Objects.requireNonNull(lines.get(item));
            CompletableFuture.runAsync(() -> line.notes.add("late")).join();
        }

        @Override
        public String toString() {
            return name + " " + sold + " " + stats.visits + (partner == null ? "" : " " + partner.name);
        }
    }

    static final class Counter {
        private int count;

        @Ephemeral
        private int attempts;

        @Checkpointed
        void failAfterWorker() {
            CompletableFuture.runAsync(() -> count++).join();
            throw new IllegalStateException("failed at " + count);
        }

        @Checkpointed
        void failAfterOwnChange() {
            count += CompletableFuture.supplyAsync(() -> 1).join();
            throw new IllegalStateException("failed at " + count);
        }

        @Checkpointed
        void failAfterWorkerOnEphemeralField() {
            CompletableFuture.runAsync(() -> attempts++).join();
            throw new IllegalStateException("failed at " + count);
        }
    }

    @Checkpointed
    static final class Tally {
        @Ephemeral
        private final AtomicInteger ephemeral = new AtomicInteger();

        private final Stats stats = new Stats();
        private int calls;

        @Journaled
        void count() {
            calls++;
        }

        @Journaled
        void visit() {
            stats.visits.incrementAndGet();
        }
    }

    @Atomic
    static void sellBoth(Shop one, Shop other, String item) {
        one.sell("tea");
        other.sell(item);
    }

    @Atomic
    static void failLater(List<Shop> shops) {
        shops.get(0).noteInAnotherThread("tea");
        throw new IllegalStateException("failed");
    }

    /** Runs a process at a verification level, and ends it by a crash. */
    private void run(Level level, Consumer<World> program) {
        World world = new World(disk);
        try (Environment.Binding verifying = VerificationMode.enable(world.environment(), level)) {
            program.accept(world);
        } finally {
            world.crash(disk, 0);
        }
    }

    @Test
    void correctProgram_passes_andRunsNoRecoveryMethod() {
        for (int start = 1; start <= 3; start++) {
            fee = start;
            run(Level.STRICT, world -> {
                Shop shop = new Shop("a");
                Shop other = Checkpoints.get(Shop.class, "b");
                int recovered = RECOVERED.get();
                shop.partner(other);
                for (int i = 0; i < 12; i++) {
                    sellBoth(shop, other, "item" + i % 5);
                    shop.sell("item" + i % 7);
                    if (i % 5 == 0) {
                        Checkpoints.checkpoint(shop);
                    }
                }
                assertThatThrownBy(() -> shop.sell("")).isInstanceOf(IllegalStateException.class);
                assertThatThrownBy(() -> sellBoth(shop, other, "")).isInstanceOf(IllegalStateException.class);

                assertThat(world.events(StoreCode.VERIFICATION_FAILED)).isEmpty();
                assertThat(RECOVERED).hasValue(recovered);
            });
        }
        fee = 1;
    }

    @Test
    void changeThatACommitLacks_failsTheCall_whichIsNotStored() {
        run(Level.STRICT, world -> new Shop("a").sell("tea"));
        run(Level.STRICT, world -> {
            Shop shop = new Shop("a");
            shop.sell("tea");
            unseenChange.run();
            unseenChange.run();

            assertThatThrownBy(() -> shop.sell("rice"))
                    .isInstanceOf(AssertionError.class)
                    .hasMessageContaining("Shop.sell")
                    .hasMessageContaining("Shop.stats.visits is 2, but recovery would find 0");
            assertThat(shop).hasToString("a 2 2");
            assertThat(world.value(StoreCode.VERIFICATION_FAILED, "path")).isEqualTo("Shop.stats.visits");
        });
        run(Level.OFF, world -> assertThat(new Shop("a")).hasToString("a 2 0"));
    }

    @Test
    void changeThatACommitLacks_passesInWovenCodeOrInAnEphemeralField() {
        run(Level.STRICT, world -> {
            Tally tally = new Tally();
            tally.visit();
            CompletableFuture.runAsync(tally.ephemeral::incrementAndGet).join();
            tally.count();
        });
        run(Level.STRICT, world -> {
            Tally tally = new Tally();
            tally.count();
            unseenChange.run();
            assertThatThrownBy(tally::count)
                    .hasMessageContainingAll(
                            "but recovery would find",
                            "only in woven code on the calling thread, or mark the field @Ephemeral");
        });
        run(Level.STRICT, world -> {
            Tally tally = new Tally();
            assertThat(List.of(tally.calls, tally.stats.visits.get())).containsExactly(2, 1);
        });
    }

    @Test
    void sameChange_withFallbackComparisons_isSaved() {
        run(Level.ON, world -> new Shop("a").sell("tea"));
        run(Level.ON, world -> {
            Shop shop = new Shop("a");
            shop.sell("tea");
            unseenChange.run();
            shop.sell("rice");
        });
        run(Level.OFF, world -> assertThat(new Shop("a")).hasToString("a 3 1"));
    }

    @Test
    void changeThatARollbackLeaves_replacesTheFailureOfTheCall() {
        run(Level.ON, world -> {
            Shop shop = new Shop("a");
            shop.sell("tea");

            assertThatThrownBy(() -> shop.failAfterWorker("tea"))
                    .isInstanceOf(AssertionError.class)
                    .hasMessageContaining("notes is a collection of size 2 after the rollback")
                    .hasRootCauseMessage("failed");
            assertThatThrownBy(() -> failLater(List.of(shop)))
                    .isInstanceOf(AssertionError.class)
                    .hasMessageContaining("failLater");
            assertThatThrownBy(new Counter()::failAfterWorker)
                    .isInstanceOf(AssertionError.class)
                    .hasMessageContaining("Counter.count is 1 after the rollback, but was 0 before the call");
            shop.sell("rice");
        });
    }

    @Test
    void changeThatARollbackLeaves_passesOnTheCallingThreadOrInAnEphemeralField() {
        run(Level.STRICT, world -> {
            assertThatThrownBy(new Counter()::failAfterWorker)
                    .hasMessageContaining("only in woven code on the calling thread, or mark the field @Ephemeral");

            Counter counter = new Counter();
            assertThatThrownBy(counter::failAfterOwnChange).hasMessage("failed at 1");
            assertThatThrownBy(counter::failAfterWorkerOnEphemeralField).hasMessage("failed at 0");
            assertThat(List.of(counter.count, counter.attempts)).containsExactly(0, 1);
        });
    }

    @Test
    void withoutVerification_theCallFailsWithItsOwnException() {
        assertThatThrownBy(new Counter()::failAfterWorker).isInstanceOf(IllegalStateException.class);
    }
}
