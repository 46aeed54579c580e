package dev.reknit.jdbc.workflow;

import static org.assertj.core.api.Assertions.assertThat;

import com.zaxxer.hikari.HikariDataSource;
import dev.reknit.jdbc.Instance;
import dev.reknit.launcher.SlowExcept;
import dev.reknit.runtime.Environment;
import dev.reknit.runtime.lock.LeaseRegistry;
import dev.reknit.runtime.store.Stores;
import dev.reknit.runtime.time.SystemTime;
import dev.reknit.samples.postgres.PostgresServer;
import dev.reknit.workflow.MessageLoads;
import dev.reknit.workflow.MessageLoads.Load;
import dev.reknit.workflow.internal.Engines;
import dev.reknit.workflow.internal.execution.Execution;
import dev.reknit.workflow.internal.execution.RunOwner;
import dev.reknit.workflow.internal.store.RunStore;
import java.io.FilterInputStream;
import java.io.FilterOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.lang.reflect.Field;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.net.InetAddress;
import java.net.Socket;
import java.util.concurrent.atomic.AtomicLong;
import javax.net.SocketFactory;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;

/**
 * Counts the rows that PostgreSQL reads for a run with many messages or children, and the bytes in both directions.
 *
 * <p>The speed of the machine must not decide the result. The purge and the count of runs are due every ten seconds, so
 * their clock is stopped, and the test runs each once at the end. Polls cannot be stopped, and have an allowance.
 */
@EnabledIf("dev.reknit.samples.postgres.PostgresServer#isExpected")
@Tag("integration")
@Timeout(1_800)
class PostgresMessageCostTest {
    private static final int SIZE = Integer.getInteger("reknit.messages", 50);
    private static final AtomicLong BYTES = new AtomicLong();

    // The allowance for what the threads of an engine read and transfer in a poll interval without any work.
    private static final long ROWS_PER_POLL = 8;
    private static final long BYTES_PER_POLL = 2_000;

    private static PostgresServer server;

    private record Cost(long rows, long bytes, long polls) {}

    @BeforeAll
    static void startServer() throws Exception {
        server = new PostgresServer("autovacuum=off"); // An analysis at a random moment would change the plans.
    }

    @AfterAll
    static void stopServer() {
        server.close();
    }

    @ParameterizedTest
    @EnumSource(Load.class)
    @SlowExcept(1)
    void tenTimesTheMessages_haveALinearCost(Load load) {
        Cost small = measure(load, SIZE);
        Cost large = measure(load, 10 * SIZE);
        System.out.println(load + ": " + small + " for " + SIZE + ", and " + large + " for ten times as many");
        long extraPolls = Math.max(0, large.polls - 12 * small.polls);
        assertThat(large.rows).isPositive().isLessThanOrEqualTo(12 * small.rows + extraPolls * ROWS_PER_POLL);
        assertThat(large.bytes).isPositive().isLessThanOrEqualTo(12 * small.bytes + extraPolls * BYTES_PER_POLL);
    }

    @Test
    void statisticsFromABacklog_causeNoScanOfTheRetainedMessages() {
        int retained = 20_000;
        String url = server.newSchemaUrl();
        measure(Load.ONE_BY_ONE, 1, url); // Creates the tables.
        new JdbcTemplate(new DriverManagerDataSource(url))
                .execute("truncate reknit_run, reknit_step, reknit_message;"
                        + " insert into reknit_message select id, gen_random_uuid(), 'other', n, 'topic', 0, "
                        + Long.MAX_VALUE + ", n % 50 = 0, '', '' from reknit_run_store,"
                        + " generate_series(1, " + retained + ") n; analyze reknit_message");
        assertThat(measure(Load.ONE_BY_ONE, 30, url).rows).isLessThan(retained);
    }

    private static Cost measure(Load load, int size) {
        return measure(load, size, server.newSchemaUrl());
    }

    private static Cost measure(Load load, int size, String url) {
        Environment environment = new Environment(SystemTime.INSTANCE, SystemTime.INSTANCE, null);
        BYTES.set(0);
        long began = System.nanoTime();
        try (HikariDataSource pool = new HikariDataSource()) {
            pool.setJdbcUrl(url + "&ApplicationName=load&socketFactory=" + CountingSockets.class.getName());
            pool.setMaximumPoolSize(4);
            try (Environment.Binding here =
                    OrderNode.share(environment, pool, "1h").bind()) {
                MessageLoads.execute(load, size, PostgresMessageCostTest::stopUpkeepClock);
                purgeAndCount(Engines.stores().get("default"));
            } finally {
                Stores.of(environment).close();
                LeaseRegistry.of(environment).close();
            }
        }
        long polls = (System.nanoTime() - began) / RunOwner.POLL_NANOS;
        JdbcTemplate sql = new JdbcTemplate(new DriverManagerDataSource(url));
        // A session reports its statistics when it ends.
        Instance.await(() -> sql.queryForList("select 1 from pg_stat_activity where application_name = 'load'")
                .isEmpty());
        String rows = "select sum(seq_tup_read + idx_tup_fetch) from pg_stat_user_tables"
                + " where schemaname = current_schema";
        return new Cost(sql.queryForObject(rows, Long.class), BYTES.get(), polls);
    }

    /** Gives the upkeep of the current run's engine a view of the store in which no time passes. */
    private static void stopUpkeepClock() {
        RunStore store = Engines.stores().get("default");
        long now = store.now();
        InvocationHandler stopped =
                (proxy, method, arguments) -> method.getName().equals("now") ? now : method.invoke(store, arguments);
        Object view = Proxy.newProxyInstance(RunStore.class.getClassLoader(), new Class<?>[] {RunStore.class}, stopped);
        try {
            Object engine = field(Execution.current(), "engine").get(Execution.current());
            Object upkeep = field(engine, "upkeep").get(engine);
            field(upkeep, "store").set(upkeep, view);
        } catch (ReflectiveOperationException e) {
            throw new AssertionError(e);
        }
    }

    private static Field field(Object owner, String name) throws NoSuchFieldException {
        Field field = owner.getClass().getDeclaredField(name);
        field.setAccessible(true);
        return field;
    }

    private static void purgeAndCount(RunStore store) {
        int purged;
        do {
            purged = store.purge(500) + store.inbox().purge(500);
        } while (purged > 0);
        assertThat(store.counts()).isNotEmpty();
    }

    /** Creates the unconnected sockets that the driver asks for. */
    public static final class CountingSockets extends SocketFactory {
        @Override
        public Socket createSocket() {
            return new Socket() {
                @Override
                public InputStream getInputStream() throws IOException {
                    return new FilterInputStream(super.getInputStream()) {
                        @Override
                        public int read(byte[] bytes, int from, int length) throws IOException {
                            int count = in.read(bytes, from, length);
                            BYTES.addAndGet(Math.max(0, count));
                            return count;
                        }
                    };
                }

                @Override
                public OutputStream getOutputStream() throws IOException {
                    return new FilterOutputStream(super.getOutputStream()) {
                        @Override
                        public void write(byte[] bytes, int from, int length) throws IOException {
                            BYTES.addAndGet(length);
                            out.write(bytes, from, length);
                        }
                    };
                }
            };
        }

        @Override
        public Socket createSocket(String host, int port) {
            throw new UnsupportedOperationException();
        }

        @Override
        public Socket createSocket(String host, int port, InetAddress local, int localPort) {
            throw new UnsupportedOperationException();
        }

        @Override
        public Socket createSocket(InetAddress host, int port) {
            throw new UnsupportedOperationException();
        }

        @Override
        public Socket createSocket(InetAddress host, int port, InetAddress local, int localPort) {
            throw new UnsupportedOperationException();
        }
    }
}
