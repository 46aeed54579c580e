package dev.reknit.benchmarks.store;

import dev.reknit.Checkpointed;
import dev.reknit.Durability;
import dev.reknit.Journaled;
import dev.reknit.Key;
import dev.reknit.benchmarks.jit.WarmUp;
import dev.reknit.runtime.Reknit;
import dev.reknit.runtime.durable.Checkpoints;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** Loads, changes and fsyncs random carts among many, in Reknit and SQLite by turns, and prints the rates. */
public final class KeyedObjectsRun {
    private static final int ROUNDS = 5;
    private static final long TURN_SECONDS = 2;
    private static final int MAX_WARM_UP_TURNS = 30;

    private KeyedObjectsRun() {}

    @Checkpointed
    static final class Cart {
        @Key
        private final String user;

        private String article = "";
        private long count;

        Cart(String user) {
            this.user = user;
        }

        @Journaled(durability = Durability.ASYNC)
        void create() {
            article = "tea";
        }

        @Journaled
        void add() {
            count++;
        }
    }

    /** The carts as rows. Writers take turns, since SQLite has one at a time. */
    private static final class Rows {
        private final Lock turn = new ReentrantLock();
        private final PreparedStatement select;
        private final PreparedStatement update;

        Rows(Connection connection, int carts) throws SQLException {
            try (Statement statement = connection.createStatement()) {
                statement.execute("PRAGMA journal_mode = WAL");
                statement.execute("PRAGMA synchronous = FULL");
                statement.execute(
                        "CREATE TABLE cart (user TEXT PRIMARY KEY, article TEXT, count INTEGER) WITHOUT ROWID");
                statement.execute("WITH RECURSIVE n(i) AS (SELECT 0 UNION ALL SELECT i + 1 FROM n LIMIT " + carts
                        + ") INSERT INTO cart SELECT 'user' || i, 'tea', 0 FROM n");
            }
            select = connection.prepareStatement("SELECT article, count FROM cart WHERE user = ?");
            update = connection.prepareStatement("UPDATE cart SET count = ? WHERE user = ?");
        }

        void add(String user) {
            turn.lock();
            try {
                select.setString(1, user);
                try (ResultSet row = select.executeQuery()) {
                    row.next();
                    update.setLong(1, row.getLong(2) + 1);
                }
                update.setString(2, user);
                update.executeUpdate();
            } catch (SQLException e) {
                throw new IllegalStateException(e);
            } finally {
                turn.unlock();
            }
        }
    }

    /** Runs the benchmark. The arguments are an empty directory, the number of carts, and a list of thread counts. */
    public static void main(String[] arguments) throws Exception {
        Path folder = Path.of(arguments[0], "store");
        int carts = Integer.parseInt(arguments[1]);
        System.setProperty("reknit.store.default.folder", folder.toString());
        for (int i = 0; i < carts; i++) {
            Checkpoints.get(Cart.class, "user" + i).create();
        }
        StringBuilder table = new StringBuilder("\n| requests per second | Reknit | SQLite |\n|---|--:|--:|\n");
        try (Connection connection = DriverManager.getConnection("jdbc:sqlite:" + Path.of(arguments[0], "carts.db"))) {
            Rows rows = new Rows(connection, carts);
            Consumer<String> request = user -> Checkpoints.get(Cart.class, user).add();
            for (String each : arguments[2].split(",", -1)) {
                int threads = Integer.parseInt(each);
                System.out.printf(
                        "%d threads, turns of warm-up: Reknit %d, SQLite %d%n",
                        threads, warmUp(threads, carts, request), warmUp(threads, carts, rows::add));
                long[] reknit = new long[ROUNDS];
                long[] sqlite = new long[ROUNDS];
                for (int round = 0; round < ROUNDS; round++) {
                    reknit[round] = rate(threads, carts, request);
                    sqlite[round] = rate(threads, carts, rows::add);
                }
                table.append("| %d %s | %s | %s |%n"
                        .formatted(threads, threads == 1 ? "thread" : "threads", cell(reknit), cell(sqlite)));
            }
        }
        System.out.println(table);
        reopen(folder);
    }

    /** Formats the median and the range. */
    private static String cell(long[] rates) {
        Arrays.sort(rates);
        return String.format(Locale.ROOT, "%,d (%,d to %,d)", rates[ROUNDS / 2], rates[0], rates[ROUNDS - 1]);
    }

    /** Runs turns until the JIT has settled, and returns their number. */
    private static int warmUp(int threads, int carts, Consumer<String> request) throws Exception {
        return WarmUp.run(MAX_WARM_UP_TURNS, List.of(request), each -> rate(threads, carts, each));
    }

    private static void reopen(Path folder) throws IOException {
        Reknit.shutdown();
        long start = System.nanoTime();
        Checkpoints.get(Cart.class, "user0").add();
        long millis = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - start);
        long heap = heapBytes();
        try (Stream<Path> files = Files.list(folder)) {
            long[] sizes = files.mapToLong(each -> each.toFile().length()).toArray();
            System.out.printf(
                    "opened in %d ms; whole heap: %d MiB; %d files, %d MiB%n",
                    millis, heap >> 20, sizes.length, Arrays.stream(sizes).sum() >> 20);
        }
        // The heap depends on when the last compaction has run, since the index holds the carts changed after it.
        long unused = Checkpoints.compact("default");
        System.out.printf("whole heap after a compaction: %d MiB%n", heapBytes() >> 20);
    }

    private static long heapBytes() {
        System.gc();
        return ManagementFactory.getMemoryMXBean().getHeapMemoryUsage().getUsed();
    }

    private static long rate(int threads, int carts, Consumer<String> request)
            throws InterruptedException, ExecutionException {
        long start = System.nanoTime();
        Callable<Long> client = () -> {
            long done = 0;
            for (; System.nanoTime() - start < TimeUnit.SECONDS.toNanos(TURN_SECONDS); done++) {
                request.accept("user" + ThreadLocalRandom.current().nextInt(carts));
            }
            return done;
        };
        ExecutorService pool = Executors.newFixedThreadPool(threads);
        try {
            long requests = 0;
            for (Future<Long> each : pool.invokeAll(Collections.nCopies(threads, client))) {
                requests += each.get();
            }
            return requests * TimeUnit.SECONDS.toNanos(1) / (System.nanoTime() - start);
        } finally {
            pool.shutdown();
        }
    }
}
