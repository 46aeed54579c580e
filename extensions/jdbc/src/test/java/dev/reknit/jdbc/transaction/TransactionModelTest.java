package dev.reknit.jdbc.transaction;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.zaxxer.hikari.HikariDataSource;
import dev.reknit.OutcomeUnknownException;
import dev.reknit.jdbc.JdbcStore;
import dev.reknit.jdbc.Till;
import dev.reknit.jdbc.transaction.Shop.Order;
import dev.reknit.runtime.atomic.AtomicUnit;
import dev.reknit.runtime.event.StoreCode;
import dev.reknit.runtime.lock.Lease;
import dev.reknit.runtime.store.FolderStore;
import dev.reknit.runtime.store.FolderStoreSettings;
import dev.reknit.runtime.store.LogSettings;
import dev.reknit.samples.postgres.FaultProxy;
import dev.reknit.samples.postgres.PgBouncer;
import dev.reknit.samples.postgres.PostgresServer;
import dev.reknit.testkit.crash.SimulatedDisk;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;

/**
 * Random transactions of two applications against a model, while PostgreSQL fails. One has its store in the database,
 * the other on a disk, and they share a lock. The seed ({@code -Dreknit.firstSeed}) fixes the transactions, but not the timing.
 */
@Timeout(value = 5, unit = TimeUnit.MINUTES)
@Tag("integration")
class TransactionModelTest {
    private static final long SEED = Long.getLong("reknit.firstSeed", 51);
    private static final int THREADS = 6;
    private static final int ORDERS = 60;

    /** A call may wait in turn for the pool, the lock, a statement, the store, the commit, and twice for its outcome. */
    private static final Duration DEADLINE = Shop.TIMEOUT.multipliedBy(7);

    private static final FolderStoreSettings SMALL =
            FolderStoreSettings.DEFAULTS.withLog(LogSettings.DEFAULTS.withSegmentBytes(16 << 10));

    enum Pool {
        AUTO_COMMIT,
        NO_AUTO_COMMIT,
        EXHAUSTED,
        PGBOUNCER
    }

    enum Fault {
        RESET,
        SILENCE,
        STANDBY,
        RESTART,
        FAILOVER
    }

    private enum Outcome {
        COMMITTED,
        ROLLED_BACK,
        FAILED,
        UNKNOWN
    }

    record Round(Pool pool, List<Fault> faults) {}

    private final Deque<AutoCloseable> started = new ArrayDeque<>();

    /** The outcome that the caller of each order has seen. Rows and objects must agree with it. */
    private final Map<Order, Outcome> model = new ConcurrentHashMap<>();

    private final AtomicLong ids = new AtomicLong();
    private final AtomicLong slowestNanos = new AtomicLong();
    private final SimulatedDisk disk = new SimulatedDisk();
    private final List<Shop> shops = new ArrayList<>();
    private final ExecutorService threads = Executors.newFixedThreadPool(THREADS);
    private Round round;
    private PostgresServer primary;
    private PostgresServer standby;
    private FaultProxy proxy;
    private String url;
    private volatile Throwable lastFailure;

    static Stream<Round> rounds() {
        return Boolean.getBoolean("reknit.slow")
                ? Stream.of(Pool.values()).map(each -> new Round(each, List.of(Fault.values())))
                : Stream.of(new Round(Pool.NO_AUTO_COMMIT, List.of(Fault.RESET, Fault.FAILOVER)));
    }

    @ParameterizedTest
    @MethodSource("rounds")
    void rowsAndObjects_agreeWithTheModel(Round given) throws Exception {
        assumeTrue(PostgresServer.isExpected());
        round = given;
        System.out.println("seed " + SEED + ", " + round);
        startServers();
        startShops();
        during(() -> true);
        check(shops);
        for (Fault each : round.faults) {
            if (each == Fault.FAILOVER) {
                startShops();
                check(shops);
                failOver();
            } else {
                during(() -> strike(each));
                check(shops);
            }
        }
        assertThat(Duration.ofNanos(slowestNanos.get())).isLessThan(DEADLINE);
        System.out.println(model.size() + " transactions, slowest " + Duration.ofNanos(slowestNanos.get()));
    }

    /** Registers a resource to be closed after the test. */
    private <T extends AutoCloseable> T own(T resource) {
        started.push(resource);
        return resource;
    }

    @AfterEach
    void stop() throws Exception {
        threads.shutdownNow();
        shops.forEach(Shop::close);
        for (AutoCloseable each : started) {
            each.close();
        }
    }

    private void startServers() throws Exception {
        primary = own(new PostgresServer());
        Shop.SCHEMA.forEach(direct()::execute);
        standby = own(primary.startStandby());
        proxy = own(new FaultProxy(primary.port()));
        url = (round.pool == Pool.PGBOUNCER ? own(new PgBouncer(proxy.port())).url() : proxy.url(primary.url()))
                + "&socketTimeout=" + Shop.TIMEOUT.toSeconds();
    }

    private JdbcTemplate direct() {
        return new JdbcTemplate(new DriverManagerDataSource(primary.url()));
    }

    private HikariDataSource pool() {
        HikariDataSource pool = own(new HikariDataSource());
        pool.setJdbcUrl(url);
        pool.setAutoCommit(round.pool != Pool.NO_AUTO_COMMIT);
        pool.setMaximumPoolSize(round.pool == Pool.EXHAUSTED ? 3 : THREADS + 2);
        pool.setMinimumIdle(0);
        pool.setConnectionTimeout(Shop.TIMEOUT.toMillis());
        pool.setValidationTimeout(250);
        return pool;
    }

    private void startShops() {
        shops.forEach(Shop::close);
        shops.clear();
        HikariDataSource first = pool();
        shops.add(new Shop(first, () -> JdbcStore.open(first, "shop", SMALL, Shop.TIMEOUT, Shop.TIMEOUT)));
        shops.add(new Shop(pool(), () -> FolderStore.open(disk.open(), SMALL)));
    }

    // ---- load and faults

    private Shop shopOf(Order order) {
        return shops.get((int) (order.id() % shops.size()));
    }

    private Order next() {
        long id = ids.incrementAndGet();
        return Order.random(id, new Random(new SplittableRandom(SEED << 32 | id).nextLong()));
    }

    private Outcome run(Order order) {
        long began = System.nanoTime();
        Outcome outcome = Outcome.FAILED;
        try {
            outcome = shopOf(order).run(order) ? Outcome.COMMITTED : Outcome.ROLLED_BACK;
        } catch (RuntimeException failure) {
            lastFailure = new AssertionError(order.toString(), failure);
            for (Throwable each = failure; each != null; each = each.getCause()) {
                outcome = each instanceof OutcomeUnknownException ? Outcome.UNKNOWN : outcome;
            }
        }
        slowestNanos.accumulateAndGet(System.nanoTime() - began, Math::max);
        assertThat(AtomicUnit.current()).as("unit left open by %s", order).isNull();
        assertThat(Lease.isAnyHeld()).as("lock left held by %s", order).isFalse();
        model.put(order, outcome);
        return outcome;
    }

    /** Runs concurrent orders around a fault. Afterwards, a series of orders must succeed without a restart. */
    private void during(Callable<?> fault) throws Exception {
        AtomicBoolean over = new AtomicBoolean();
        List<Future<?>> workers = new ArrayList<>();
        for (int i = 0; i < THREADS; i++) {
            workers.add(threads.submit(() -> {
                while (!over.get()) {
                    run(next());
                }
            }));
        }
        try {
            awaitOrders(ORDERS);
            fault.call();
        } finally {
            over.set(true);
            for (Future<?> each : workers) {
                each.get(DEADLINE.toSeconds(), TimeUnit.SECONDS);
            }
        }
        AtomicInteger inARow = new AtomicInteger();
        await(() -> {
            inARow.set(run(next()).compareTo(Outcome.FAILED) < 0 ? inARow.get() + 1 : 0);
            return inARow.get() == ORDERS;
        });
    }

    private boolean strike(Fault fault) throws Exception {
        long outages = count(StoreCode.DATABASE_UNAVAILABLE);
        BooleanSupplier timedOut = () -> count(StoreCode.DATABASE_UNAVAILABLE) > outages;
        switch (fault) {
            case RESET -> {
                primary.endSessions();
                awaitOrders(ORDERS / 2);
            }
            case SILENCE -> {
                proxy.silence();
                awaitOrders(3 * THREADS);
            }
            case STANDBY -> {
                proxy.redirect(standby.port());
                proxy.reset();
                await(timedOut);
                proxy.redirect(primary.port());
            }
            case RESTART -> {
                primary.kill();
                await(timedOut);
                primary.start();
            }
            default -> throw new AssertionError(fault);
        }
        proxy.reset();
        return true;
    }

    /**
     * Promotes a standby that lacks the latest commits. Both shops must detect the loss, and commit nothing meanwhile.
     */
    private void failOver() throws Exception {
        standby.catchUpWith(primary);
        standby.stopReplication();
        long replicated = ids.get();
        during(() -> true);
        long lost = ids.get();
        primary.kill();
        standby.promote();
        primary = standby;
        proxy.redirect(standby.port());
        await(() -> {
            assertThat(run(next())).isNotEqualTo(Outcome.COMMITTED);
            return shops.stream()
                    .allMatch(each -> Stream.of(StoreCode.DATABASE_WRITES_LOST, StoreCode.DATABASE_TRANSACTIONS_LOST)
                            .anyMatch(code -> !each.events.withCode(code).isEmpty()));
        });
        model.replaceAll((order, outcome) -> order.id() > replicated && order.id() <= lost ? Outcome.FAILED : outcome);
        startShops();
        check(shops.subList(0, 1)); // The store on the disk keeps what the database has lost.
    }

    private long count(StoreCode code) {
        return shops.get(0).events.withCode(code).size();
    }

    private void awaitOrders(int more) {
        int goal = model.size() + more;
        await(() -> model.size() >= goal);
    }

    private void await(BooleanSupplier condition) {
        for (long began = System.nanoTime(); !condition.getAsBoolean(); LockSupport.parkNanos(1_000_000)) {
            if (System.nanoTime() - began > TimeUnit.MINUTES.toNanos(1)) {
                throw new AssertionError("no progress", lastFailure);
            }
        }
    }

    // ---- the model

    private void check(List<Shop> agreeing) {
        Set<Long> rows = new HashSet<>(direct().queryForList("select id from sale where id <> 0", Long.class));
        model.forEach((order, outcome) -> {
            if (outcome != Outcome.UNKNOWN) {
                assertThat(rows.contains(order.id()))
                        .as("row of %s %s", outcome, order)
                        .isEqualTo(outcome == Outcome.COMMITTED);
            }
        });
        List<Order> sold =
                model.keySet().stream().filter(each -> rows.contains(each.id())).toList();
        assertThat(rows).as("rows of failed inner calls").hasSameSizeAs(sold);
        assertThat(direct().queryForObject("select amount from sale where id = 0", long.class))
                .as("updates under the lock")
                .isEqualTo(sold.stream().filter(Order::locked).count());
        for (Shop shop : agreeing) {
            long[] expected = new long[Shop.TILLS];
            sold.stream().filter(each -> shopOf(each) == shop).forEach(each -> expected[each.till()] += each.id());
            assertThat(shop.tills.stream().mapToLong(Till::balance).toArray())
                    .as("tills of shop %d", shops.indexOf(shop))
                    .isEqualTo(expected);
        }
        System.out.println(Stream.of(Outcome.values())
                .map(each -> each + "=" + Collections.frequency(model.values(), each))
                .toList());
    }
}
