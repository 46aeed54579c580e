package dev.reknit.benchmarks.workflow;

import com.zaxxer.hikari.HikariDataSource;
import dev.reknit.benchmarks.store.Scratch;
import dev.reknit.runtime.Reknit;
import dev.reknit.samples.postgres.PostgresServer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.stream.Stream;
import org.springframework.jdbc.core.JdbcTemplate;

/**
 * Prints the rates of a workflow with three empty steps. The contenders take turns in one process, because a disk
 * changes its pace within seconds. They share one PostgreSQL server that fsyncs, and the folder is next to its data.
 */
public final class WorkflowsRun {
    private static final int ROUNDS = 9;

    /** C2 compiles a method after about 15,000 calls. */
    private static final int WARM_UP_RUNS = 20_000;

    private static final int MAX_WARM_UP_TURNS = 25;
    private static final int WARM_UP_THREADS = 4;

    /**
     * Extra connections, so that callers never wait for the connections that each engine reserves or uses for polling.
     */
    private static final int SPARE_CONNECTIONS = 4;

    private final List<Load> loads;
    private final JdbcTemplate database;
    private final Duration turn;

    private WorkflowsRun(List<Load> loads, JdbcTemplate database, Duration turn) {
        this.loads = loads;
        this.database = database;
        this.turn = turn;
    }

    /**
     * Runs the benchmark. The arguments are the duration of a turn in milliseconds, the contenders and the thread
     * counts, for example {@code 2000 dbos,postgres,folder 1,16}.
     */
    public static void main(String[] arguments) throws Exception {
        Duration turn = Duration.ofMillis(Long.parseLong(arguments[0]));
        List<Integer> threads =
                Stream.of(arguments[2].split(",")).map(Integer::valueOf).toList();
        int connections = Collections.max(threads) + SPARE_CONNECTIONS;
        Path folder = Files.createTempDirectory("reknit-workflows");
        ExecutorService callers = Executors.newCachedThreadPool();
        List<Load> loads = new ArrayList<>();
        try (PostgresServer server = new PostgresServer("fsync=on", "max_connections=" + 3 * connections);
                HikariDataSource dbos = pool(server, connections);
                HikariDataSource reknit = pool(server, connections);
                HikariDataSource observer = pool(server, 1)) {
            if (Files.getFileStore(folder).type().equals("tmpfs")) {
                System.out.println(folder + " is in memory, so fsync costs nothing. Set TMPDIR to a folder on a disk.");
            }
            try {
                for (String name : arguments[1].split(",")) {
                    loads.add(
                            switch (name) {
                                case "dbos" -> new Load("DBOS Transact", new DbosContender(dbos), callers);
                                case "postgres" ->
                                    new Load("Reknit, shared PostgreSQL", ReknitContender.shared(reknit), callers);
                                case "folder" -> new Load("Reknit, folder", ReknitContender.in(folder), callers);
                                default ->
                                    throw new IllegalArgumentException(
                                            "Unknown contender " + name + ". Use dbos, postgres or folder");
                            });
                }
                new WorkflowsRun(loads, new JdbcTemplate(observer), turn).compare(threads);
            } finally {
                loads.forEach(each -> each.contender.close());
                Reknit.shutdown();
            }
        } finally {
            callers.shutdown();
            Scratch.delete(folder);
        }
    }

    static HikariDataSource pool(PostgresServer server, int connections) {
        HikariDataSource pool = new HikariDataSource();
        pool.setJdbcUrl(server.url());
        pool.setMaximumPoolSize(connections);
        return pool;
    }

    private void compare(List<Integer> threadCounts) throws Exception {
        warmUp();
        System.out.println();
        System.out.println("| | threads | runs per second | range | times the first | database commits per run |");
        System.out.println("|---|--:|--:|--:|--:|--:|");
        for (int threads : threadCounts) {
            measure(threads);
        }
        System.out.println();
        for (Load each : loads) {
            each.verify();
            System.out.println(each.name + ": verified " + each.runs() + " runs");
        }
    }

    private void warmUp() throws Exception {
        for (int i = 0; i < MAX_WARM_UP_TURNS; i++) {
            for (Load each : loads) {
                if (each.runs() < WARM_UP_RUNS) {
                    each.turn(WARM_UP_THREADS, turn);
                }
            }
        }
        loads.forEach(each -> System.out.println(each.name + ": warmed up by " + each.runs() + " runs"));
        database.execute("vacuum analyze"); // Discards the plans that were made for empty tables.
    }

    private void measure(int threads) throws Exception {
        int[] runsBefore = loads.stream().mapToInt(Load::runs).toArray();
        double[][] rates = new double[loads.size()][ROUNDS];
        double[] commits = new double[loads.size()];
        for (int round = 0; round < ROUNDS; round++) {
            for (int place = 0; place < loads.size(); place++) {
                // The order alternates, since background work of one turn may slow the next.
                int i = round % 2 == 0 ? place : (loads.size() - place) % loads.size();
                long before = writingTransactions();
                rates[i][round] = loads.get(i).turn(threads, turn);
                commits[i] += writingTransactions() - before;
            }
        }
        for (int i = 0; i < loads.size(); i++) {
            Arrays.sort(rates[i]);
            System.out.printf(
                    Locale.ROOT,
                    "| %s | %d | %,.0f | %,.0f to %,.0f | %.2f | %.1f |%n",
                    loads.get(i).name,
                    threads,
                    rates[i][ROUNDS / 2],
                    rates[i][0],
                    rates[i][ROUNDS - 1],
                    rates[i][ROUNDS / 2] / rates[0][ROUNDS / 2],
                    commits[i] / (loads.get(i).runs() - runsBefore[i]));
        }
    }

    /**
     * Returns a counter of the transactions that have written. It uses transaction ids, because only a writing
     * transaction gets an id, and because the ids, unlike the server's statistics, do not lag.
     */
    private long writingTransactions() {
        return Objects.requireNonNull(
                database.queryForObject("select txid_snapshot_xmax(txid_current_snapshot())", Long.class));
    }
}
