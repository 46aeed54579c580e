package dev.reknit.jdbc.folder;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.reknit.LockedException;
import dev.reknit.jdbc.Instance;
import dev.reknit.jdbc.sql.Sql;
import dev.reknit.jdbc.sql.Table;
import dev.reknit.runtime.lock.Lease;
import dev.reknit.runtime.store.StoreFailedException;
import dev.reknit.runtime.store.Stores;
import dev.reknit.samples.postgres.FaultProxy;
import dev.reknit.samples.postgres.PgBouncer;
import dev.reknit.samples.postgres.PostgresServer;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Stores and locks through outages and asynchronous failovers of PostgreSQL. */
@EnabledIf("dev.reknit.samples.postgres.PostgresServer#isExpected")
@Tag("integration")
class PostgresOutageTest extends NetworkFaults {
    private static PostgresServer server;

    @BeforeAll
    static void startServer() throws Exception {
        server = new PostgresServer();
    }

    @AfterAll
    static void stopServer() {
        server.close();
    }

    @Override
    protected int port() {
        return server.port();
    }

    @Override
    protected String newUrl() {
        return server.newSchemaUrl();
    }

    @Test
    void failoverThatLosesCommits_stopsTheStoreAndTheHolder() throws Exception {
        try (FaultProxy address = new FaultProxy(port())) {
            failOver(address, address.url(newUrl()));
        }
    }

    @EnabledIfSystemProperty(named = "reknit.slow", matches = "true")
    @Test
    void failoverBehindPgBouncer_isDetectedToo() throws Exception {
        try (FaultProxy address = new FaultProxy(port());
                PgBouncer bouncer = new PgBouncer(address.port())) {
            failOver(address, bouncer.url());
        }
    }

    private void failOver(FaultProxy address, String url) throws Exception {
        try (Instance instance = new Instance(url, true).set("locks.lease", "60s")) {
            instance.append(1);
            try (PostgresServer standby = server.startStandby()) {
                standby.stopReplication();
                instance.append(2);
                standby.promote();
                AtomicLong lost = new AtomicLong();
                assertThatThrownBy(() -> Instance.LOCK.run(() -> {
                            lost.set(Lease.token());
                            address.redirect(standby.port());
                            address.reset();
                        }))
                        .isInstanceOf(LockedException.class)
                        .hasMessageContaining("failover");
                assertThatThrownBy(() -> instance.append(3))
                        .isInstanceOf(StoreFailedException.class)
                        .hasMessageContaining("lost acknowledged writes");
                assertThat(instance.lock()).isGreaterThan(lost.get());
                assertThat(instance.recovered()).containsExactly(1);
                Stores.of(instance.environment).close();
            }
        }
    }

    @EnabledIfSystemProperty(named = "reknit.slow", matches = "true")
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void addressThatLeadsToALaggingStandbyForAWhile_onlyDelays(boolean pooled) throws Exception {
        try (FaultProxy address = new FaultProxy(port());
                PostgresServer standby = server.startStandby();
                Instance instance = new Instance(address.url(newUrl()), pooled).set("store.default.timeout", "3s")) {
            standby.stopReplication();
            instance.append(1);
            address.redirect(standby.port());
            address.reset();
            assertThatThrownBy(() -> instance.append(2)).hasMessageContaining("is queued");
            assertThat(instance.lock()).isZero();
            address.redirect(port());
            Instance.await(() -> instance.store().outage() == null && instance.lock() > 0 && instance.leads());
            assertThat(instance.recovered()).containsExactly(1, 2);
        }
    }

    @ParameterizedTest
    @CsvSource({"off, on", "remote_apply, remote_apply"})
    void synchronousCommit_isRaisedButNeverLowered(String configured, String used) throws SQLException {
        String url = newUrl() + "&options=-c%20synchronous_commit=" + configured;
        try (Instance instance = new Instance(url, false);
                Connection connection = DriverManager.getConnection(url)) {
            Sql.execute(connection, "create table seen (setting text)");
            Sql.execute(
                    connection,
                    "create function note() returns trigger language plpgsql as $$ begin"
                            + " insert into seen values (current_setting('synchronous_commit')); return null; end $$");
            for (Table each : List.of(Table.LEASE, Table.FILE, Table.PIECE)) {
                each.create(connection, true);
                Sql.execute(
                        connection,
                        "create trigger noted after insert or update on " + each
                                + " for each row execute function note()");
            }
            instance.append(1);
            assertThat(instance.lock()).isLessThan(instance.lock());
            assertThat(Sql.list(connection, "select setting from seen", row -> row.getString(1)))
                    .containsOnly(used);
        }
    }
}
