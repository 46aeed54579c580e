package dev.reknit.benchmarks.database;

import com.zaxxer.hikari.HikariDataSource;
import dev.reknit.LeaderOnly;
import dev.reknit.Locked;
import dev.reknit.benchmarks.database.DatabaseBenchmark.Call;
import dev.reknit.jdbc.DataSources;
import dev.reknit.runtime.Environment;
import dev.reknit.runtime.lock.Lease;
import dev.reknit.runtime.lock.LeaseRegistry;
import dev.reknit.samples.postgres.PostgresServer;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.Map;
import net.javacrumbs.shedlock.core.LockConfiguration;
import net.javacrumbs.shedlock.core.LockProvider;
import net.javacrumbs.shedlock.provider.jdbctemplate.JdbcTemplateLockProvider;
import org.springframework.jdbc.core.JdbcTemplate;

/** Measures calls under an uncontended lock. */
final class Locks implements AutoCloseable {
    private final Connection connection;
    private final HikariDataSource pool = new HikariDataSource();
    private long token;

    Locks(PostgresServer server) throws SQLException {
        connection = server.connect();
        Environment.system().configuration().set("reknit.locks.type", "jdbc");
        pool.setJdbcUrl(server.url());
        DataSources.of(Environment.system()).register(DataSources.DEFAULT, pool);
    }

    Map<String, Call> contenders() throws SQLException {
        PreparedStatement lock = connection.prepareStatement("select pg_advisory_lock(1)");
        PreparedStatement unlock = connection.prepareStatement("select pg_advisory_unlock(1)");
        Map<String, Call> all = new LinkedHashMap<>();
        all.put("ShedLock, by the database's clock", shedLock());
        all.put("advisory lock, taken and given back", () -> {
            lock.execute();
            unlock.execute();
        });
        all.put("@Locked, taken and given back", this::locked);
        all.put("@LeaderOnly, held", () -> {
            token = 0;
            leading();
            if (token == 0) {
                throw new IllegalStateException("this program does not lead");
            }
        });
        return all;
    }

    private Call shedLock() {
        JdbcTemplate rows = new JdbcTemplate(pool);
        rows.execute("create table shedlock (name varchar(64) primary key, lock_until timestamp not null,"
                + " locked_at timestamp not null, locked_by varchar(255) not null)");
        LockProvider locks = new JdbcTemplateLockProvider(JdbcTemplateLockProvider.Configuration.builder()
                .withJdbcTemplate(rows)
                .usingDbTime()
                .build());
        return () -> locks.lock(
                        new LockConfiguration(Instant.now(), "benchmark", Duration.ofSeconds(10), Duration.ZERO))
                .orElseThrow()
                .unlock();
    }

    @Locked("benchmark")
    void locked() {
        token = Lease.token();
    }

    @LeaderOnly("benchmark")
    void leading() {
        token = Lease.token();
    }

    @Override
    public void close() throws SQLException {
        LeaseRegistry.of(Environment.system()).close();
        pool.close();
        connection.close();
    }
}
