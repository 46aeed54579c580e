package dev.reknit.jdbc.transaction;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.reknit.Durability;
import dev.reknit.jdbc.JakartaTransactions;
import dev.reknit.jdbc.Program;
import dev.reknit.jdbc.TestDatabase;
import dev.reknit.jdbc.Wire;
import dev.reknit.runtime.event.AtomicEvent;
import dev.reknit.runtime.store.Folder;
import dev.reknit.runtime.store.Store;
import dev.reknit.runtime.store.Stores;
import dev.reknit.testkit.crash.SimulatedDisk;
import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicReference;
import javax.sql.DataSource;
import org.h2.jdbcx.JdbcConnectionPool;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Crashes applications before and after each file operation and database message, and again during recovery. Rows and
 * objects must then agree, and contain everything that was acknowledged.
 *
 * <p>The tests of a {@code Defect} break the protocol deliberately, to show that these checks would detect that.
 */
@Timeout(value = 30, unit = TimeUnit.MINUTES)
@Tag("integration")
public class AtomicCrashTest {
    private static final boolean SLOW = Boolean.getBoolean("reknit.slow");
    private static final int UNUSED_TYPE = 99;

    /** Whether the applications use Jakarta Transactions. */
    private boolean managed;

    /** Whether messages still arrive after the disk has crashed, as in-flight messages do. */
    private boolean outlivesDisk;

    private int crashes;

    /** Creates an empty database. */
    protected DataSource newDatabase() {
        return TestDatabase.emptyInMemory();
    }

    /** The sampling interval of crash points. */
    protected int step() {
        return SLOW ? 1 : 7;
    }

    /** How the application ends. */
    private enum End {
        AT_A_FILE,
        BEFORE_A_MESSAGE,
        BEHIND_A_MESSAGE,
        /** It continues without its connection. */
        CONNECTION_BEFORE_A_MESSAGE,
        CONNECTION_BEHIND_A_MESSAGE
    }

    /** One machine: a disk and a database, which outlive the application. */
    private final class Machine implements AutoCloseable {
        final SimulatedDisk disk = new SimulatedDisk();
        final DataSource database = newDatabase();
        final Defect defect;
        Wire wire = new Wire(database);
        long acknowledged;

        /** The number of operations of the latest recovery; 0 if nothing was in doubt. */
        int recoveryOperations;

        int recoveryMessages;

        Machine(Defect defect) {
            this.defect = defect;
            Program.createLedger(database);
        }

        void begin(End end, int at) {
            wire = new Wire(database);
            switch (end) {
                case AT_A_FILE -> disk.crashAt(at);
                case BEFORE_A_MESSAGE, BEHIND_A_MESSAGE -> {
                    wire.endAt(at, end == End.BEHIND_A_MESSAGE, () -> disk.crashAt(disk.operations() + 1));
                }
                default -> wire.cutAt(at, end == End.CONNECTION_BEHIND_A_MESSAGE);
            }
        }

        /** Returns the failure that ended it, or null if it completed. */
        Throwable run() {
            AtomicReference<Program> running = new AtomicReference<>();
            try {
                DataSource pool = managed ? Narayana.enlisting(wire) : wire;
                Program program =
                        new Program(endingWith(Folder.class, disk.open()), defect.on(pool), defect.in(database));
                running.set(program);
                boolean doubted = !program.events.of(AtomicEvent.Settled.class).isEmpty();
                recoveryOperations = doubted ? disk.operations() : 0;
                recoveryMessages = doubted ? wire.messages() : 0;
                long found = program.till.balance();
                assertThat(found).as("the object has what the rows have").isEqualTo(Program.sum(database));
                assertThat(found).as("nothing acknowledged is lost").isGreaterThanOrEqualTo(acknowledged);
                acknowledged = found;
                if (managed) {
                    work(program, JakartaTransactions.of(Narayana.MANAGER, program.database));
                } else {
                    work(program);
                }
                program.close();
                return null;
            } catch (AssertionError wrong) {
                if (wrong.getCause() instanceof InvocationTargetException) {
                    return wrong.getCause().getCause(); // It crashed while it constructed its objects.
                }
                throw wrong;
            } catch (Exception end) {
                return end;
            } finally {
                if (running.get() != null) {
                    running.get().vanish();
                }
                disk.crash(crashes);
                if (running.get() != null) {
                    Stores.of(running.get().environment).close(); // Stops its threads.
                }
            }
        }

        @Override
        public void close() {
            if (database instanceof JdbcConnectionPool pool) {
                pool.dispose();
            } else {
                Program.run(database, "shutdown");
            }
        }

        private void work(Program program, JakartaTransactions transactions) throws Exception {
            program.pay(1);
            acknowledged++;
            transactions.begin();
            try {
                program.till.atomically(() -> program.till.deposit(2));
                program.enter(2);
                transactions.commit();
                acknowledged += 2;
                transactions.begin();
                program.pay(7);
            } finally {
                if (transactions.getTransaction() != null) {
                    transactions.rollback();
                }
            }
        }

        private void work(Program program) throws SQLException {
            program.pay(1);
            acknowledged++;
            try (Connection connection = program.database.getConnection()) {
                connection.setAutoCommit(false);
                program.till.atomically(() -> program.till.deposit(2));
                Program.run(connection, "insert into ledger values (2)");
                connection.commit();
                acknowledged += 2;
                program.till.atomically(() -> program.till.deposit(7));
                connection.rollback();
            }
        }

        /** A crash of the disk also ends the application and its connections. */
        private <T> T endingWith(Class<T> type, T target) {
            Wire own = wire;
            return type.cast(Proxy.newProxyInstance(
                    type.getClassLoader(), new Class<?>[] {type}, (self, method, given) -> {
                        try {
                            Object result = method.invoke(target, given);
                            Class<?> returned = method.getReturnType();
                            return result != null && returned.getSimpleName().equals("DataFile")
                                    ? endingWith((Class<Object>) returned, result)
                                    : result;
                        } catch (InvocationTargetException thrown) {
                            if (thrown.getCause() instanceof IOException && disk.isStruck() && !outlivesDisk) {
                                own.setDown(true);
                            }
                            throw thrown.getCause();
                        }
                    }));
        }
    }

    /** Crashes at every {@code step}th operation or message, and then also during the recovery from that crash. */
    private void tryAll(Defect defect, int step, End... ends) {
        Machine whole = new Machine(defect);
        assertThat(whole.run()).isNull();
        int messages = whole.wire.messages();
        for (End end : ends) {
            int moments = end == End.AT_A_FILE ? whole.disk.operations() : messages;
            for (int at = 1 + end.ordinal() % step; at <= moments; at += step) {
                Machine once = crash(defect, new Moment(end, at));
                for (End again : List.of(End.AT_A_FILE, End.BEFORE_A_MESSAGE, End.BEHIND_A_MESSAGE)) {
                    int ofRecovery = again == End.AT_A_FILE ? once.recoveryOperations : once.recoveryMessages;
                    for (int second = 1; second <= ofRecovery; second++) {
                        if (SLOW || (again == end && second == ofRecovery - at % 3)) {
                            crash(defect, new Moment(end, at), new Moment(again, second));
                        }
                    }
                }
            }
        }
        whole.close();
        System.out.println(getClass().getSimpleName() + (managed ? ", Jakarta: " : ": ") + crashes + " histories");
    }

    private record Moment(End end, int at) {}

    private Machine crash(Defect defect, Moment... moments) {
        crashes++;
        try (Machine machine = new Machine(defect)) {
            for (Moment each : moments) {
                machine.begin(each.end(), each.at());
                Throwable unused = machine.run();
            }
            machine.wire = new Wire(machine.database);
            assertThat(machine.run()).as("works again").isNull();
            return machine;
        } catch (AssertionError wrong) {
            throw new AssertionError(List.of(moments) + ": " + wrong.getMessage(), wrong);
        }
    }

    @Test
    void crashWithATransactionManager_leavesNoPartialTransaction() {
        managed = true;
        tryAll(Defect.NONE, SLOW ? 1 : 2 * step(), End.values());
    }

    @Test
    void crashAtAnyMoment_leavesNoPartialTransaction() {
        tryAll(Defect.NONE, step(), End.values());
    }

    /**
     * Starts the next application while the previous one is paused with prepared objects, and then resumes that one.
     *
     * @param hasRow whether it pauses before its commit, or before it inserts its decision row
     */
    private void recoverDuringACommit(Defect defect, boolean hasRow) throws Exception {
        Machine machine = new Machine(defect);
        Program first = new Program(machine.disk.open(), machine.wire);
        first.pay(1);
        int before = machine.wire.messages();
        first.pay(1);
        Store store = Stores.of(first.environment).named("default");
        AtomicReference<CompletableFuture<Long>> next = new AtomicReference<>();
        machine.wire.before(2 * machine.wire.messages() - before - (hasRow ? 0 : 1), () -> {
            long behindPrepared = store.append(UNUSED_TYPE, buffer -> {}, Durability.SYNC);
            assertThat(behindPrepared).isPositive();
            machine.disk.crash(0);
            next.set(CompletableFuture.supplyAsync(
                    () -> {
                        Program recovering =
                                new Program(machine.disk.open(), machine.database, defect.in(machine.database));
                        try {
                            return recovering.till.balance();
                        } finally {
                            recovering.vanish();
                        }
                    },
                    task -> new Thread(task).start()));
            try {
                long unused =
                        next.get().get(hasRow && defect != Defect.DOES_NOT_WAIT ? 300 : 60_000, TimeUnit.MILLISECONDS);
            } catch (InterruptedException | ExecutionException | TimeoutException waits) {
                // Expected.
            }
        });
        try {
            first.pay(1);
        } catch (NotCommittedException blocked) {
            assertThat(hasRow).isFalse();
        }
        first.vanish();
        assertThat(next.get().get(1, TimeUnit.MINUTES))
                .as("the object has what the rows have")
                .isEqualTo(Program.sum(machine.database));
    }

    @Test
    void commitInProgress_isWaitedFor() throws Exception {
        recoverDuringACommit(Defect.NONE, true);
    }

    @Test
    void commitThatComesAfterTheRecovery_isBlocked() throws Exception {
        recoverDuringACommit(Defect.NONE, false);
    }

    @Test
    void defectThatDeletesTheAbortRowEarly_isDetected() {
        assertThatThrownBy(() -> recoverDuringACommit(Defect.DELETES_THE_ABORT_ROW, false))
                .hasMessageContaining("the object has what the rows have");
    }

    @Test
    void defectThatDoesNotWaitForACommit_isDetected() {
        assertThatThrownBy(() -> recoverDuringACommit(Defect.DOES_NOT_WAIT, true))
                .hasMessageContaining("the object has what the rows have");
    }

    @Test
    void defectThatDecidesTooEarly_isDetected() {
        assumeTrue(SLOW); // It takes many crashes.
        outlivesDisk = true;
        assertThatThrownBy(() -> tryAll(Defect.COMMITS_EARLY, 1, End.AT_A_FILE))
                .hasMessageContaining("the object has what the rows have");
    }

    @Test
    void defectThatDoesNotQueryTheOutcome_isDetected() {
        assumeTrue(SLOW || getClass() == AtomicCrashTest.class); // It is the same on each database.
        assertThatThrownBy(() -> tryAll(Defect.NEVER_ASKS, 1, End.BEHIND_A_MESSAGE))
                .hasMessageContaining("the object has what the rows have");
    }
}
