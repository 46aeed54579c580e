package dev.reknit.jdbc.shared;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.zaxxer.hikari.HikariDataSource;
import dev.reknit.RefusedCallException;
import dev.reknit.jdbc.AtomicDataSource;
import dev.reknit.jdbc.JakartaTransactions;
import dev.reknit.jdbc.Program;
import dev.reknit.jdbc.Wallet;
import dev.reknit.jdbc.WovenClasses;
import dev.reknit.jdbc.transaction.Narayana;
import dev.reknit.runtime.Environment;
import dev.reknit.runtime.atomic.AtomicUnit;
import dev.reknit.runtime.durable.Checkpoints;
import dev.reknit.runtime.event.Event;
import dev.reknit.runtime.event.StoreCode;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Savepoint;
import java.util.List;
import java.util.Random;
import java.util.UUID;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.stream.LongStream;
import javax.sql.DataSource;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.dao.DataAccessException;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DataSourceTransactionManager;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.jta.JtaTransactionManager;
import org.springframework.transaction.support.TransactionTemplate;

/** Calls join the application's transaction (the setting {@code joinTransactions}), and follow its savepoints. */
@Timeout(120)
@Tag("integration")
public class SurroundingTransactionTest {
    enum Kind {
        FOLDER,
        SHARED
    }

    private final HikariDataSource pool = new HikariDataSource();

    @TempDir
    Path folder;

    private Kind kind;
    private SharedNode node;
    private Environment.Binding bound;
    private DataSource source;
    private JdbcTemplate sql;
    private TransactionTemplate spring;

    /** Creates an empty database. */
    protected String newUrl() {
        return "jdbc:h2:mem:" + UUID.randomUUID() + ";DB_CLOSE_DELAY=-1";
    }

    private void start(Kind of) {
        start(of, null, false);
    }

    private void start(Kind of, String joins, boolean isJakarta) {
        kind = of;
        pool.setJdbcUrl(newUrl());
        pool.setMinimumIdle(0);
        Program.createLedger(pool);
        node = joins == null ? newNode() : newNode().set("joinTransactions", joins);
        bound = node.environment.bind();
        AtomicDataSource atomic = AtomicDataSource.of(isJakarta ? Narayana.enlisting(pool) : pool);
        source = atomic;
        sql = new JdbcTemplate(source);
        if (isJakarta) {
            JakartaTransactions jakarta = JakartaTransactions.of(Narayana.MANAGER, atomic);
            spring = new TransactionTemplate(new JtaTransactionManager(jakarta, jakarta));
        } else {
            spring = new TransactionTemplate(new DataSourceTransactionManager(source));
            spring.setPropagationBehavior(TransactionDefinition.PROPAGATION_NESTED);
        }
        if (pool.getJdbcUrl().startsWith("jdbc:m")) {
            ann().atomically(this::rows); // MySQL cannot read a table that is newer than a transaction.
        }
    }

    private SharedNode newNode() {
        SharedNode created = new SharedNode(pool).pause();
        return kind == Kind.SHARED ? created : created.set("type", "folder").set("folder", folder.toString());
    }

    @AfterEach
    void end() {
        assertThat(AtomicUnit.current()).isNull();
        if (bound != null) {
            bound.close();
            node.close();
        }
        pool.close();
    }

    private Wallet.Rich ann() {
        return node.get("ann");
    }

    private void insert(long amount) {
        sql.update("insert into ledger values (?)", amount);
    }

    /** Changes a row and the object, without an atomic method. */
    private void pay(long amount) {
        ann().add(amount);
        insert(amount);
    }

    private void commit(Runnable body) {
        spring.executeWithoutResult(status -> body.run());
    }

    private void rollBack(Runnable body) {
        assertThatThrownBy(() -> commit(() -> {
                    body.run();
                    throw new ArithmeticException();
                }))
                .isInstanceOf(ArithmeticException.class)
                .hasNoSuppressedExceptions();
    }

    /** Checks the rows, the live object, and the object as another process loads it. */
    private void assertBoth(long... amounts) {
        List<Long> expected = LongStream.of(amounts).boxed().toList();
        assertThat(new JdbcTemplate(pool).queryForList("select amount from ledger", Long.class))
                .containsExactlyInAnyOrderElementsOf(expected);
        assertThat(ann().amounts()).isEqualTo(expected);
        node.close();
        try (SharedNode other = newNode()) {
            other.call(() -> AtomicDataSource.of(pool));
            assertThat(other.get("ann").amounts()).isEqualTo(expected);
            assertThat(other.get("ann").size()).isEqualTo(amounts.length);
        }
    }

    private List<Object> warnings() {
        return node.warnings().stream().<Object>map(Event::eventCode).toList();
    }

    // ---- joining

    @ParameterizedTest
    @EnumSource
    void callsThatAreNotAtomic_followTheTransaction(Kind of) {
        start(of);
        checkCallsFollow();
    }

    @ParameterizedTest
    @EnumSource
    void callsThatAreNotAtomic_followJakartasTransaction(Kind of) {
        start(of, "on", true);
        checkCallsFollow();
    }

    private void checkCallsFollow() {
        rollBack(() -> pay(100));
        rollBack(() -> ann().addUnjournaled(200));
        commit(() -> pay(1));
        commit(() -> {
            insert(2);
            ann().addUnjournaled(2);
            ann().atomically(() -> pay(3));
        });
        commit(() -> ann().add(4));
        insert(4);
        pay(5);
        assertThat(warnings()).isEmpty();
        assertBoth(1, 2, 3, 4, 5);
    }

    @Test
    void joinedCallOnASharedStore_needsNoSecondConnection() {
        start(Kind.SHARED);
        assumeTrue(!pool.getJdbcUrl().startsWith("jdbc:m"), "MySQL looks the row up before it locks it");
        commit(() -> pay(1));
        int before = node.wire.messages();
        commit(() -> pay(2));
        assertThat(node.wire.messages()).isEqualTo(before);
    }

    @ParameterizedTest
    @EnumSource
    void settingOff_onlyAtomicCallsJoin(Kind of) {
        start(of, "off", false);
        checkOnlyAtomicCallsJoin();
    }

    @Test
    void settingOff_onlyAtomicCallsJoinJakartasTransaction() {
        start(Kind.FOLDER, "off", true);
        checkOnlyAtomicCallsJoin();
    }

    private void checkOnlyAtomicCallsJoin() {
        pay(1);
        commit(() -> pay(2));
        rollBack(() -> ann().amounts());
        rollBack(() -> ann().atomically(() -> pay(100)));
        rollBack(() -> pay(3));
        rollBack(() -> pay(4));
        assertThat(warnings()).isEmpty();
        assertThat(ann().amounts()).containsExactly(1L, 2L, 3L, 4L);
    }

    @Test
    void transactionThatCannotBeJoined_rejectsTheCall() {
        start(Kind.FOLDER);
        assertThatThrownBy(() -> new TransactionTemplate(new DataSourceTransactionManager(pool))
                        .executeWithoutResult(status -> ann().add(1)))
                .isInstanceOf(RefusedCallException.class)
                .hasMessageContaining("joinTransactions = off");
        assertBoth();
    }

    @Test
    void secondTransaction_mayReadObjectsButNotChangeThem() {
        start(Kind.FOLDER);
        commit(() -> {
            ann().add(1);
            requiresNew(() -> insert(ann().amounts().get(0)));
        });
        for (Runnable change : List.<Runnable>of(() -> pay(200), () -> ann().add(300))) {
            assertThatThrownBy(() -> commit(() -> {
                        ann().add(100);
                        requiresNew(() -> change.run());
                    }))
                    .hasStackTraceContaining("cannot commit apart");
        }
        assertBoth(1);
    }

    @ParameterizedTest
    @EnumSource
    void changeInASecondTransaction_isRejectedAtTheCall_whichNamesTheQueryThatLocked(Kind of) {
        start(of);
        commit(() -> {
            assertThat(ann().amounts()).isEmpty();
            requiresNew(() -> assertThatThrownBy(() -> node.get("bob").add(2))
                    .hasMessageContainingAll("REQUIRES_NEW", "EffectWallet.amounts", "readOnly"));
            pay(1);
        });
        rollBack(() -> {
            pay(100);
            assertThatThrownBy(() -> requiresNew(() -> ann().atomically(() -> insert(200))))
                    .isInstanceOf(RefusedCallException.class);
        });
        assertThat(node.get("bob").amounts()).isEmpty();
        assertBoth(1);
    }

    private void requiresNew(Runnable body) {
        TransactionTemplate second = new TransactionTemplate(spring.getTransactionManager());
        second.setPropagationBehavior(TransactionDefinition.PROPAGATION_REQUIRES_NEW);
        second.executeWithoutResult(status -> body.run());
    }

    private void notSupported(Runnable body) {
        TransactionTemplate none = new TransactionTemplate(spring.getTransactionManager());
        none.setPropagationBehavior(TransactionDefinition.PROPAGATION_NOT_SUPPORTED);
        none.executeWithoutResult(status -> body.run());
    }

    @ParameterizedTest
    @EnumSource
    void removalAsTheFirstUseOfAnObject_joinsTheTransaction(Kind of) {
        start(of);
        commit(() -> pay(1));
        Class<?> type = ann().getClass();

        rollBack(() -> {
            sql.update("delete from ledger");
            assertThat(Checkpoints.remove(type, "ann")).isTrue();
        });
        assertThat(ann().amounts()).containsExactly(1L);

        commit(() -> {
            assertThat(Checkpoints.remove(type, "ann")).isTrue();
            sql.update("delete from ledger");
        });
        assertBoth();
    }

    @ParameterizedTest
    @EnumSource
    void callUnderNotSupported_commitsAlone(Kind of) {
        start(of);
        rollBack(() -> {
            rows();
            notSupported(() -> {
                pay(1);
                ann().atomically(() -> pay(2));
                rollBack(() -> pay(100));
                commit(() -> pay(3));
            });
            pay(200);
        });
        assertBoth(1, 2, 3);
    }

    @ParameterizedTest
    @EnumSource
    void underNotSupported_onceTheTransactionHasObjects_rowsCommitAloneAndChangesAreRejected(Kind of) {
        start(of);
        node.get("bob").add(0);
        Wallet commands = node.get(WovenClasses.load("CommandWallet"), "cat");
        List<Runnable> changes = List.of(
                () -> ann().add(100),
                () -> ann().addUnjournaled(100),
                () -> commands.add(100),
                () -> ann().atomically(() -> pay(100)));
        rollBack(() -> {
            node.get("bob").amounts();
            notSupported(() -> insert(node.get("bob").amounts().size()));
        });
        commit(() -> {
            node.get("bob").amounts();
            for (Runnable change : changes) {
                assertThatThrownBy(() -> notSupported(change)).hasMessageContaining("a suspended transaction");
            }
            ann().add(1);
        });
        assertThat(commands.amounts()).isEmpty();
        assertBoth(1);
    }

    @ParameterizedTest
    @EnumSource
    void underNotSupported_aChangeCommitsBeforeOrAfterTheUseOfObjects_andAfterReadOnlyQueries(Kind of) {
        start(of);
        Wallet queried = node.get(WovenClasses.load("QueriedWallet"), "bob");
        queried.add(7);
        rollBack(() -> {
            notSupported(() -> pay(1));
            node.get("cat").add(0);
            assertThatThrownBy(() -> notSupported(() -> pay(100)))
                    .hasMessageContainingAll(
                            "before the transaction uses an object, or after it has ended", "readOnly = true");
        });
        notSupported(() -> pay(2));
        spring.setReadOnly(of == Kind.SHARED); // Otherwise a query for a mutable result locks a shared object.
        rollBack(() -> {
            assertThat(queried.amounts()).containsExactly(7L);
            notSupported(() -> pay(3));
        });
        assertBoth(1, 2, 3);
    }

    @Test
    void transactionThatHoldsObjects_doesNotBlockTheCreationOfTheirNeighbors() {
        start(Kind.SHARED);
        node.get("dan").add(0);
        commit(() -> {
            node.get("dan").amounts();
            node.get("bob").add(1);
            node.get("eve").atomically(() -> node.get("eve").add(1));
            node.start(() -> node.get("cat").add(1)).join();
            pay(1);
        });
        for (String each : List.of("bob", "cat", "eve")) {
            assertThat(node.get(each).amounts()).containsExactly(1L);
        }
        assertBoth(1);
    }

    @Test
    void removalInMySql_doesNotFailACallThatWaitsForTheObject() {
        start(Kind.SHARED);
        assumeTrue(pool.getJdbcUrl().startsWith("jdbc:m"));
        node.get("bob").add(100);
        String waiting = "select count(*) from information_schema.processlist where db = database()"
                + " and info like '%select id, version%for update'";
        try (SharedNode other = newNode()) {
            other.get("bob").amounts();
            CompletableFuture<Long> sum = spring.execute(status -> {
                node.get("bob").amounts();
                Checkpoints.remove(SharedNode.WALLET, "bob");
                CompletableFuture<Long> call =
                        other.start(() -> other.get("bob").add(1));
                while (!call.isDone() && new JdbcTemplate(pool).queryForObject(waiting, Long.class) == 0) {
                    Thread.onSpinWait();
                }
                return call;
            });
            assertThat(sum.join()).isEqualTo(1);
        }
    }

    // ---- savepoints

    @ParameterizedTest
    @EnumSource
    void batch_losesOnlyTheNestedTransactionsThatAreRolledBack(Kind of) {
        start(of, "off", false);
        commit(() -> {
            rollBack(() -> ann().atomically(() -> pay(100)));
            commit(() -> ann().atomically(() -> pay(1)));
            rollBack(() -> ann().atomically(() -> pay(200)));
            assertThat(ann().size()).isOne();
            commit(() -> ann().atomically(() -> pay(2)));
            rollBack(() -> pay(300));
        });
        assertBoth(1, 2);
    }

    @ParameterizedTest
    @EnumSource
    void nestedCallThatFailsAfterAnUpdate_leavesTheBatchUsable(Kind of) {
        start(of);
        commit(() -> {
            for (long amount : new long[] {1, 5_000, 2}) {
                try {
                    commit(() -> ann().atomically(() -> {
                        pay(amount % 1_000);
                        ann().add(0);
                        insert(amount - amount % 1_000); // A constraint rejects large amounts.
                    }));
                } catch (DataAccessException rejected) {
                    assertThat(amount).isEqualTo(5_000);
                }
            }
        });
        assertBoth(1, 0, 2, 0);
    }

    @ParameterizedTest
    @EnumSource
    void savepointsInSqlText_areFollowedWhateverTheirNames(Kind of) {
        start(of);
        checkTextSavepoints();
    }

    @ParameterizedTest
    @EnumSource
    void savepointsInSqlText_areFollowedInJakartasTransaction(Kind of) {
        start(of, "on", true);
        checkTextSavepoints();
    }

    private void checkTextSavepoints() {
        String name = pool.getJdbcUrl().startsWith("jdbc:m") ? "`s 1`" : "\"s 1\"";
        commit(() -> {
            sql.execute("savepoint early");
            pay(100);
            sql.execute("rollback to savepoint early");
            ann().atomically(() -> pay(1));
            sql.execute("savepoint " + name);
            insert(200);
            sql.execute("rollback to savepoint " + name);
            ann().add(300);
            sql.update("rollback to savepoint " + name);
            assertThat(ann().size()).isOne();
            pay(2);
        });
        assertBoth(1, 2);
    }

    @Test
    void rollbackAsSqlText_undoesTheObjectsOrFailsTheAtomicCall() {
        start(Kind.FOLDER);
        commit(() -> {
            pay(100);
            sql.execute("rollback");
            pay(1);
        });
        assertThatThrownBy(() -> ann().atomically(() -> {
                    pay(200);
                    sql.execute("rollback");
                    pay(300);
                }))
                .isInstanceOf(RefusedCallException.class);
        assertBoth(1);
    }

    @ParameterizedTest
    @EnumSource
    void rollbackHiddenBehindAnotherStatement_failsTheCommit(Kind of) {
        start(of);
        assumeTrue(!pool.getJdbcUrl().startsWith("jdbc:m"), "a text has one statement");
        for (Runnable then : List.<Runnable>of(() -> {}, () -> pay(300))) {
            assertThatThrownBy(() -> commit(() -> {
                        sql.execute("savepoint s");
                        pay(100);
                        sql.execute("insert into ledger values (200); rollback to savepoint s");
                        then.run();
                    }))
                    .hasStackTraceContaining("the objects could not follow");
        }
        assertBoth();
    }

    @Test
    void rollbackInAProcedure_failsTheCall() {
        start(Kind.FOLDER);
        assumeTrue(pool.getJdbcUrl().startsWith("jdbc:mysql"), "only this test server can run one");
        Program.run(pool, "create procedure undo_all() begin rollback; select 1; end");
        assertThatThrownBy(() -> ann().atomically(() -> {
                    pay(100);
                    sql.queryForList("call undo_all()");
                }))
                .hasMessageContaining("the objects could not follow");
        assertBoth();
    }

    @Test
    void commitAsSqlText_isLoggedAndNotTakenForARollback() {
        start(Kind.FOLDER);
        assumeTrue(pool.getJdbcUrl().startsWith("jdbc:postgresql"), "the other databases reject the statement");
        commit(() -> {
            pay(1);
            sql.execute("commit");
            pay(2);
        });
        assertThat(warnings()).containsExactly(StoreCode.DATABASE_COMMITTED_EARLY);
        assertBoth(1, 2);
    }

    @Test
    void savepointThatOutlivesItsCall_failsTheCommit() throws SQLException {
        start(Kind.FOLDER);
        try (Connection connection = source.getConnection()) {
            connection.setAutoCommit(false);
            Savepoint[] inner = new Savepoint[1];
            ann().atomically(() -> {
                pay(100);
                inner[0] = call(connection::setSavepoint);
                pay(200);
            });
            connection.rollback(inner[0]);
            assertThatThrownBy(connection::commit).hasMessageContaining("the objects could not follow");
        }
        assertBoth();
    }

    @Test
    void outboxMessageOfARolledBackSavepoint_isNotDelivered() throws InterruptedException {
        start(Kind.SHARED);
        BlockingQueue<String> delivered = new LinkedBlockingQueue<>();
        node.deliveringTo(delivered::add).resume();
        commit(() -> {
            rollBack(() -> node.mailbox("box").send("lost"));
            commit(() -> node.mailbox("box").send("kept"));
        });
        assertThat(delivered.take()).isEqualTo("kept");
    }

    @Test
    void objectOfARolledBackSavepoint_isFreeForOthers_andCurrentAfterwards() {
        start(Kind.SHARED);
        assumeTrue(pool.getJdbcUrl().startsWith("jdbc:postgresql"), "the other databases may keep the row locks");
        pay(1);
        node.get("bob").add(0);
        try (SharedNode other = newNode()) {
            commit(() -> {
                rollBack(() -> node.transfer("ann", "bob", () -> insert(100)));
                other.start(() -> other.get("ann").add(2)).join();
                node.start(() -> node.get("bob").add(7)).join();
                insert(2);
                commit(() -> pay(3));
            });
            assertThat(other.get("bob").amounts()).containsExactly(0L, 7L);
        }
        assertBoth(1, 2, 3);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void objectOfAFailedFirstCall_isReleasedWithItsCopiedParts(boolean commits) throws Exception {
        start(Kind.SHARED);
        assumeTrue(pool.getJdbcUrl().startsWith("jdbc:postgresql"), "the other databases may keep the row locks");
        Class<?> type = WovenClasses.load("NotingWallet");
        Method pay = type.getMethod("pay", Wallet.class, DataSource.class, long.class);
        Wallet wallet = node.get(type, "ann");
        wallet.add(1);
        try (SharedNode other = newNode();
                Connection connection = source.getConnection()) {
            connection.setAutoCommit(false);
            Savepoint before = connection.setSavepoint();
            assertThatThrownBy(() -> pay.invoke(null, wallet, source, 5_000))
                    .isInstanceOf(InvocationTargetException.class)
                    .hasCauseInstanceOf(SQLException.class);
            connection.rollback(before);
            connection.releaseSavepoint(before);
            other.start(() -> other.get(type, "ann").add(2)).join();
            node.start(() -> wallet.add(3)).join();
            pay.invoke(null, wallet, source, 4);
            if (commits) {
                connection.commit();
            } else {
                connection.rollback();
            }
            connection.setAutoCommit(true);
            List<Long> expected = commits ? List.of(1L, 2L, 3L, 4L) : List.of(1L, 2L, 3L);
            assertThat(wallet.amounts()).isEqualTo(expected);
            assertThat(other.start(() -> other.get(type, "ann").amounts()).join())
                    .isEqualTo(expected);
        }
        assertThat(rows()).isEqualTo(commits ? List.of(4L) : List.of());
    }

    @Test
    void lostRowLock_failsTheCommitAsASerializationFailure() throws SQLException {
        start(Kind.SHARED);
        assumeTrue(pool.getJdbcUrl().startsWith("jdbc:postgresql"), "the other databases may keep the row locks");
        pay(1);
        try (SharedNode other = newNode();
                Connection connection = source.getConnection()) {
            connection.setAutoCommit(false);
            assertThatThrownBy(() -> node.get("bob").atomically(() -> {
                        rows();
                        ann().add(100);
                        throw new ArithmeticException();
                    }))
                    .isInstanceOf(ArithmeticException.class);
            other.start(() -> other.get("ann").add(2)).join();
            pay(200);
            assertThatThrownBy(connection::commit)
                    .hasMessageContaining("has lost its row locks")
                    .isInstanceOfSatisfying(
                            SQLException.class,
                            failure -> assertThat(failure.getSQLState()).isEqualTo("40001"));
        }
        insert(2);
        assertBoth(1, 2);
    }

    @ParameterizedTest
    @EnumSource
    void resetAll_isNotTakenForARollback(Kind of) {
        start(of);
        assumeTrue(pool.getJdbcUrl().startsWith("jdbc:postgresql"), "only PostgreSQL has the statement");
        commit(() -> {
            pay(1);
            sql.execute("reset all");
        });
        ann().atomically(() -> {
            pay(2);
            sql.execute("reset all");
        });
        commit(() -> {
            sql.execute("savepoint early");
            pay(100);
            sql.execute("reset all");
            sql.execute("rollback to savepoint early");
            pay(3);
            rollBack(() -> {
                pay(200);
                sql.execute("reset all");
            });
        });
        assertBoth(1, 2, 3);
    }

    @Test
    void counter_takesNoSnapshot() {
        start(Kind.FOLDER);
        assumeTrue(pool.getJdbcUrl().startsWith("jdbc:postgresql"), "the other databases have a row as the counter");
        commit(() -> pay(1));
        commit(() -> {
            ann().add(2);
            sql.execute("set transaction isolation level serializable");
            insert(2);
        });
        assertBoth(1, 2);
    }

    private void changeNoRows(int times) {
        for (int i = 0; i < times; i++) {
            ann().add(0);
            sql.update("delete from ledger where amount < 0");
        }
    }

    @Test
    void beyondTheLimitOfSavepoints_nestedWorks_andATextSavepointNamesTheLimit() {
        start(Kind.FOLDER);
        commit(() -> {
            changeNoRows(300);
            rollBack(() -> changeNoRows(2));
        });
        assertThatThrownBy(() -> commit(() -> {
                    changeNoRows(300);
                    sql.execute("savepoint s");
                    changeNoRows(1);
                    sql.execute("rollback to savepoint s");
                }))
                .hasStackTraceContaining("more than 256 open savepoints");
        assertThat(ann().size()).isEqualTo(300);
    }

    @Test
    void longBatch_keepsFollowingItsSavepoints() {
        start(Kind.FOLDER);
        commit(() -> {
            for (int i = 0; i < 300; i++) {
                pay(1);
                sql.execute("savepoint s" + i);
            }
            pay(100);
            sql.execute("rollback to savepoint s299");
        });
        assertBoth(LongStream.generate(() -> 1).limit(300).toArray());
    }

    /** The rows are the model: the object has to have exactly the amounts that the database has kept. */
    @ParameterizedTest
    @EnumSource
    void randomNesting_keepsRowsAndObjectsEqual(Kind of) {
        start(of);
        long seed = Long.getLong("reknit.seed", 1);
        System.out.println("seed " + seed);
        Random random = new Random(seed);
        for (int i = 0; i < 25; i++) {
            commit(() -> randomSteps(random, 3));
            assertThat(ann().amounts()).containsExactlyInAnyOrderElementsOf(rows());
        }
        assertBoth(ann().amounts().stream().mapToLong(each -> each).toArray());
    }

    private List<Long> rows() {
        return sql.queryForList("select amount from ledger", Long.class);
    }

    private void randomSteps(Random random, int depth) {
        for (int steps = random.nextInt(4); steps >= 0; steps--) {
            Runnable inner = () -> randomSteps(random, depth - 1);
            long amount = random.nextInt(1_000);
            switch (random.nextInt(depth == 0 ? 4 : 9)) {
                case 0 -> pay(amount);
                case 1 -> {
                    insert(amount);
                    ann().addUnjournaled(amount);
                }
                case 2 -> assertThat(ann().size()).isEqualTo(rows().size());
                case 3 ->
                    assertThatThrownBy(() -> ann().atomically(() -> {
                                ann().add(amount);
                                rows();
                                ann().add(amount);
                                rows();
                                throw new ArithmeticException();
                            }))
                            .isInstanceOf(ArithmeticException.class);
                case 4 -> commit(inner);
                case 5 -> rollBack(inner);
                case 6 -> ann().atomically(inner);
                case 7 ->
                    rollBack(() -> ann().atomically(() -> {
                        inner.run();
                        throw new ArithmeticException();
                    }));
                default -> {
                    sql.execute("savepoint level" + depth);
                    inner.run();
                    sql.execute("rollback to savepoint level" + depth);
                }
            }
        }
    }

    private static <T> T call(Callable<T> task) {
        try {
            return task.call();
        } catch (Exception e) {
            throw new IllegalStateException(e);
        }
    }
}
