package dev.reknit.runtime.durable.commit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.reknit.RefusedCallException;
import dev.reknit.runtime.durable.Checkpoints;
import dev.reknit.runtime.durable.Depot;
import dev.reknit.runtime.durable.Purse;
import dev.reknit.runtime.durable.Trolley;
import dev.reknit.runtime.durable.World;
import dev.reknit.runtime.durable.compaction.CompactionScenario;
import dev.reknit.runtime.store.Folder;
import dev.reknit.runtime.store.Stores;
import dev.reknit.testkit.crash.CrashScenario;
import dev.reknit.testkit.crash.CrashSuite;
import dev.reknit.testkit.crash.SimulatedDisk;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CyclicBarrier;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** {@link Checkpoints#remove} within a transaction. */
@Timeout(600)
class AtomicRemovalTest {
    private static final boolean SLOW = Boolean.getBoolean("reknit.slow");

    private final SimulatedDisk disk = new SimulatedDisk();

    private static boolean checkOut(String cart) {
        boolean[] removed = {false};
        Depot.runLong(() -> {
            removed[0] = Checkpoints.remove(Trolley.class, cart);
            if (removed[0]) {
                Trolley.of("orders").add(cart);
            }
        });
        return removed[0];
    }

    @Test
    void commit_removesTheObjectAndFreesItsKey() {
        World world = new World(disk);
        Trolley cart = Trolley.of("ann");
        cart.add("tea");

        assertThat(checkOut("ann")).isTrue();
        assertThat(checkOut("ann")).isFalse();

        assertThatThrownBy(() -> cart.add("milk")).isInstanceOf(IllegalStateException.class);
        assertThat(Checkpoints.keys(Trolley.class)).containsExactly("orders");
        Trolley.of("ann").add("salt");
        world.crash(disk, 0);
        try (World after = new World(disk)) {
            assertThat(Trolley.of("ann").articles()).containsExactly("salt");
            assertThat(Trolley.of("orders").articles()).containsExactly("ann");
        }
    }

    @Test
    void rollback_keepsTheObject() {
        World world = new World(disk);
        Trolley cart = Trolley.of("ann");
        cart.add("tea");
        Runnable failing = () -> {
            assertThat(Checkpoints.remove(Trolley.class, "ann")).isTrue();
            throw new ArithmeticException();
        };

        assertThatThrownBy(() -> Depot.run(failing)).isInstanceOf(ArithmeticException.class);
        Depot.run(() -> {
            assertThatThrownBy(() -> Depot.run(failing)).isInstanceOf(ArithmeticException.class);
            cart.add("milk");
        });

        world.crash(disk, 0);
        try (World after = new World(disk)) {
            assertThat(Checkpoints.keys(Trolley.class)).containsExactly("ann");
            assertThat(Trolley.of("ann").articles()).containsExactly("tea", "milk");
        }
    }

    @Test
    void restOfTheTransaction_seesTheRemoval() {
        try (World world = new World(disk)) {
            Depot.run(() -> {
                Trolley.of("ann").add("tea");
                assertThat(Checkpoints.remove(Trolley.class, "ann")).isTrue();
                assertThat(Checkpoints.remove(Trolley.class, "ann")).isFalse();
                assertThat(Checkpoints.find(Trolley.class, "ann")).isEmpty();
                assertThatThrownBy(() -> Trolley.of("ann"))
                        .isInstanceOf(RefusedCallException.class)
                        .hasMessageContaining("removed by the running transaction");
            });
            assertThat(Checkpoints.keys(Trolley.class)).isEmpty();
        }
    }

    @Test
    void concurrentTransactions_removeAnObjectOnce() {
        try (World world = new World(disk)) {
            for (int round = 0; round < 50; round++) {
                Trolley.of("ann").add("tea");
                CyclicBarrier start = new CyclicBarrier(3);
                List<CompletableFuture<Boolean>> attempts = Stream.generate(() -> CompletableFuture.supplyAsync(
                                () -> {
                                    try (var bound = world.environment().bind()) {
                                        start.await();
                                        return checkOut("ann");
                                    } catch (Exception e) {
                                        throw new IllegalStateException(e);
                                    }
                                },
                                task -> new Thread(task).start()))
                        .limit(3)
                        .toList();
                assertThat(attempts.stream().map(CompletableFuture::join)).containsOnlyOnce(true);
            }
            assertThat(Trolley.of("orders").articles()).hasSize(50);
        }
    }

    /** Where the cart is, and which store decides. */
    enum Layout {
        JOURNAL,
        FILE,
        PACK,
        DECIDES_FOR_ANOTHER_STORE,
        DECIDED_BY_ANOTHER_STORE
    }

    static List<Layout> layouts() {
        return SLOW ? List.of(Layout.values()) : List.of(Layout.PACK, Layout.DECIDED_BY_ANOTHER_STORE);
    }

    @Tag("integration")
    @ParameterizedTest
    @MethodSource("layouts")
    void crashAtEachOperation_leavesTheCartOrTheOrder(Layout layout) {
        CrashSuite.Report report = CrashSuite.of(() -> new Checkout(layout))
                .seeds(0, SLOW ? 3 : 1)
                .secondCrashes(SLOW ? 40 : 5_000)
                .run();

        assertThat(report.operations()).isGreaterThan(10);
    }

    private static final class Checkout implements CrashScenario {
        private final Layout layout;
        private final List<World> vanished = new ArrayList<>();
        private boolean filled;
        private boolean checkedOut;

        Checkout(Layout layout) {
            this.layout = layout;
        }

        @Override
        public void work(Folder folder) {
            run(folder, () -> {
                Trolley.of("ann").add("tea");
                filled = true;
                if (layout == Layout.FILE) {
                    Checkpoints.checkpoint(Trolley.of("ann"));
                } else if (layout == Layout.PACK) {
                    CompactionScenario.compact();
                }
                Depot.run(() -> {
                    if (layout == Layout.DECIDED_BY_ANOTHER_STORE) {
                        Checkpoints.get(Purse.class, "till").add(1);
                    }
                    assertThat(checkOut("ann")).isTrue();
                    if (layout == Layout.DECIDES_FOR_ANOTHER_STORE) {
                        Checkpoints.get(Purse.class, "till").add(1);
                    }
                });
                checkedOut = true;
                CompactionScenario.compact();
            });
        }

        @Override
        public void recover(Folder folder) {
            run(folder, () -> {
                check();
                CompactionScenario.compact();
            });
            run(folder, this::check);
        }

        private void check() {
            boolean ordered = Trolley.of("orders").articles().contains("ann");
            assertThat(ordered || !checkedOut)
                    .as("an acknowledged order exists")
                    .isTrue();
            if (filled) {
                assertThat(Checkpoints.keys(Trolley.class)).containsExactly(ordered ? "orders" : "ann");
                assertThat(Checkpoints.find(Trolley.class, "orders").isPresent())
                        .isEqualTo(ordered);
                assertThat(Trolley.of("ann").articles()).hasSize(ordered ? 0 : 1);
            }
            if (layout.compareTo(Layout.PACK) > 0) {
                assertThat(Checkpoints.get(Purse.class, "till").coins()).isEqualTo(ordered ? 1 : 0);
            }
        }

        private void run(Folder folder, Runnable task) {
            vanished.forEach(World::bury);
            vanished.clear();
            World world = new World(new SharedFolder(folder, "s"));
            vanished.add(world);
            try {
                Stores.of(world.environment()).bind("purses", World.open(new SharedFolder(folder, "p")));
                task.run();
            } catch (Throwable crashed) {
                world.vanish();
                throw crashed;
            }
            vanished.remove(world);
            world.close();
        }
    }
}
