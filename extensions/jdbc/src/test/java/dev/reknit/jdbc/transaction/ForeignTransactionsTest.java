package dev.reknit.jdbc.transaction;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.reknit.RefusedCallException;
import dev.reknit.jdbc.AtomicDataSource;
import dev.reknit.jdbc.Program;
import dev.reknit.jdbc.TestDatabase;
import dev.reknit.runtime.Environment;
import dev.reknit.runtime.time.SystemTime;
import dev.reknit.testkit.crash.SimulatedDisk;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.concurrent.atomic.AtomicBoolean;
import javax.sql.DataSource;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DataSourceTransactionManager;
import org.springframework.jdbc.datasource.DelegatingDataSource;
import org.springframework.jdbc.datasource.LazyConnectionDataSourceProxy;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionTemplate;

/** An atomic method that changes only an object, inside a transaction that Reknit cannot join. */
class ForeignTransactionsTest {
    private final DataSource raw = TestDatabase.emptyInMemory();

    @BeforeEach
    void createLedger() {
        Program.createLedger(raw);
    }

    private static Program start(DataSource pool) {
        return new Program(new SimulatedDisk().open(), pool);
    }

    private static void deposit(Program program) {
        program.till.atomically(() -> program.till.deposit(1));
    }

    private static TransactionTemplate spring(DataSource database) {
        return new TransactionTemplate(new DataSourceTransactionManager(database));
    }

    @Test
    void narayanaWithoutJakartaTransactions_isRejected() throws Exception {
        try (Program program = start(Narayana.enlisting(raw))) {
            Narayana.MANAGER.begin();
            try {
                assertThatThrownBy(() -> deposit(program)).isInstanceOf(RefusedCallException.class);
                program.enter(1);
                assertThatThrownBy(() -> deposit(program))
                        .isInstanceOf(RefusedCallException.class)
                        .hasMessageContaining("JakartaTransactions.of");
            } finally {
                Narayana.MANAGER.rollback();
            }
            assertThat(program.till.balance()).isZero();
            deposit(program);
            assertThat(program.till.balance()).isOne();
        }
    }

    @Test
    void unknownManager_isDetectedByItsPool() {
        AtomicBoolean inTransaction = new AtomicBoolean(true);
        DataSource enlisting = new DelegatingDataSource(raw) {
            @Override
            public Connection getConnection() throws SQLException {
                Connection real = super.getConnection();
                real.setAutoCommit(false);
                return WatchedStatement.proxy(Connection.class, (self, method, given) -> {
                    if (inTransaction.get() && method.getName().equals("setAutoCommit") && given[0].equals(true)) {
                        throw new SQLException("the connection is enlisted");
                    }
                    return method.invoke(real, given);
                });
            }
        };
        try (Program program = start(enlisting)) {
            program.enter(1);
            for (int attempt = 0; attempt < 2; attempt++) {
                assertThatThrownBy(() -> deposit(program)).hasMessageContaining("JakartaTransactions.of");
            }
            inTransaction.set(false);
            deposit(program);
            assertThat(program.till.balance()).isOne();
        }
    }

    @Test
    void springTransactionOnAnotherDataSource_isRejected() {
        try (Program program = start(TestDatabase.emptyInMemory())) {
            assertThatThrownBy(() -> spring(raw).executeWithoutResult(status -> deposit(program)))
                    .isInstanceOf(RefusedCallException.class)
                    .hasMessageContaining("uses no AtomicDataSource");
            assertThat(program.till.balance()).isZero();
        }
    }

    @Test
    void dataSourceThatWasWrappedOutsideOfATestsEnvironment_isJoined() {
        DataSource wrapped;
        try (Environment.Binding beforeAll = new Environment(SystemTime.INSTANCE, SystemTime.INSTANCE, null).bind()) {
            wrapped = AtomicDataSource.of(raw);
        }
        try (Program program = start(TestDatabase.emptyInMemory())) {
            JdbcTemplate ledger = new JdbcTemplate(wrapped);
            for (boolean commits : new boolean[] {false, true}) {
                spring(wrapped).executeWithoutResult(status -> {
                    program.till.atomically(() -> {
                        program.till.deposit(1);
                        ledger.update("insert into ledger values (1)");
                    });
                    if (!commits) {
                        status.setRollbackOnly();
                    }
                });
            }
            assertThat(program.till.balance()).isOne();
            assertThat(ledger.queryForList("select amount from ledger")).hasSize(1);
        }
    }

    @Test
    void springTransactionThatCannotUndoTheCall_isAccepted() {
        try (Program program = start(TestDatabase.emptyInMemory())) {
            TransactionTemplate readOnly = spring(raw);
            readOnly.setReadOnly(true);
            readOnly.executeWithoutResult(status -> deposit(program));

            TransactionTemplate outside = spring(raw);
            outside.setPropagationBehavior(TransactionDefinition.PROPAGATION_NOT_SUPPORTED);
            spring(raw).executeWithoutResult(status -> {
                outside.executeWithoutResult(suspended -> deposit(program));
                TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {
                    @Override
                    public void afterCommit() {
                        deposit(program);
                    }

                    @Override
                    public void afterCompletion(int outcome) {
                        deposit(program);
                    }
                });
            });
            assertThat(program.till.balance()).isEqualTo(4);
        }
    }

    @Test
    void lazyProxyAroundTheAtomicDataSource_isJoined() {
        try (Program program = start(raw)) {
            TransactionTemplate lazy = spring(new LazyConnectionDataSourceProxy(program.database));
            lazy.executeWithoutResult(status -> deposit(program));
            lazy.executeWithoutResult(status -> {
                deposit(program);
                status.setRollbackOnly();
            });
            assertThat(program.till.balance()).isOne();
        }
    }
}
