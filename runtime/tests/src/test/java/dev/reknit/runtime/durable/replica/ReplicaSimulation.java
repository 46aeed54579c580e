package dev.reknit.runtime.durable.replica;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.reknit.Atomic;
import dev.reknit.Checkpointed;
import dev.reknit.runtime.durable.Checkpoints;
import dev.reknit.runtime.durable.Replicas;
import dev.reknit.runtime.durable.Till;
import dev.reknit.runtime.durable.World;
import dev.reknit.testkit.VirtualTime;
import dev.reknit.testkit.crash.SimulatedDisk;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;

/**
 * Random calls on replicas that fail, return wrong results and recover, with checkpoints, enclosing calls and crashes,
 * in virtual time on a simulated disk. Each result and each recovered state is compared with a map.
 */
final class ReplicaSimulation implements Runnable {
    private static final int STEPS = 40;

    @Override
    public void run() {
        run(1, 2_000);
    }

    static void run(long first, int seeds) {
        for (long seed = first; seed < first + seeds; seed++) {
            Plan plan = new Plan(seed);
            try {
                plan.run();
            } catch (RuntimeException | AssertionError failure) {
                throw new AssertionError("seed " + seed + ", " + plan.way + ": " + plan.steps, failure);
            } finally {
                plan.world.close();
            }
        }
    }

    /** Makes calls that enclose the calls on the replicas. */
    static final class Around {
        @Checkpointed
        void checkpointed(Runnable calls) {
            calls.run();
        }

        @Atomic
        void atomic(Runnable calls) {
            calls.run();
        }
    }

    private static final class Plan {
        private final Random random;
        private final Till.Way way;
        private final SimulatedDisk disk = new SimulatedDisk();
        private final VirtualTime time = VirtualTime.manual();
        private final Till.Devices devices = new Till.Devices();
        private final Map<String, Long> amounts = new TreeMap<>();
        private final List<String> steps = new ArrayList<>();
        private World world = new World(World.open(disk.open()), time);
        private Till till;
        private String stamp = "";

        Plan(long seed) {
            random = new Random(seed);
            way = Till.Way.values()[Math.floorMod(seed, 4)];
            till = way.open(devices);
        }

        void run() {
            for (int i = 0; i < STEPS; i++) {
                step(random.nextInt(16), "abc".substring(random.nextInt(3)), random.nextInt(10));
                if (random.nextInt(3) == 0) {
                    check();
                }
            }
            crash();
        }

        private void step(int kind, String name, long amount) {
            steps.add(kind + " " + name + " " + amount);
            switch (kind) {
                case 0, 1, 2 -> assertThat(till.add(name, amount)).isEqualTo(added(name, amount));
                case 3 -> {
                    amounts.put(name, amount);
                    assertThat(till.set(name, amount)).isEqualTo(amount);
                }
                case 4 -> {
                    if (devices.lying().isEmpty()) {
                        till.twice(name, amount);
                        added(name, 2 * amount);
                    }
                }
                case 5 -> stamp = till.stamp();
                case 6 -> assertThat(till.raise(till.slot(name))).isEqualTo(added(name, 1));
                case 7 -> {
                    till.slot(name).add(amount);
                    added(name, amount);
                }
                case 8 -> assertThatThrownBy(() -> till.add(name, -1_000_000)).isInstanceOf(RuntimeException.class);
                case 9 -> checkpoint(amount % 2 == 0);
                case 10 -> enclosed(name, amount);
                case 11 -> {
                    if (amount < 4) {
                        crash();
                    } else {
                        time.advance(Duration.ofSeconds(amount * 5));
                    }
                }
                default -> strike();
            }
        }

        private long added(String name, long amount) {
            return amounts.merge(name, amount, Long::sum);
        }

        private void checkpoint(boolean awaited) {
            CompletableFuture<?> written = Checkpoints.request(till);
            if (awaited) {
                written.join();
            }
        }

        /** One replica always stays healthy, or two if they vote. */
        private void strike() {
            heal();
            boolean votes = way == Till.Way.VOTING;
            for (int left = random.nextInt(votes ? 2 : 3); left > 0; left--) {
                int replica = random.nextBoolean() ? Replicas.primary(till) : random.nextInt(3);
                (votes && random.nextBoolean() ? devices.lying() : devices.broken()).add(replica);
            }
            steps.add("broken " + devices.broken() + " lying " + devices.lying());
        }

        private void heal() {
            devices.broken().clear();
            devices.lying().clear();
        }

        private void enclosed(String name, long amount) {
            boolean fails = random.nextBoolean();
            Runnable calls = () -> {
                till.add(name, amount);
                till.add(name, 1);
                if (fails) {
                    throw new CancellationException();
                }
            };
            steps.add(fails ? "rolled back" : "kept");
            try {
                if (amount % 2 == 0) {
                    new Around().atomic(calls);
                } else {
                    new Around().checkpointed(calls);
                }
                added(name, amount + 1);
            } catch (CancellationException planned) {
                assertThat(fails).isTrue();
            }
        }

        /** A journaled call makes all earlier changes durable. */
        private void crash() {
            assertThat(till.add("c", 1)).isEqualTo(added("c", 1));
            disk.crash(random.nextLong());
            world.close();
            heal();
            world = new World(World.open(disk.open()), time);
            till = way.open(devices);
            check();
        }

        private void check() {
            assertThat(till.contents()).isEqualTo(amounts + stamp);
        }
    }
}
