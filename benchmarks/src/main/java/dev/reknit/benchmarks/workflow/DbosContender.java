package dev.reknit.benchmarks.workflow;

import dev.dbos.transact.DBOS;
import dev.dbos.transact.config.DBOSConfig;
import dev.dbos.transact.context.WorkflowOptions;
import dev.dbos.transact.workflow.Workflow;
import java.util.Objects;
import java.util.concurrent.atomic.LongAdder;
import javax.sql.DataSource;
import org.springframework.jdbc.core.JdbcTemplate;

/**
 * DBOS Transact with its defaults, which start neither the admin server nor a Conductor connection. It takes its
 * shortest path: a direct call without a queue, and steps as lambdas without a proxy.
 */
final class DbosContender implements Contender {
    private final LongAdder steps = new LongAdder();
    private final DataSource pool;
    private final DBOS dbos;
    private final Flow proxy;

    interface Flow {
        int run(int number);
    }

    final class ThreeSteps implements Flow {
        @Override
        @Workflow
        public int run(int number) {
            return step(step(step(number)));
        }

        private int step(int number) {
            return dbos.runStep(
                    () -> {
                        steps.increment();
                        return number + 1;
                    },
                    "step");
        }
    }

    DbosContender(DataSource pool) {
        this.pool = pool;
        dbos = new DBOS(DBOSConfig.defaults("benchmark").withDataSource(pool));
        proxy = dbos.registerProxy(Flow.class, new ThreeSteps());
        dbos.launch();
    }

    @Override
    @SuppressWarnings("try")
    public int run(String key, int number) {
        try (var unused = new WorkflowOptions(key).setContext()) {
            return proxy.run(number);
        }
    }

    @Override
    public long executedSteps() {
        return steps.sum();
    }

    @Override
    public long storedRuns() {
        return Objects.requireNonNull(new JdbcTemplate(pool)
                .queryForObject("select count(*) from dbos.workflow_status where status = 'SUCCESS'", Long.class));
    }

    @Override
    public void close() {
        dbos.close();
    }
}
