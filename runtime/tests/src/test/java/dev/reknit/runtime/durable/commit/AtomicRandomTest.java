package dev.reknit.runtime.durable.commit;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import dev.reknit.CheckpointDeadlockException;
import dev.reknit.LockTimeoutException;
import dev.reknit.runtime.Environment;
import dev.reknit.runtime.durable.Checkpoints;
import dev.reknit.runtime.durable.Depot;
import dev.reknit.runtime.durable.Purse;
import dev.reknit.runtime.durable.Stock;
import dev.reknit.runtime.durable.World;
import dev.reknit.runtime.event.RecoveryEvent;
import dev.reknit.runtime.store.Folder;
import dev.reknit.runtime.store.StoreException;
import dev.reknit.runtime.store.Stores;
import dev.reknit.testkit.crash.SimulatedDisk;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.slf4j.LoggerFactory;

/**
 * Random transactions on objects of two stores, on several threads, with failures, deadlocks, journaled calls and
 * crashes. Each transaction moves goods between its objects and records its name in each, so the outcomes that the
 * callers saw determine the expected state after each crash.
 */
@Timeout(value = 6, unit = TimeUnit.HOURS)
@Tag("integration")
class AtomicRandomTest {
    private static final int RUNS = Integer.getInteger("reknit.runs", Boolean.getBoolean("reknit.slow") ? 5_000 : 25);
    private static final int STOCKS = 4;
    private static final int THREADS = 3;

    /** The number of transactions of each thread in each process. */
    private static final int UNITS = 6;

    private static final int PROCESSES = 3;

    /** The maximum number of disk operations before a scheduled crash. */
    private static final int MAX_OPERATIONS = 60;

    /** The number of concurrent runs; threads that wait for each other use no CPU. */
    private static final int WORKERS = 6;

    private enum Outcome {
        KEPT,
        FAILED,
        /** The store failed during the call. */
        UNKNOWN
    }

    /** The intended change of each object in a transaction, and the outcome that its caller saw. */
    private record Unit(Map<Integer, Long> stocks, boolean purse, Outcome outcome) {
        boolean isIn(List<Stock> all, int stock, String name) {
            return stocks.get(stock).equals(all.get(stock).goods().get(name));
        }
    }

    private static final class Run {
        private final long seed;
        private final SimulatedDisk disk = new SimulatedDisk();
        private final Map<String, Unit> units = new ConcurrentHashMap<>();
        private final ConcurrentLinkedQueue<Throwable> failures = new ConcurrentLinkedQueue<>();
        private List<Stock> stocks = List.of();
        private @Nullable Purse purse;

        Run(long seed) {
            this.seed = seed;
        }

        void run() throws Exception {
            Random random = new Random(seed);
            for (int process = 0; process < PROCESSES; process++) {
                World world = begin(disk.open());
                if (random.nextInt(4) > 0) {
                    disk.crashAt(disk.operations() + 1 + random.nextInt(MAX_OPERATIONS));
                }
                work(process, world.environment(), random);
                disk.crash(random.nextInt(1 << 20));
                world.vanish();
                world.bury();
            }
            try (Folder folder = disk.open();
                    World last = begin(folder)) {
                assertThat(last.events(RecoveryEvent.Done.class)).isNotNull();
            }
        }

        /** Starts a process, and verifies the state of its objects. */
        private World begin(Folder folder) throws IOException {
            World world = new World(new SharedFolder(folder, "s"));
            Stores.of(world.environment()).bind("purses", World.open(new SharedFolder(folder, "p")));
            List<Stock> all = new ArrayList<>();
            for (int i = 0; i < STOCKS; i++) {
                all.add(new Stock("stock " + i));
            }
            stocks = all;
            purse = new Purse("main");
            assertThat(world.events(RecoveryEvent.Diverged.class)).isEmpty();
            units.forEach(this::check);
            units.replaceAll((name, unit) ->
                    new Unit(unit.stocks, unit.purse, isKept(name, unit) ? Outcome.KEPT : Outcome.FAILED));
            for (int i = 0; i < STOCKS; i++) {
                int stock = i;
                long total = units.values().stream()
                        .filter(each -> each.outcome == Outcome.KEPT)
                        .mapToLong(each -> each.stocks.getOrDefault(stock, 0L))
                        .sum();
                assertThat(stocks.get(i).total())
                        .as("seed %s: total of %s", seed, i)
                        .isEqualTo(total);
            }
            long coins = units.values().stream()
                    .filter(each -> each.purse && each.outcome == Outcome.KEPT)
                    .count();
            assertThat(purse.coins()).as("seed %s: coins", seed).isEqualTo(coins);
            return world;
        }

        private boolean isKept(String name, Unit unit) {
            return unit.stocks.keySet().stream().allMatch(each -> unit.isIn(stocks, each, name));
        }

        private void check(String name, Unit unit) {
            long there = unit.stocks.keySet().stream()
                    .filter(each -> stocks.get(each).goods().containsKey(name))
                    .count();
            assertThat(there == 0 || isKept(name, unit))
                    .as(describe(name, unit))
                    .isTrue();
            switch (unit.outcome) {
                case KEPT -> assertThat(there).as(describe(name, unit)).isEqualTo(unit.stocks.size());
                case FAILED -> assertThat(there).as(describe(name, unit)).isZero();
                case UNKNOWN -> assertThat(there).as(describe(name, unit)).isIn(0L, (long) unit.stocks.size());
            }
        }

        private String describe(String name, Unit unit) {
            return "seed " + seed + ": " + name + ", " + unit;
        }

        private void work(int process, Environment environment, Random random) throws InterruptedException {
            List<Thread> threads = new ArrayList<>();
            for (int i = 0; i < THREADS; i++) {
                Random own = new Random(random.nextLong());
                String name = process + "." + i + ".";
                Thread thread = new Thread(() -> {
                    try (Environment.Binding here = environment.bind()) {
                        for (int unit = 0; unit < UNITS; unit++) {
                            call(name + unit, own);
                        }
                    } catch (Throwable failure) {
                        failures.add(failure);
                    }
                });
                threads.add(thread);
                thread.start();
            }
            for (Thread each : threads) {
                each.join();
            }
            assertThat(failures).as("seed %s", seed).isEmpty();
        }

        private void call(String name, Random random) {
            List<Integer> order = new ArrayList<>(List.of(0, 1, 2, 3));
            Collections.shuffle(order, random);
            Map<Integer, Long> chosen = transfer(order.subList(0, 1 + random.nextInt(STOCKS)), random);
            boolean pays = random.nextInt(3) == 0;
            boolean fails = random.nextInt(5) == 0;
            boolean isAtomic = chosen.size() > 1 || pays || fails;
            boolean isNested = random.nextInt(4) == 0;
            Outcome outcome;
            try {
                Runnable body = () -> change(name, chosen, pays, fails);
                if (isAtomic) {
                    Depot.run(isNested ? () -> Depot.run(body) : body);
                } else {
                    body.run();
                }
                outcome = Outcome.KEPT;
            } catch (StoreException ended) {
                outcome = Outcome.UNKNOWN;
            } catch (CheckpointDeadlockException | LockTimeoutException | IllegalStateException expected) {
                outcome = Outcome.FAILED;
            }
            units.put(name, new Unit(chosen, pays, outcome));
            if (random.nextInt(6) == 0) {
                var unused = Checkpoints.request(stocks.get(order.get(0)));
            }
        }

        /**
         * Returns the amounts to move, in order. They sum to zero, unless there is only one object, which gains an
         * amount.
         */
        private static Map<Integer, Long> transfer(List<Integer> between, Random random) {
            Map<Integer, Long> moved = new LinkedHashMap<>();
            long sum = 0;
            for (int each : between.subList(1, between.size())) {
                long count = 1 + random.nextInt(9);
                moved.put(each, count);
                sum += count;
            }
            moved.put(between.get(0), sum == 0 ? 1 : -sum);
            return moved;
        }

        private void change(String name, Map<Integer, Long> chosen, boolean pays, boolean fails) {
            chosen.forEach((stock, count) -> {
                if (count > 0) {
                    long unused = stocks.get(stock).add(name, count);
                } else {
                    stocks.get(stock).take(name, -count);
                }
            });
            if (pays) {
                Objects.requireNonNull(purse).add(1);
            }
            if (fails) {
                throw new IllegalStateException("as it was meant");
            }
        }
    }

    @Test
    void randomTransactions_areRecoveredCompletelyOrNotAtAll() throws Exception {
        // Each crash is logged with stack traces, which takes longer than the run.
        Logger log = (Logger) LoggerFactory.getLogger("reknit");
        Level before = log.getLevel();
        log.setLevel(Level.OFF);
        try {
            run(RUNS);
        } finally {
            log.setLevel(before);
        }
    }

    static void run(int runs) throws Exception {
        AtomicLong next = new AtomicLong(Long.getLong("reknit.seed", 0));
        long end = next.get() + runs;
        ExecutorService workers = Executors.newFixedThreadPool(WORKERS);
        try {
            List<Future<?>> all = new ArrayList<>();
            for (int i = 0; i < WORKERS; i++) {
                all.add(workers.submit(() -> {
                    for (long seed = next.getAndIncrement(); seed < end; seed = next.getAndIncrement()) {
                        new Run(seed).run();
                    }
                    return null;
                }));
            }
            for (Future<?> each : all) {
                each.get();
            }
        } finally {
            next.set(end);
            workers.shutdown();
        }
    }
}
