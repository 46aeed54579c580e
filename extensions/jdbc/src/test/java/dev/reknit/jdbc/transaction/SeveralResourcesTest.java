package dev.reknit.jdbc.transaction;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.zaxxer.hikari.HikariDataSource;
import dev.reknit.jdbc.AtomicDataSource;
import dev.reknit.jdbc.JakartaTransactions;
import dev.reknit.jdbc.Program;
import dev.reknit.runtime.store.StoreException;
import dev.reknit.testkit.crash.SimulatedDisk;
import io.agroal.api.AgroalDataSource;
import jakarta.transaction.RollbackException;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import javax.sql.DataSource;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.jdbc.datasource.DriverManagerDataSource;

/** A durable object and two databases with XA, in transactions of Narayana. Each pool has one connection. */
@Timeout(120)
@Tag("integration")
class SeveralResourcesTest {
    private final SimulatedDisk disk = new SimulatedDisk();
    private final List<AutoCloseable> pools = new ArrayList<>();
    private String firstUrl;
    private String secondUrl;
    private Program program;
    private DataSource second;
    private JakartaTransactions transactions;

    /** Returns the URL of an empty database. */
    String newUrl() {
        return "jdbc:h2:mem:" + UUID.randomUUID() + ";DB_CLOSE_DELAY=-1";
    }

    /** Returns whether a failed statement aborts its transaction. */
    boolean abortsOnFailure() {
        return false;
    }

    @BeforeEach
    void begin() {
        firstUrl = newUrl();
        secondUrl = newUrl();
        Program.createLedger(new DriverManagerDataSource(firstUrl));
        Program.createLedger(new DriverManagerDataSource(secondUrl));
        start(xa(firstUrl));
    }

    private void start(DataSource first) {
        program = new Program(disk.open(), first);
        transactions = JakartaTransactions.of(Narayana.MANAGER, program.database);
        second = AtomicDataSource.of(xa(secondUrl));
    }

    private DataSource xa(String url) {
        AgroalDataSource pool = Narayana.xa(url, 1);
        pools.add(pool);
        return pool;
    }

    private DataSource withoutEnlistment(String url, boolean autoCommit) {
        HikariDataSource pool = new HikariDataSource();
        pool.setJdbcUrl(url);
        pool.setMaximumPoolSize(1);
        pool.setAutoCommit(autoCommit);
        pools.add(pool);
        return pool;
    }

    @AfterEach
    void end() throws Exception {
        assertThat(Narayana.MANAGER.suspend()).as("transaction that is left").isNull();
        program.close();
        for (AutoCloseable each : pools) {
            each.close();
        }
    }

    private void payBoth(long amount) {
        program.till.atomically(() -> {
            Program.run(second, "insert into ledger values (" + amount + ")");
            program.enter(amount);
            program.till.deposit(amount);
        });
    }

    /** Asserts the totals of both ledgers and of the durable object, and that of the object again after a crash. */
    private void assertKept(long first, long second, long object) {
        assertThat(List.of(sum(firstUrl), sum(secondUrl), program.till.balance()))
                .containsExactly(first, second, object);
        disk.crash(0);
        program.vanish();
        start(xa(firstUrl));
        assertThat(program.till.balance()).as("after a crash").isEqualTo(object);
    }

    private static long sum(String url) {
        return Program.sum(new DriverManagerDataSource(url));
    }

    @Test
    void surroundingTransaction_decidesForBothDatabases() throws Exception {
        transactions.begin();
        Program.run(second, "insert into ledger values (100)");
        payBoth(1);
        transactions.commit();
        transactions.begin();
        payBoth(2);
        transactions.rollback();
        assertKept(1, 101, 1);
    }

    @Test
    void methodWithoutATransaction_getsOneForBothDatabases() {
        payBoth(1);
        payBoth(2);
        assertThatThrownBy(() -> program.till.atomicallyOrThrow(() -> payBoth(4)))
                .hasMessage("checked");
        program.till.atomically(() -> program.till.deposit(8));
        assertKept(3, 3, 11);
    }

    @Test
    void nestedCallThatFailsAfterAnUpdateInTheSecondDatabase_failsTheOuterCall() {
        assertThatThrownBy(() ->
                        program.till.atomically(() -> assertThatThrownBy(() -> program.till.atomicallyOrThrow(() -> {
                                    program.till.deposit(1);
                                    Program.run(second, "insert into ledger values (1)");
                                }))
                                .hasMessage("checked")))
                .hasMessageContaining("Let the exception propagate");
        assertThatThrownBy(() -> program.till.atomically(() -> program.till.atomically(() -> {
                    program.till.deposit(1);
                    Program.run(second, "insert into ledger values (1)");
                    throw new ArithmeticException();
                })))
                .isInstanceOf(ArithmeticException.class)
                .hasNoSuppressedExceptions();
        assertKept(0, 0, 0);
    }

    @Test
    void caughtFailureInTheSecondDatabase_leavesNoPartialTransaction() throws Exception {
        transactions.begin();
        payBoth(1);
        assertThatThrownBy(() -> Program.run(second, "insert into ledger values (1000)"))
                .hasCauseInstanceOf(SQLException.class);
        if (abortsOnFailure()) {
            assertThatThrownBy(transactions::commit).isInstanceOf(RollbackException.class);
            assertKept(0, 0, 0);
        } else {
            transactions.commit();
            assertKept(1, 1, 1);
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void secondPoolThatDoesNotEnlist_mayOnlyRead(boolean autoCommit) {
        second = AtomicDataSource.of(withoutEnlistment(secondUrl, autoCommit));
        program.till.atomically(() -> program.pay(1 + Program.sum(new DriverManagerDataSource(secondUrl))));
        program.till.atomically(() -> {
            program.pay(2);
            assertThat(Program.sum(second)).isZero();
        });
        assertThatThrownBy(() -> program.till.atomically(() -> {
                    program.pay(4);
                    Program.run(second, "insert into ledger values (4)");
                }))
                .hasMessageContaining("cannot commit atomically");
        assertKept(3, 0, 3);
    }

    @Test
    void firstPoolWithAutoCommitOffThatDoesNotEnlist_isRejected() {
        program.close();
        start(withoutEnlistment(firstUrl, false));
        assertThatThrownBy(() -> program.pay(1)).hasMessageContaining("Use a pool that enlists");
        assertKept(0, 0, 0);
    }

    @Test
    void lookupBeforeTheManagersRecovery_namesThePreparedTransaction() throws Exception {
        program.pay(1);
        UUID unit = UUID.randomUUID();
        DataSource plain = new DriverManagerDataSource(firstUrl);
        try (Connection branch = plain.getConnection()) {
            DecisionTable table = DecisionTable.find(branch);
            Decisions decisions = Decisions.search(plain, table.name(), 4_500);
            branch.setAutoCommit(false);
            table.insert(branch, unit, 1, "sell", null);
            boolean isH2 = firstUrl.startsWith("jdbc:h2:");
            Program.run(branch, isH2 ? "prepare commit \"sale-7\"" : "prepare transaction 'sale-7'");

            assertThatThrownBy(() -> decisions.isCommitted(unit))
                    .isInstanceOf(StoreException.class)
                    .hasMessageContainingAll("the prepared transaction sale-7", "Run the recovery")
                    .hasMessageNotContaining("network");

            Program.run(plain, isH2 ? "commit transaction \"sale-7\"" : "commit prepared 'sale-7'");
            assertThat(decisions.isCommitted(unit)).isTrue();
        }
    }
}
