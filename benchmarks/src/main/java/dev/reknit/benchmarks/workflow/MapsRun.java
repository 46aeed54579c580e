package dev.reknit.benchmarks.workflow;

import com.zaxxer.hikari.HikariDataSource;
import dev.dbos.transact.DBOS;
import dev.dbos.transact.StartWorkflowOptions;
import dev.dbos.transact.config.DBOSConfig;
import dev.dbos.transact.workflow.Queue;
import dev.dbos.transact.workflow.WorkflowHandle;
import dev.reknit.Step;
import dev.reknit.Workflow;
import dev.reknit.runtime.Reknit;
import dev.reknit.samples.postgres.PostgresServer;
import dev.reknit.workflow.ChildRun;
import dev.reknit.workflow.Workflows;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.function.IntUnaryOperator;
import java.util.stream.IntStream;
import javax.sql.DataSource;

/**
 * Prints the rates at which one run finishes empty items, 16 at a time: by a map, by child runs, and by a queue of DBOS.
 * The contenders take turns in one process, on one PostgreSQL server that fsyncs.
 */
public final class MapsRun {
    private static final int CONCURRENCY = 16;
    private static final int CONNECTIONS = CONCURRENCY + 4;
    private static final int WARM_UP_ROUNDS = 4;
    private static final int ROUNDS = 9;

    private MapsRun() {}

    /** A run that takes a number of items, and returns that number if each has given its result. */
    private record FanOut(String name, IntUnaryOperator run, double[] rates) {
        FanOut(String name, IntUnaryOperator run) {
            this(name, run, new double[ROUNDS]);
        }

        double turn(int items) {
            long start = System.nanoTime();
            if (run.applyAsInt(items) != items) {
                throw new IllegalStateException(name + " has lost a result");
            }
            return items * 1e9 / (System.nanoTime() - start);
        }
    }

    static final class InReknit {
        @Workflow(store = "database")
        int map(int items) {
            return Workflows.map(IntStream.range(0, items).boxed().toList(), CONCURRENCY, this::step).stream()
                    .mapToInt(each -> each)
                    .sum();
        }

        @Step
        int step(int item) {
            return 1;
        }

        @Workflow(store = "database")
        int children(int items) {
            List<ChildRun<Integer>> children = IntStream.range(0, items)
                    .mapToObj(each -> Workflows.startChild(() -> child(each)))
                    .toList();
            return children.stream().mapToInt(ChildRun::await).sum();
        }

        @Workflow(store = "database", concurrency = CONCURRENCY)
        @Step
        int child(int item) {
            return 1;
        }
    }

    interface Queued {
        int parent(int items);

        int child(int item);
    }

    /** Polls its queue far more often than by default, which is once a second. */
    static final class InDbos implements Queued {
        private final Queue queue =
                new Queue("items").withWorkerConcurrency(CONCURRENCY).withPollingInterval(Duration.ofMillis(5));
        private final DBOS dbos;
        private final Queued proxy;

        InDbos(DataSource pool) {
            dbos = new DBOS(DBOSConfig.defaults("benchmark").withDataSource(pool));
            dbos.registerQueue(queue);
            proxy = dbos.registerProxy(Queued.class, this);
            dbos.launch();
        }

        @Override
        @dev.dbos.transact.workflow.Workflow
        public int parent(int items) {
            List<WorkflowHandle<Integer, RuntimeException>> children = IntStream.range(0, items)
                    .mapToObj(each -> dbos.<Integer, RuntimeException>startWorkflow(
                            () -> proxy.child(each), new StartWorkflowOptions(queue)))
                    .toList();
            return children.stream().mapToInt(WorkflowHandle::getResult).sum();
        }

        /** Has no step, since the outcome of a workflow is recorded anyway. */
        @Override
        @dev.dbos.transact.workflow.Workflow
        public int child(int item) {
            return 1;
        }
    }

    /** Runs the benchmark. The arguments are numbers of items, for example {@code 20 500}. */
    public static void main(String[] arguments) throws Exception {
        try (PostgresServer server = new PostgresServer("fsync=on", "max_connections=" + 3 * CONNECTIONS);
                HikariDataSource ofDbos = WorkflowsRun.pool(server, CONNECTIONS);
                HikariDataSource ofReknit = WorkflowsRun.pool(server, CONNECTIONS)) {
            ReknitContender.share(ofReknit);
            InReknit reknit = new InReknit();
            InDbos peer = new InDbos(ofDbos);
            try (var _ = peer.dbos;
                    var _ = Workflows.serve(reknit)) {
                for (String items : arguments) {
                    compare(
                            Integer.parseInt(items),
                            List.of(
                                    new FanOut("Reknit, map", reknit::map),
                                    new FanOut("Reknit, child runs", reknit::children),
                                    new FanOut("DBOS Transact, queue", peer.proxy::parent)));
                }
            } finally {
                Reknit.shutdown();
            }
        }
    }

    private static void compare(int items, List<FanOut> contenders) {
        for (int round = -WARM_UP_ROUNDS; round < ROUNDS; round++) {
            for (FanOut each : round % 2 == 0 ? contenders : contenders.reversed()) {
                each.rates[Math.max(0, round)] = each.turn(items);
            }
        }
        for (FanOut each : contenders) {
            Arrays.sort(each.rates);
            System.out.printf(
                    Locale.ROOT,
                    "| %s | %d items | %,.0f per second (%,.0f to %,.0f) |%n",
                    each.name,
                    items,
                    each.rates[ROUNDS / 2],
                    each.rates[0],
                    each.rates[ROUNDS - 1]);
        }
    }
}
