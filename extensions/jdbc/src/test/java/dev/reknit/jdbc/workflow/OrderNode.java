package dev.reknit.jdbc.workflow;

import com.zaxxer.hikari.HikariDataSource;
import dev.reknit.jdbc.AtomicDataSource;
import dev.reknit.jdbc.DataSources;
import dev.reknit.jdbc.Orders;
import dev.reknit.jdbc.WovenClasses;
import dev.reknit.runtime.Environment;
import dev.reknit.runtime.store.Stores;
import dev.reknit.runtime.time.SystemTime;
import dev.reknit.workflow.Workflows;
import java.io.IOException;
import java.io.OutputStream;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import javax.sql.DataSource;
import org.springframework.jdbc.core.JdbcTemplate;

/** An application that serves {@link Orders} from a shared store. Each step inserts a row into {@code effect}. */
final class OrderNode implements AutoCloseable {
    final Environment environment;
    final Orders orders = WovenClasses.make(Orders.class, "OrderFlow");
    final AtomicDataSource database;
    final JdbcTemplate sql;
    private final HikariDataSource pool = new HikariDataSource();

    OrderNode(String url, int connections) {
        this(url, connections, "1h", new Environment(SystemTime.INSTANCE, SystemTime.INSTANCE, null));
        call(() -> Workflows.serve(orders));
    }

    private OrderNode(String url, int connections, String lease, Environment environment) {
        this.environment = environment;
        pool.setJdbcUrl(url);
        pool.setMaximumPoolSize(connections);
        share(environment, pool, lease);
        database = call(() -> AtomicDataSource.of(pool));
        sql = new JdbcTemplate(database);
        orders.onStep(this::insert);
    }

    static Environment share(Environment environment, DataSource database, String lease) {
        DataSources.of(environment).register(DataSources.DEFAULT, database);
        Map.of("type", "jdbc", "shared", "on", "lease", lease, "timeout", "60s")
                .forEach((word, value) -> environment.configuration().set("reknit.store.default." + word, value));
        return environment;
    }

    /** Serves a URL until its input ends. The first step of the key {@code slow} takes three leases. */
    public static void main(String[] arguments) throws IOException {
        OrderNode node = new OrderNode(arguments[0], 8, "2s", Environment.system());
        node.orders.onStep((key, step) -> {
            node.insert(key, step);
            if (key.equals("slow") && step == 1) {
                node.sql.execute("select pg_sleep(6)");
            }
        });
        try (Workflows.Serving serving = Workflows.serve(node.orders)) {
            System.out.println("serving");
            System.in.transferTo(OutputStream.nullOutputStream());
        }
    }

    void insert(String key, int step) {
        sql.update("insert into effect values (?, ?)", key, step);
    }

    <T> T call(Supplier<T> task) {
        try (Environment.Binding here = environment.bind()) {
            return task.get();
        }
    }

    CompletableFuture<Long> place(String key, long amount) {
        return CompletableFuture.supplyAsync(
                () -> call(() -> orders.place(key, amount)), task -> new Thread(task).start());
    }

    void start(String key) {
        call(() -> Workflows.start(() -> orders.place(key, 1)));
    }

    @Override
    public void close() {
        try (pool) {
            Stores.of(environment).close();
        }
    }
}
