package dev.reknit.benchmarks.workflow;

import dev.reknit.Key;
import dev.reknit.Step;
import dev.reknit.Workflow;
import dev.reknit.jdbc.DataSources;
import dev.reknit.runtime.Environment;
import dev.reknit.runtime.Reknit;
import dev.reknit.workflow.RunState;
import dev.reknit.workflow.Workflows;
import dev.reknit.workflow.internal.Engines;
import dev.reknit.workflow.internal.store.RunStore;
import java.nio.file.Path;
import java.util.Objects;
import java.util.concurrent.atomic.LongAdder;
import javax.sql.DataSource;

/** Reknit with its defaults, on either kind of store. */
final class ReknitContender implements Contender {
    private final String store;
    private final Flow flow;
    private final Workflows.Serving serving;

    abstract static class Flow {
        private final LongAdder steps = new LongAdder();

        abstract int run(String key, int number);

        @Step
        int step(int number) {
            steps.increment();
            return number + 1;
        }
    }

    static final class InDatabase extends Flow {
        @Override
        @Workflow(store = "database")
        int run(@Key String key, int number) {
            return step(step(step(number)));
        }
    }

    static final class InFolder extends Flow {
        @Override
        @Workflow
        int run(@Key String key, int number) {
            return step(step(step(number)));
        }
    }

    private ReknitContender(String store, Flow flow) {
        this.store = store;
        this.flow = flow;
        serving = Workflows.serve(flow);
    }

    static Contender shared(DataSource pool) {
        share(pool);
        return new ReknitContender("database", new InDatabase());
    }

    static void share(DataSource pool) {
        DataSources.of(Environment.current()).register(DataSources.DEFAULT, pool);
        Reknit.configuration().set("reknit.store.database.type", "jdbc");
        Reknit.configuration().set("reknit.store.database.shared", "on");
    }

    static Contender in(Path folder) {
        Reknit.configuration().set("reknit.store.default.folder", folder.toString());
        return new ReknitContender("default", new InFolder());
    }

    @Override
    public int run(String key, int number) {
        return flow.run(key, number);
    }

    @Override
    public long executedSteps() {
        return flow.steps.sum();
    }

    @Override
    public long storedRuns() {
        return Objects.requireNonNull(Engines.stores().get(store)).counts().stream()
                .filter(each -> each.state() == RunState.DONE)
                .mapToLong(RunStore.Count::runs)
                .sum();
    }

    @Override
    public void close() {
        serving.close();
    }
}
