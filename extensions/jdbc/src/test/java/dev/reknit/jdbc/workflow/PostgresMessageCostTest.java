package dev.reknit.jdbc.workflow;

import static org.assertj.core.api.Assertions.assertThat;

import com.zaxxer.hikari.HikariDataSource;
import dev.reknit.jdbc.Instance;
import dev.reknit.runtime.Environment;
import dev.reknit.runtime.lock.LeaseRegistry;
import dev.reknit.runtime.store.Stores;
import dev.reknit.runtime.time.SystemTime;
import dev.reknit.samples.postgres.PostgresServer;
import dev.reknit.workflow.MessageLoads;
import dev.reknit.workflow.MessageLoads.Load;
import java.io.FilterInputStream;
import java.io.FilterOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.Socket;
import java.util.concurrent.atomic.AtomicLong;
import javax.net.SocketFactory;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;

/** Counts the rows that PostgreSQL reads for a run with many messages or children, and the bytes in both directions. */
@EnabledIf("dev.reknit.samples.postgres.PostgresServer#isExpected")
@Tag("integration")
@Timeout(1_800)
class PostgresMessageCostTest {
    private static final int SIZE = Integer.getInteger("reknit.messages", 50);
    private static final AtomicLong BYTES = new AtomicLong();

    private static PostgresServer server;

    private record Cost(long rows, long bytes) {}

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
    void tenTimesTheMessages_haveALinearCost(Load load) {
        Cost small = measure(load, SIZE);
        Cost large = measure(load, 10 * SIZE);
        System.out.println(load + ": " + small + " for " + SIZE + ", and " + large + " for ten times as many");
        // The rows grow about tenfold, but also depend on how often the engine polls. A quadratic cost gives ninety.
        assertThat(large.rows).isPositive().isLessThanOrEqualTo(25 * small.rows);
        assertThat(large.bytes).isPositive().isLessThanOrEqualTo(12 * small.bytes);
    }

    private static Cost measure(Load load, int size) {
        String url = server.newSchemaUrl();
        Environment environment = new Environment(SystemTime.INSTANCE, SystemTime.INSTANCE, null);
        BYTES.set(0);
        try (HikariDataSource pool = new HikariDataSource()) {
            pool.setJdbcUrl(url + "&ApplicationName=load&socketFactory=" + CountingSockets.class.getName());
            pool.setMaximumPoolSize(4);
            try (Environment.Binding here =
                    OrderNode.share(environment, pool, "1h").bind()) {
                MessageLoads.execute(load, size, () -> {});
            } finally {
                Stores.of(environment).close();
                LeaseRegistry.of(environment).close();
            }
        }
        JdbcTemplate sql = new JdbcTemplate(new DriverManagerDataSource(url));
        // A session reports its statistics when it ends.
        Instance.await(() -> sql.queryForList("select 1 from pg_stat_activity where application_name = 'load'")
                .isEmpty());
        String rows = "select sum(seq_tup_read + idx_tup_fetch) from pg_stat_user_tables"
                + " where schemaname = current_schema";
        return new Cost(sql.queryForObject(rows, Long.class), BYTES.get());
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
