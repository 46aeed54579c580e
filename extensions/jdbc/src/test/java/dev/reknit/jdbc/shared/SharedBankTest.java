package dev.reknit.jdbc.shared;

import static org.assertj.core.api.Assertions.assertThat;

import com.zaxxer.hikari.HikariDataSource;
import dev.reknit.jdbc.AtomicDataSource;
import dev.reknit.jdbc.Instance;
import dev.reknit.jdbc.Program;
import dev.reknit.jdbc.StoreUser;
import dev.reknit.jdbc.WovenClasses;
import dev.reknit.jdbc.woven.SharedAccount;
import dev.reknit.runtime.Environment;
import dev.reknit.runtime.durable.Checkpoints;
import dev.reknit.runtime.store.StoreException;
import dev.reknit.samples.postgres.PostgresServer;
import java.io.IOException;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Queue;
import java.util.Random;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import javax.sql.DataSource;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIf;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;

/**
 * Three processes make transfers among a few hot accounts and many cold ones, without routing. They are killed, paused
 * and restarted, and the database crashes. Every other process also writes rows, in the transaction of its objects.
 *
 * <p>Each process prints what it has seen, with times of the machine's monotonic clock, which all of them share.
 */
@EnabledIf("dev.reknit.samples.postgres.PostgresServer#isExpected")
@Tag("integration")
class SharedBankTest {
    private static final int HOT = 3;
    private static final int ACCOUNTS = 200;
    private static final int THREADS = 2;
    private static final int TRANSFERS_BETWEEN_FAULTS = 10;
    private static final int ROUNDS = Boolean.getBoolean("reknit.slow") ? 8 : 1;

    private final long seed = Long.getLong("reknit.seed", System.nanoTime());
    private final Queue<String> lines = new ConcurrentLinkedQueue<>();
    private final List<Teller> tellers = new ArrayList<>();
    private int started;

    private record Teller(StoreUser process, Thread reader, AtomicInteger acknowledged) {
        void awaitTransfers() {
            int goal = acknowledged.get() + TRANSFERS_BETWEEN_FAULTS;
            Instance.await(() -> acknowledged.get() >= goal);
        }

        void kill() throws IOException, InterruptedException {
            process.signal("KILL");
            reader.join();
            process.close();
        }
    }

    /** The number of changes of an account: after a transfer that had returned at a time, or in a read that began then. */
    private record Seen(int account, long changes, long nanos) {}

    /** Takes the URL, the number of the process, and the seed. Ends with its parent. */
    public static void main(String[] arguments) throws IOException {
        StoreUser.configure(Environment.system(), arguments[0], "default", "2s");
        Environment.system().configuration().set("reknit.store.default.shared", "on");
        Environment.system().configuration().set("reknit.store.default.timeout", "4s");
        int number = Integer.parseInt(arguments[1]);
        DataSource database = number % 2 == 0 ? AtomicDataSource.of(pool(arguments[0])) : null;
        for (int i = 0; i < THREADS; i++) {
            Random random = new Random(Long.parseLong(arguments[2]) + (long) number * THREADS + i);
            new Thread(() -> serve(random, database)).start();
        }
        System.in.readAllBytes();
        Runtime.getRuntime().halt(0);
    }

    private static DataSource pool(String url) {
        HikariDataSource pool = new HikariDataSource();
        pool.setJdbcUrl(url);
        pool.setMaximumPoolSize(THREADS);
        return pool;
    }

    private static void serve(Random random, DataSource database) {
        while (true) {
            int from = random.nextInt(random.nextInt(4) > 0 ? HOT : ACCOUNTS);
            int to = random.nextInt(random.nextInt(4) > 0 ? HOT : ACCOUNTS);
            try {
                SharedAccount source = Checkpoints.get(SharedAccount.class, from);
                long began = System.nanoTime();
                System.out.println("read " + from + " " + source.changes() + " " + began);
                if (from != to) {
                    SharedAccount target = Checkpoints.get(SharedAccount.class, to);
                    long[] changes = SharedAccount.transfer(source, target, 1 + random.nextInt(99), database);
                    long ended = System.nanoTime();
                    System.out.println("changed " + from + " " + changes[0] + " " + ended);
                    System.out.println("changed " + to + " " + changes[1] + " " + ended);
                }
            } catch (RuntimeException failure) {
                boolean isOfDatabase = failure instanceof StoreException || failure.getCause() instanceof SQLException;
                System.out.println((isOfDatabase ? "failed " : "unexpected ")
                        + String.valueOf(failure).replace('\n', ' '));
                LockSupport.parkNanos(20_000_000);
            }
        }
    }

    private void start(String url) throws IOException {
        StoreUser process = StoreUser.startWoven(SharedBankTest.class, url, "" + ++started, "" + seed);
        AtomicInteger acknowledged = new AtomicInteger();
        Thread reader = new Thread(() -> process.answers().forEach(each -> {
            lines.add(each);
            acknowledged.addAndGet(each.startsWith("changed") ? 1 : 0);
        }));
        reader.start();
        tellers.add(new Teller(process, reader, acknowledged));
    }

    @AfterEach
    void stopTellers() throws InterruptedException {
        System.out.println("Processes started: " + started + ". The last failures:");
        List<String> failures = lines.stream()
                .filter(each -> each.matches("(failed|unexpected) .*"))
                .toList();
        failures.subList(Math.max(0, failures.size() - 8), failures.size()).forEach(System.out::println);
        for (Teller each : tellers) {
            each.process.close();
        }
    }

    @Test
    @Timeout(1_800)
    void killsPausesAndDatabaseCrashes_conserveTheTotal_andNoReadIsStale() throws Exception {
        Random random = new Random(seed);
        try (PostgresServer server = new PostgresServer()) {
            DataSource database = new DriverManagerDataSource(server.url());
            Program.run(database, "create table entry (account int, cents bigint)");
            while (tellers.size() < 3) {
                start(server.url());
            }
            for (int round = 0; round < ROUNDS; round++) {
                tellers.forEach(Teller::awaitTransfers);
                Teller paused = tellers.get(random.nextInt(3));
                paused.process.signal("STOP");
                tellers.stream().filter(each -> !each.equals(paused)).forEach(Teller::awaitTransfers);
                paused.process.signal("CONT");

                tellers.forEach(Teller::awaitTransfers);
                tellers.remove(random.nextInt(3)).kill();
                start(server.url());
                tellers.get(0).awaitTransfers();

                server.kill();
                server.start();
            }
            tellers.forEach(Teller::awaitTransfers);
            for (Teller each : tellers) {
                each.kill();
            }
            server.endSessions();
            check(database);
        }
    }

    private List<Seen> seen(String kind) {
        return lines.stream()
                .map(each -> each.split(" "))
                .filter(each -> each[0].equals(kind))
                .map(each -> new Seen(Integer.parseInt(each[1]), Long.parseLong(each[2]), Long.parseLong(each[3])))
                .sorted(Comparator.comparingLong(Seen::nanos))
                .toList();
    }

    private void check(DataSource database) throws ReflectiveOperationException {
        List<Seen> changes = seen("changed");
        List<Seen> reads = seen("read");
        List<String> failures =
                lines.stream().filter(each -> each.startsWith("failed")).toList();
        System.out.println("Bank, seed " + seed + ": " + changes.size() / 2 + " transfers, " + reads.size() + " reads, "
                + failures.size() + " failures "
                + failures.stream().distinct().limit(3).toList());
        assertThat(lines).as("seed %d", seed).noneMatch(each -> each.startsWith("unexpected"));
        assertThat(changes.stream().map(each -> each.account + " " + each.changes))
                .as("acknowledged changes, seed %d", seed)
                .doesNotHaveDuplicates();
        long[] acknowledged = new long[ACCOUNTS];
        int next = 0;
        for (Seen read : reads) {
            for (; next < changes.size() && changes.get(next).nanos < read.nanos; next++) {
                acknowledged[changes.get(next).account] =
                        Math.max(acknowledged[changes.get(next).account], changes.get(next).changes);
            }
            assertThat(read.changes).as("%s, seed %d", read, seed).isGreaterThanOrEqualTo(acknowledged[read.account]);
        }
        changes.forEach(each -> acknowledged[each.account] = Math.max(acknowledged[each.account], each.changes));
        checkStored(database, acknowledged);
    }

    private void checkStored(DataSource database, long[] acknowledged) throws ReflectiveOperationException {
        long[] rows = new long[ACCOUNTS];
        new JdbcTemplate(database).query("select account, cents from entry", row -> {
            rows[row.getInt(1)] += row.getLong(2);
        });
        Class<?> type = WovenClasses.load("SharedAccount");
        long total = 0;
        try (SharedNode reader = new SharedNode(database).pause()) {
            for (int i = 0; i < ACCOUNTS; i++) {
                int number = i;
                Object account = reader.call(() -> Checkpoints.get(type, number));
                total += (long) type.getMethod("cents").invoke(account);
                assertThat((long) type.getMethod("changes").invoke(account))
                        .as("account %d, seed %d", i, seed)
                        .isGreaterThanOrEqualTo(acknowledged[i]);
                assertThat(type.getMethod("centsWithRows").invoke(account))
                        .as("account %d, seed %d", i, seed)
                        .isEqualTo(rows[i]);
            }
        }
        assertThat(total).as("seed %d", seed).isZero();
    }
}
