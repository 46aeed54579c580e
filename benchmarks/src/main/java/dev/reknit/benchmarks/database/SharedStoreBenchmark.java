package dev.reknit.benchmarks.database;

import com.zaxxer.hikari.HikariDataSource;
import dev.reknit.Atomic;
import dev.reknit.Checkpointed;
import dev.reknit.Journaled;
import dev.reknit.Key;
import dev.reknit.benchmarks.jit.WarmUp;
import dev.reknit.jdbc.AtomicDataSource;
import dev.reknit.jdbc.DataSources;
import dev.reknit.runtime.Environment;
import dev.reknit.runtime.durable.Checkpoints;
import dev.reknit.runtime.store.Stores;
import dev.reknit.runtime.time.SystemTime;
import dev.reknit.samples.postgres.PostgresServer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DataSourceTransactionManager;
import org.springframework.transaction.support.TransactionTemplate;

/**
 * Compares a shared store with plain rows on a local PostgreSQL server. Three instances, each with its own pool and
 * runtime, serve four heavily used accounts. With routing, each instance has four accounts of its own. The contenders
 * take turns in one process, and each figure is the median of the turns.
 */
public final class SharedStoreBenchmark {
    private static final int INSTANCES = 3;
    private static final int ACCOUNTS = 4;
    private static final long TURN_NANOS = 1_000_000_000;
    private static final int MAX_WARM_UP_ROUNDS = 20;

    private static final String ROW = "insert into ledger values (1)";
    private static final String DEPOSIT = "update account set cents = cents + ? where id = ?";

    /** An account as a durable object. */
    @Checkpointed(name = "shared account")
    static final class Account {
        @Key
        private final int id;

        private long cents;

        Account(int id) {
            this.id = id;
        }

        static Account of(int id) {
            return Checkpoints.get(Account.class, id);
        }

        @Atomic(lockTimeout = 60)
        static void transfer(Account from, Account to, JdbcTemplate database) {
            from.deposit(-1);
            to.deposit(1);
            database.update(ROW);
        }

        @Journaled
        void deposit(long more) {
            cents += more;
        }

        long cents() {
            return cents;
        }
    }

    /** One request to an instance, on two accounts in ascending order. */
    @FunctionalInterface
    private interface Request {
        void run(Instance instance, int first, int second);
    }

    private record Contender(String name, int threads, boolean isRouted, Request request) {}

    private static final class Instance implements AutoCloseable {
        final Environment environment = new Environment(SystemTime.INSTANCE, SystemTime.INSTANCE, null);
        final HikariDataSource pool = new HikariDataSource();
        final JdbcTemplate plain = new JdbcTemplate(pool);
        final TransactionTemplate transactions = new TransactionTemplate(new DataSourceTransactionManager(pool));
        final JdbcTemplate atomic;

        Instance(String url) {
            pool.setJdbcUrl(url);
            environment.configuration().set("reknit.store.default.type", "jdbc");
            environment.configuration().set("reknit.store.default.shared", "on");
            DataSources.of(environment).register(DataSources.DEFAULT, pool);
            try (Environment.Binding here = environment.bind()) {
                atomic = new JdbcTemplate(AtomicDataSource.of(pool));
            }
        }

        void transferRows(int from, int to) {
            transactions.executeWithoutResult(status -> {
                plain.update(DEPOSIT, -1, from);
                plain.update(DEPOSIT, 1, to);
                plain.update(ROW);
            });
        }

        @Override
        public void close() {
            Stores.of(environment).close();
            pool.close();
        }
    }

    private SharedStoreBenchmark() {}

    /** Runs the benchmark. The argument is the number of measured turns. */
    public static void main(String[] arguments) throws Exception {
        int turns = Integer.parseInt(arguments[0]);
        try (PostgresServer server = new PostgresServer("fsync=on")) {
            List<Instance> instances = Stream.generate(() -> new Instance(server.url()))
                    .limit(INSTANCES)
                    .toList();
            instances
                    .get(0)
                    .plain
                    .execute("create table ledger (cents bigint); create table account (id int primary key,"
                            + " cents bigint); insert into account select generate_series(0, 99), 0");
            List<Contender> contenders = contenders();
            double[][] rates = new double[contenders.size()][turns];
            int rounds = WarmUp.run(MAX_WARM_UP_ROUNDS, contenders, each -> turn(each, instances));
            System.out.println("rounds of warm-up: " + rounds);
            for (int turn = 0; turn < turns; turn++) {
                for (int i = 0; i < contenders.size(); i++) {
                    rates[i][turn] = turn(contenders.get(i), instances);
                }
            }
            print(contenders, rates);
            instances.forEach(Instance::close);
        }
    }

    /** Returns the contenders in pairs: one uses plain rows, and the other uses durable objects. */
    private static List<Contender> contenders() {
        List<Contender> all = new ArrayList<>();
        for (boolean routed : List.of(false, true)) {
            all.add(new Contender("transfer with a row", 12, routed, Instance::transferRows));
            all.add(new Contender(
                    "transfer with a row",
                    12,
                    routed,
                    (at, from, to) -> Account.transfer(Account.of(from), Account.of(to), at.atomic)));
            all.add(new Contender("change", 3, routed, (at, id, other) -> at.plain.update(DEPOSIT, 1, id)));
            all.add(new Contender(
                    "change", 3, routed, (at, id, other) -> Account.of(id).deposit(1)));
            all.add(new Contender(
                    "read",
                    3,
                    routed,
                    (at, id, other) ->
                            at.plain.queryForObject("select cents from account where id = ?", Long.class, id)));
            all.add(new Contender(
                    "read", 3, routed, (at, id, other) -> Account.of(id).cents()));
        }
        return all;
    }

    /** Runs one turn of a contender, and returns the requests per second. */
    private static double turn(Contender contender, List<Instance> instances) {
        long began = System.nanoTime();
        List<CompletableFuture<Long>> threads = IntStream.range(0, contender.threads)
                .mapToObj(thread -> CompletableFuture.supplyAsync(
                        () -> serve(contender, instances, thread % INSTANCES, began), task -> new Thread(task).start()))
                .toList();
        return threads.stream().mapToLong(CompletableFuture::join).sum() * 1e9 / (System.nanoTime() - began);
    }

    private static long serve(Contender contender, List<Instance> instances, int index, long began) {
        Instance instance = instances.get(index);
        int base = contender.isRouted ? ACCOUNTS * (index + 1) : 0;
        long requests = 0;
        try (Environment.Binding here = instance.environment.bind()) {
            for (; System.nanoTime() - began < TURN_NANOS; requests++) {
                int one = ThreadLocalRandom.current().nextInt(ACCOUNTS);
                int other = (one + ThreadLocalRandom.current().nextInt(1, ACCOUNTS)) % ACCOUNTS;
                contender.request.run(instance, base + Math.min(one, other), base + Math.max(one, other));
            }
        }
        return requests;
    }

    private static void print(List<Contender> contenders, double[][] rates) {
        System.out.printf("%n| request | threads | routed by key | rows per s | objects per s | times slower |%n");
        System.out.println("|---|--:|---|--:|--:|--:|");
        Stream.of(rates).forEach(Arrays::sort);
        for (int i = 0; i < contenders.size(); i += 2) {
            Contender each = contenders.get(i);
            double rows = rates[i][rates[i].length / 2];
            double objects = rates[i + 1][rates[i].length / 2];
            System.out.printf(
                    Locale.ROOT,
                    "| %s | %d | %s | %.0f | %.0f | %.1f |%n",
                    each.name,
                    each.threads,
                    each.isRouted ? "yes" : "no",
                    rows,
                    objects,
                    rows / objects);
        }
    }
}
