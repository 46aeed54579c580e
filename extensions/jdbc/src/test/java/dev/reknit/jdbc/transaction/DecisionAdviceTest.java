package dev.reknit.jdbc.transaction;

import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.jdbc.AtomicDataSource;
import dev.reknit.jdbc.Program;
import dev.reknit.runtime.event.Event;
import dev.reknit.runtime.event.StoreCode;
import dev.reknit.runtime.store.FolderStore;
import dev.reknit.runtime.store.FolderStoreSettings;
import dev.reknit.runtime.store.LogSettings;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Savepoint;
import java.util.concurrent.atomic.AtomicReference;
import javax.sql.DataSource;
import org.h2.jdbcx.JdbcDataSource;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.jdbc.datasource.AbstractDataSource;

/** Provokes the errors about the outcome of a commit and the table that records it, and follows their remedies. */
class DecisionAdviceTest extends AdviceFixture {
    private final AtomicReference<DataSource> tenant = new AtomicReference<>();

    /** Does not disclose its targets, unlike Spring's router. */
    private final DataSource router = new AbstractDataSource() {
        @Override
        public Connection getConnection() throws SQLException {
            if (tenant.get() == null) {
                throw new SQLException("no tenant is selected");
            }
            return tenant.get().getConnection();
        }

        @Override
        public Connection getConnection(String user, String password) throws SQLException {
            return getConnection();
        }
    };

    @ParameterizedTest
    @ValueSource(
            strings = {"runscript from 'classpath:/dev/reknit/jdbc/schema-h2.sql'", "grant alter any schema to clerk"})
    void tableThatTheUserCannotCreate_isCreatedWithTheDdlOfTheJar_orAfterAGrant(String remedy) {
        Program.run(raw, "create user clerk password ''");
        Program.run(raw, "grant select, insert, update, delete on schema public to clerk");
        JdbcDataSource restricted = new JdbcDataSource();
        restricted.setUrl(((JdbcDataSource) raw).getUrl().replace(";DB_CLOSE_DELAY=-1", ""));
        restricted.setUser("clerk");
        restart(restricted);
        assertAdvice(
                () -> program.pay(100),
                "the table reknit_decision cannot be set up",
                "create them with the DDL in the reknit-jdbc jar, or grant create on the schema");
        assertThat(program.events.all())
                .extracting(Event::eventCode)
                .contains(StoreCode.DATABASE_DECISION_TABLE_MISSING);
        assertAdvice(
                () -> inTransaction(connection -> {
                    program.pay(100);
                    connection.commit();
                }),
                "Create it with the DDL in the reknit-jdbc jar; if Jakarta's manager owns the pool");
        assertAdvice(this::payAndUndoMore, "is missing. Create it with the DDL in the reknit-jdbc jar");

        Program.run(raw, remedy);
        program.pay(1);
        payAndUndoMore();

        assertBoth(2);
    }

    private void payAndUndoMore() {
        inTransaction(connection -> {
            program.pay(1);
            Savepoint savepoint = connection.setSavepoint();
            program.pay(100);
            connection.rollback(savepoint);
            connection.commit();
        });
    }

    @Test
    void tableOfATenantWithoutASecondConnection_isSetUpByTheRetry() {
        DataSource otherTenant = newLedger();
        restart(router);
        Runnable payment = () -> {
            tenant.set(raw);
            inTransaction(connection -> {
                Program.run(connection, "insert into ledger values (1)");
                tenant.set(otherTenant);
                atomically(() -> program.till.deposit(1));
                connection.commit();
            });
        };
        assertAdvice(payment::run, "has no second connection to this database for it. Retry the transaction");

        payment.run();

        assertBoth(1);
    }

    @Test
    void outcomeBehindARouter_isFoundOnceTheTenantsPoolIsWrapped() {
        tenant.set(wire);
        restart(router);
        program.pay(1);
        wire.beforeCommit(() -> disk.crash(0));
        program.pay(2);
        tenant.set(null);
        assertAdvice(() -> restart(router), "also pass each tenant's pool to AtomicDataSource.of");

        crash();
        program = new Program(
                () -> {
                    AtomicDataSource.of(wire);
                    LogSettings small = LogSettings.DEFAULTS.withSegmentBytes(32 << 10);
                    return FolderStore.open(disk.open(), FolderStoreSettings.DEFAULTS.withLog(small));
                },
                router,
                null);

        assertThat(program.till.balance()).isEqualTo(3);
        assertBoth(3);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void unansweredCommitOfRows_isRepeatedOnlyIfTheyAreMissing(boolean committed) {
        program.pay(1);
        Runnable call = () -> atomically(() -> program.enter(20));
        wire.beforeCommit(() -> wire.cutAt(wire.messages(), committed));
        assertAdvice(call::run, "check whether they exist before you repeat it");

        if (Program.sum(program.database) == 1) {
            call.run();
        }

        assertKept(21, 1);
    }
}
