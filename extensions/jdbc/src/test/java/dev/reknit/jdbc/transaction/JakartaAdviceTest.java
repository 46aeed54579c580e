package dev.reknit.jdbc.transaction;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import dev.reknit.jdbc.AtomicDataSource;
import dev.reknit.jdbc.JakartaTransactions;
import dev.reknit.jdbc.Teller;
import dev.reknit.jdbc.WovenClasses;
import jakarta.transaction.Synchronization;
import jakarta.transaction.Transaction;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import javax.sql.DataSource;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DelegatingDataSource;

/** Provokes the errors about transactions of a Jakarta manager, and then follows each of their remedies. */
class JakartaAdviceTest extends AdviceFixture {
    @BeforeEach
    void enlist() {
        restart(Narayana.enlisting(wire));
    }

    @AfterEach
    void noTransactionIsLeft() throws Exception {
        assertThat(Narayana.MANAGER.suspend()).isNull();
    }

    private JakartaTransactions transactions() {
        return JakartaTransactions.of(Narayana.MANAGER, program.database);
    }

    @Test
    void unknownManager_isPassedIn_orTheMethodIsCalledOutside() throws Exception {
        Narayana.MANAGER.begin();
        assertAdvice(
                () -> program.pay(100),
                "Begin the transaction with JakartaTransactions.of(manager, dataSource), or call the method outside");
        Narayana.MANAGER.rollback();

        program.pay(1);
        JakartaTransactions transactions = transactions();
        transactions.begin();
        program.pay(2);
        transactions.commit();

        assertBoth(3);
    }

    @Test
    void rollbackOfAnEnlistedConnection_isLeftToJakartaTransactions() throws Exception {
        AtomicBoolean isEnlisted = new AtomicBoolean();
        restart(new DelegatingDataSource(raw) {
            @Override
            public Connection getConnection() throws SQLException {
                Connection real = super.getConnection();
                return WatchedStatement.proxy(Connection.class, (self, method, given) -> {
                    if (method.getName().equals("rollback") && isEnlisted.getAndSet(false)) {
                        throw new SQLException("the connection is enlisted");
                    }
                    return method.invoke(real, given);
                });
            }
        });
        program.pay(1);
        assertAdvice(
                () -> atomically(() -> inTransaction(connection -> {
                    program.pay(100);
                    isEnlisted.set(true);
                    connection.rollback();
                })),
                "If Jakarta's manager owns the transaction, begin it with JakartaTransactions");

        enlist();
        JakartaTransactions transactions = transactions();
        atomically(() -> {
            transactions.begin();
            program.pay(100);
            transactions.rollback();
        });
        program.pay(2);

        assertBoth(3);
    }

    @Test
    void transactionWithinAnotherKind_isBegunFirst() throws Exception {
        JakartaTransactions transactions = transactions();
        DataSource other = AtomicDataSource.of(newLedger());
        Runnable depositAndQuery = () -> program.till.atomically(() -> {
            program.till.deposit(1);
            new JdbcTemplate(other).queryForList("select amount from ledger");
        });
        assertAdvice(
                () -> spring(other).executeWithoutResult(status -> {
                    depositAndQuery.run();
                    unchecked(transactions::begin);
                }),
                "which is not the manager's. Begin this one first");

        transactions.begin();
        spring(other).executeWithoutResult(status -> depositAndQuery.run());
        program.enter(1);
        transactions.commit();

        assertBoth(1);
    }

    @Test
    void firstCallDuringTheCommit_isMadeBeforeIt() throws Exception {
        JakartaTransactions transactions = transactions();
        List<Throwable> thrown = new ArrayList<>();
        transactions.begin();
        transactions.getTransaction().registerSynchronization(new Synchronization() {
            @Override
            public void beforeCompletion() {
                thrown.add(catchThrowable(() -> program.pay(100)));
            }

            @Override
            public void afterCompletion(int status) {}
        });
        transactions.commit();
        assertThat(thrown.get(0)).hasMessageContaining("Call it before the commit, on the thread that has begun");

        transactions.begin();
        program.pay(1);
        transactions.commit();

        assertBoth(1);
    }

    @Test
    void callAndCommitOnAnotherThread_areMadeOnTheFirstThread() throws Exception {
        JakartaTransactions transactions = transactions();
        transactions.begin();
        program.pay(1);
        Transaction transaction = transactions.suspend();
        onAnotherThread(() -> {
            transactions.resume(transaction);
            assertAdvice(() -> program.pay(100), "on the thread that has begun the transaction");
            assertAdvice(transactions::commit, "End it on the thread that has called");
            transactions.suspend();
        });

        transactions.resume(transaction);
        program.pay(2);
        transactions.commit();

        assertBoth(3);
    }

    @Test
    void commitWithinAMethod_followsItInstead() throws Exception {
        Teller teller = WovenClasses.make(Teller.class, "DurableTeller");
        JakartaTransactions transactions = transactions();
        transactions.begin();
        program.pay(1);
        teller.journaled(
                () -> assertAdvice(transactions::commit, "when all atomic and checkpointed methods have returned"));

        transactions.commit();

        assertBoth(1);
    }

    @Test
    void callWhileSuspended_isMadeBeforeOrAfter() throws Exception {
        JakartaTransactions transactions = transactions();
        transactions.begin();
        program.pay(1);
        Transaction suspended = transactions.suspend();
        assertAdvice(() -> program.pay(100), "objects cannot take part in a second one. Call it before or after");

        transactions.resume(suspended);
        program.pay(2);
        transactions.commit();

        assertBoth(3);
    }

    @Test
    void transactionWithoutAConnection_isRolledBackAndBegunAgain() throws Exception {
        JakartaTransactions transactions = transactions();
        transactions.begin();
        wire.setDown(true);
        assertAdvice(() -> program.pay(100), "its transaction got no connection", "Roll it back, and begin again");
        wire.setDown(false);

        transactions.rollback();
        transactions.begin();
        program.pay(1);
        transactions.commit();

        assertBoth(1);
    }

    @Test
    void connectionFromBeforeTheTransaction_isTakenWithinIt() throws Exception {
        JakartaTransactions transactions = transactions();
        try (Connection connection = program.database.getConnection();
                PreparedStatement early = connection.prepareStatement("insert into ledger values (100)")) {
            transactions.begin();
            atomically(() -> program.till.deposit(1));
            assertAdvice(early::executeUpdate, "Take it within");

            program.enter(1);
            transactions.commit();
        }

        assertBoth(1);
    }
}
