package dev.reknit.jdbc.transaction;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.reknit.jdbc.Program;
import dev.reknit.jdbc.TestDatabase;
import dev.reknit.jdbc.Wire;
import dev.reknit.runtime.Environment;
import dev.reknit.testkit.crash.SimulatedDisk;
import java.sql.Connection;
import java.util.concurrent.CompletableFuture;
import javax.sql.DataSource;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Timeout;
import org.springframework.jdbc.datasource.DataSourceTransactionManager;
import org.springframework.transaction.support.TransactionTemplate;

/** A program with a ledger, for tests that provoke an error about a transaction and then follow its remedies. */
@Timeout(60)
abstract class AdviceFixture {
    final SimulatedDisk disk = new SimulatedDisk();
    final DataSource raw = newLedger();
    final Wire wire = new Wire(raw);
    Program program = new Program(disk.open(), wire);

    interface Work {
        void run() throws Exception;
    }

    interface ConnectionWork {
        void run(Connection connection) throws Exception;
    }

    @AfterEach
    void close() {
        program.close();
    }

    static DataSource newLedger() {
        DataSource database = TestDatabase.emptyInMemory();
        Program.createLedger(database);
        return database;
    }

    static TransactionTemplate spring(DataSource source) {
        return new TransactionTemplate(new DataSourceTransactionManager(source));
    }

    static TransactionTemplate spring(DataSource source, int propagation) {
        TransactionTemplate template = spring(source);
        template.setPropagationBehavior(propagation);
        return template;
    }

    void crash() {
        disk.crash(0);
        program.vanish();
    }

    void restart(DataSource pool) {
        crash();
        program = new Program(disk.open(), pool);
    }

    void sql(String statement) {
        Program.run(program.database, statement);
    }

    void atomically(Work work) {
        program.till.atomically(() -> unchecked(work));
    }

    void inTransaction(ConnectionWork work) {
        unchecked(() -> {
            try (Connection connection = program.database.getConnection()) {
                connection.setAutoCommit(false);
                work.run(connection);
            }
        });
    }

    void onAnotherThread(Work work) {
        Runnable bound = () -> {
            try (Environment.Binding here = program.environment.bind()) {
                unchecked(work);
            }
        };
        CompletableFuture.runAsync(bound, each -> new Thread(each).start()).join();
    }

    static void unchecked(Work work) {
        try {
            work.run();
        } catch (RuntimeException e) {
            throw e;
        } catch (Exception e) {
            throw new IllegalStateException(e);
        }
    }

    static void assertAdvice(ThrowingCallable mistake, String... advice) {
        var failure = assertThatThrownBy(mistake);
        for (String each : advice) {
            failure.hasStackTraceContaining(each);
        }
    }

    void assertBoth(long amount) {
        assertKept(amount, amount);
    }

    void assertKept(long rows, long object) {
        assertThat(Program.sum(raw)).as("rows").isEqualTo(rows);
        restart(raw);
        assertThat(program.till.balance()).as("object after a crash").isEqualTo(object);
    }
}
