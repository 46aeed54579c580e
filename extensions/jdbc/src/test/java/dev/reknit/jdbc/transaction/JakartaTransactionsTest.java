package dev.reknit.jdbc.transaction;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import com.arjuna.ats.arjuna.AtomicAction;
import dev.reknit.RefusedCallException;
import dev.reknit.jdbc.JakartaTransactions;
import dev.reknit.jdbc.Program;
import dev.reknit.jdbc.TestDatabase;
import dev.reknit.runtime.atomic.AtomicUnit;
import dev.reknit.testkit.crash.SimulatedDisk;
import jakarta.transaction.RollbackException;
import jakarta.transaction.Status;
import jakarta.transaction.Synchronization;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import javax.sql.DataSource;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.jta.JtaTransactionManager;
import org.springframework.transaction.support.TransactionTemplate;

/**
 * Rows and durable objects in transactions of Narayana.
 *
 * <p>The program adds amounts to a table, the ledger, and to a durable object, the till. {@code program.pay} adds to
 * both in an atomic method, and {@code program.enter} only to the ledger, which rejects amounts of 1000 or more.
 */
@Timeout(120)
public class JakartaTransactionsTest {
    private final SimulatedDisk disk = new SimulatedDisk();
    private final DataSource raw = newDatabase();
    private Program program;
    private JakartaTransactions transactions;

    /** Creates an empty database. */
    protected DataSource newDatabase() {
        return TestDatabase.emptyInMemory();
    }

    @BeforeEach
    void begin() {
        Program.createLedger(raw);
        begin(Narayana.enlisting(raw));
    }

    private void begin(DataSource pool) {
        program = new Program(disk.open(), pool);
        transactions = JakartaTransactions.of(Narayana.MANAGER, program.database);
    }

    @AfterEach
    void end() throws Exception {
        assertThat(Narayana.MANAGER.suspend()).as("transaction that is left").isNull();
        assertThat(AtomicUnit.current()).isNull();
        program.close();
    }

    /** Asserts the totals of the ledger and the till, and that of the till again after a crash. */
    private void assertKept(long rows, long object) {
        assertThat(List.of(Program.sum(raw), program.till.balance())).containsExactly(rows, object);
        disk.crash(0);
        program.vanish();
        begin();
        assertThat(program.till.balance()).as("after a crash").isEqualTo(object);
    }

    private void payAndFail() {
        assertThatThrownBy(() -> program.till.atomicallyOrThrow(() -> program.pay(10)))
                .hasMessage("checked");
    }

    private TransactionTemplate spring() {
        return new TransactionTemplate(new JtaTransactionManager(transactions, transactions));
    }

    private void atCompletion(Runnable before, Runnable after) throws Exception {
        transactions.getTransaction().registerSynchronization(new Synchronization() {
            @Override
            public void beforeCompletion() {
                before.run();
            }

            @Override
            public void afterCompletion(int status) {
                after.run();
            }
        });
    }

    @Test
    void surroundingTransaction_decidesTheOutcome() throws Exception {
        transactions.begin();
        program.pay(1);
        payAndFail();
        assertThat(Program.sum(raw)).isZero();
        transactions.commit();
        transactions.begin();
        program.pay(2);
        transactions.rollback();
        transactions.begin();
        program.pay(4);
        transactions.setRollbackOnly();
        assertThatThrownBy(transactions::commit).isInstanceOf(RollbackException.class);
        assertKept(11, 11);
    }

    @Test
    void savepointsInSqlText_doNotSeparateRowsFromObjects() throws Exception {
        JdbcTemplate sql = new JdbcTemplate(program.database);
        transactions.begin();
        program.pay(1);
        sql.execute("savepoint later");
        program.enter(100);
        sql.execute("rollback to savepoint later");
        transactions.commit();

        transactions.begin();
        sql.execute("savepoint early");
        program.pay(2);
        sql.execute("rollback to savepoint early");
        transactions.commit();
        assertKept(1, 1);
    }

    @Test
    void methodWithoutATransaction_getsOne() {
        program.pay(1);
        payAndFail();
        assertKept(1, 1);
    }

    @Test
    void innerTransaction_commitsWithTheMethod() {
        program.till.atomically(() -> {
            program.pay(1);
            spring().executeWithoutResult(status -> program.pay(2));
            spring().executeWithoutResult(status -> program.pay(4));
            assertThat(Program.sum(raw)).isZero();
        });
        program.till.atomically(() -> spring().executeWithoutResult(status -> {
            program.pay(8);
            status.setRollbackOnly();
        }));
        assertThatThrownBy(() -> program.till.atomically(() -> {
                    program.pay(16);
                    assertThat(catchThrowable(transactions::begin)).isNull();
                }))
                .hasMessageContaining("left it open. Commit it, or begin it before the method is called");
        spring().executeWithoutResult(status -> program.pay(32));
        assertKept(39, 39);
    }

    /** As an object-relational mapper writes them. */
    @Test
    void rowsWrittenAtTheCommit_alsoDecideTheOutcome() throws Exception {
        transactions.begin();
        program.till.atomically(() -> program.till.deposit(3));
        atCompletion(() -> program.enter(3), () -> {});
        transactions.commit();
        transactions.begin();
        program.till.atomically(() -> program.till.deposit(1000));
        atCompletion(() -> program.enter(1000), () -> {});
        assertThatThrownBy(transactions::commit)
                .isInstanceOf(RollbackException.class)
                .hasStackTraceContaining("constraint");
        assertKept(3, 3);
    }

    @Test
    void objectChangedAtTheCommit_isRejected() throws Exception {
        List<Throwable> thrown = new ArrayList<>();
        Runnable late = () -> thrown.add(catchThrowable(() -> program.till.deposit(1)));
        transactions.begin();
        program.pay(3);
        atCompletion(late, late);
        transactions.commit();
        assertThat(thrown)
                .hasSize(2)
                .allSatisfy(each -> assertThat(each).hasMessageContaining("not in a Synchronization"));
        program.pay(1);
        assertKept(4, 4);
    }

    /** The manager's own thread rolls it back. */
    @Test
    void transactionThatTimesOut_rollsTheObjectsBack() throws Exception {
        CountDownLatch ended = new CountDownLatch(1);
        transactions.begin();
        program.pay(3);
        atCompletion(() -> {}, ended::countDown);
        // What its reaper does, without the wait.
        new Thread(((AtomicAction) AtomicAction.Current())::cancel).start();
        ended.await();
        assertThatThrownBy(transactions::commit)
                .isInstanceOf(RollbackException.class)
                .hasMessageContaining("has timed out");
        assertThat(transactions.getStatus()).isEqualTo(Status.STATUS_NO_TRANSACTION);
        program.pay(1);
        assertKept(1, 1);
    }

    @Test
    void secondTransaction_mayChangeRowsOnly() {
        TransactionTemplate apart = spring();
        apart.setPropagationBehavior(TransactionDefinition.PROPAGATION_REQUIRES_NEW);
        spring().executeWithoutResult(outer -> {
            program.pay(1);
            apart.executeWithoutResult(inner -> {
                program.enter(20);
                assertThatThrownBy(() -> program.pay(2)).hasMessageContaining("is suspended");
            });
            assertThat(Program.sum(raw)).isEqualTo(20);
            program.pay(4);
        });
        assertKept(25, 5);
    }

    @Test
    void managerThatIsUsedDirectly_leavesNoPartialTransaction() throws Exception {
        Narayana.MANAGER.begin();
        assertThatThrownBy(() -> program.pay(1))
                .isInstanceOf(RefusedCallException.class)
                .hasMessageContaining("without JakartaTransactions");
        Narayana.MANAGER.commit();
        transactions.begin();
        program.pay(2);
        assertThatThrownBy(Narayana.MANAGER::commit).hasStackTraceContaining("was to commit without its objects");
        assertKept(0, 0);
        transactions.begin();
        program.pay(4);
        transactions.commit();
        assertKept(4, 4);
    }

    @Test
    void poolThatDoesNotEnlist_isRejected() {
        program.close();
        begin(raw);
        assertThatThrownBy(() -> program.pay(1)).hasMessageContaining("Use a pool that enlists");
        assertKept(0, 0);
        program.pay(2); // The restarted program has a pool that enlists.
        assertKept(2, 2);
    }

    @Test
    void unknownManager_leavesNoPartialTransaction() throws Exception {
        program.close();
        program = new Program(disk.open(), Narayana.enlisting(raw));
        Narayana.MANAGER.begin();
        assertThatThrownBy(() -> program.pay(1)).hasMessageContaining("JakartaTransactions");
        Narayana.MANAGER.rollback();
        assertKept(0, 0);
    }

    @Test
    void lockWithinATransaction_isHeldToItsEnd() throws Exception {
        transactions.begin();
        program.locked(() -> program.enter(1));
        assertThat(program.isLocked()).isTrue();
        transactions.commit();
        assertThat(program.isLocked()).isFalse();
    }
}
