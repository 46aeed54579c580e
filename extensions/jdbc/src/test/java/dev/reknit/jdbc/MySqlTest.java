package dev.reknit.jdbc;

import static org.assertj.core.api.Assertions.assertThat;

import com.zaxxer.hikari.HikariDataSource;
import dev.reknit.jdbc.folder.JdbcFolderTest;
import dev.reknit.jdbc.folder.JdbcStoreContractTest;
import dev.reknit.jdbc.folder.NetworkFaults;
import dev.reknit.jdbc.lease.JdbcLeaseStoreTest;
import dev.reknit.jdbc.shared.SharedMigrationTest;
import dev.reknit.jdbc.shared.SharedObjectsTest;
import dev.reknit.jdbc.shared.SharedOutboxTest;
import dev.reknit.jdbc.shared.SharedStoreTest;
import dev.reknit.jdbc.shared.SharedTransactionsTest;
import dev.reknit.runtime.quorum.MemberStore;
import dev.reknit.samples.postgres.MySqlServer;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import javax.sql.DataSource;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;

/** Stores and locks on MariaDB and MySQL, each with its own driver. */
@EnabledIfSystemProperty(named = "reknit.slow", matches = "true")
@Timeout(600)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("integration")
class MySqlTest {
    private final List<HikariDataSource> pools = new ArrayList<>();
    private MySqlServer server;

    protected MySqlServer newServer() throws Exception {
        return MySqlServer.mySql();
    }

    @BeforeAll
    void startServer() throws Exception {
        server = newServer();
        server.execute("set global max_connections = 1000");
    }

    @AfterAll
    void stopServer() {
        server.close();
    }

    @AfterEach
    void closePools() {
        pools.forEach(HikariDataSource::close);
        pools.clear();
    }

    private TestDatabase database() {
        return TestDatabase.of(pool());
    }

    private DataSource pool() {
        HikariDataSource pool = new HikariDataSource();
        pool.setJdbcUrl(server.newDatabaseUrl());
        pool.setMinimumIdle(0);
        pools.add(pool);
        return pool;
    }

    @Nested
    class Log extends JdbcStoreContractTest.Log {
        public Log() {
            super(database(), JdbcStoreContractTest.ENCRYPTED_AND_COMPRESSED);
        }
    }

    @Nested
    class Files extends JdbcFolderTest {
        @Override
        protected TestDatabase newDatabase() {
            return database();
        }

        @Override
        protected JdbcFolderTest another() {
            return new Files();
        }

        @Override
        protected int step() {
            return 17;
        }
    }

    @Nested
    class SharedOutboxes extends SharedOutboxTest {
        @Override
        protected DataSource newDatabase() {
            return pool();
        }
    }

    @Nested
    class SharedTransactions extends SharedTransactionsTest {
        @Override
        protected DataSource newDatabase() {
            return pool();
        }

        @Override
        protected int statementsBeforeLocks(int locks) {
            return locks;
        }
    }

    @Nested
    class SharedObjects extends SharedObjectsTest {
        @Override
        protected DataSource newDatabase() {
            return pool();
        }
    }

    @Nested
    class Migration extends SharedMigrationTest {
        @Override
        protected TestDatabase newDatabase() {
            return database();
        }
    }

    @Nested
    class Shared extends SharedStoreTest {
        @Override
        protected String newUrl() {
            return server.newDatabaseUrl();
        }
    }

    @Nested
    class Locks extends JdbcLeaseStoreTest {
        @Override
        protected TestDatabase newDatabase() {
            return database();
        }

        @Override
        protected int steps() {
            return 1_000;
        }
    }

    @Nested
    class Network extends NetworkFaults {
        @Override
        protected int port() {
            return server.port();
        }

        @Override
        protected String newUrl() {
            return server.newDatabaseUrl();
        }
    }

    @Test
    void readOnlyServer_isNotWrittenEvenByTheSuperuser() {
        try (Instance instance = new Instance(server.newDatabaseUrl(), false)) {
            server.execute("set global read_only = on");
            long rejected = instance.lock();
            server.execute("set global read_only = off");
            assertThat(rejected).isZero();
            Instance.await(() -> instance.lock() > 0);
        }
    }

    @Test
    void killedServer_keepsAcknowledgedRecords() throws Exception {
        try (MySqlServer own = newServer();
                Instance instance = new Instance(own.newDatabaseUrl(), true)) {
            instance.append(1);
            own.kill();
            own.start();
            Instance.await(() -> instance.store().outage() == null);
            instance.append(2);
            assertThat(instance.recovered()).containsExactly(1, 2);
        }
    }

    @Test
    void quorumMember_comparesAndSets() throws IOException {
        try (MemberStore member = new JdbcMemberStoreProvider()
                .open(server.newDatabaseUrl(), getClass().getClassLoader())) {
            member.prepare();
            assertThat(member.replace(1, null, new byte[] {1})).isTrue();
            assertThat(member.replace(1, null, new byte[] {2})).isFalse();
            assertThat(member.replace(1, new byte[] {1}, new byte[] {3})).isTrue();
            assertThat(member.read(1)).containsExactly(3);
        }
    }
}
