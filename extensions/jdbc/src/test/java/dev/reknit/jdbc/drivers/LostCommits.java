package dev.reknit.jdbc.drivers;

import static dev.reknit.runtime.Guard.policy;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import com.zaxxer.hikari.HikariDataSource;
import dev.reknit.Classify;
import dev.reknit.Idempotent;
import dev.reknit.OutcomeUnknownException;
import dev.reknit.Retry;
import dev.reknit.jdbc.AtomicDataSource;
import dev.reknit.jdbc.DataSources;
import dev.reknit.jdbc.Instance;
import dev.reknit.jdbc.Program;
import dev.reknit.jdbc.Wallet;
import dev.reknit.jdbc.WovenClasses;
import dev.reknit.runtime.Environment;
import dev.reknit.runtime.Guard;
import dev.reknit.runtime.classify.SqlFailures;
import dev.reknit.runtime.durable.Checkpoints;
import dev.reknit.runtime.durable.shared.VersionedStore;
import dev.reknit.runtime.store.Stores;
import dev.reknit.runtime.time.SystemTime;
import dev.reknit.samples.postgres.FaultProxy;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.sql.Connection;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DataSourceTransactionManager;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.transaction.support.TransactionTemplate;

/**
 * A proxy cuts the connection at a commit. Rows and objects must agree afterwards, nothing may be applied twice, and the
 * caller must not be told the opposite of what happened. Each payment adds 1 to a table and to a durable object.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
abstract class LostCommits {
    private static final Pattern COMMIT = Pattern.compile("(?i)(?<![a-z_])commit(?![a-z_])");
    private static final String INSERT = "insert into ledger values (1)";

    enum Caller {
        ATOMIC,
        SPRING,
        SHARED_STORE,
        /** The shared store commits its own transaction. */
        SHARED_STORE_WITHOUT_ROWS,
        RETRIED_TRANSACTION,
        RETRIED_AUTO_COMMIT
    }

    /** @param isExecuted whether the cut comes after the server has committed */
    record Cell(Caller caller, boolean hasTwoHosts, boolean isExecuted, boolean goesDown) {}

    private final AtomicInteger cuts = new AtomicInteger();
    private FaultProxy proxy;
    private String url;
    private DataSource direct;
    private volatile boolean isDown;

    abstract Server server();

    /** Returns the cell that also runs outside of {@code -Pslow}. */
    abstract Cell representative();

    List<Cell> cells() {
        if (!Boolean.getBoolean("reknit.slow")) {
            return List.of(representative());
        }
        List<Cell> cells = new ArrayList<>();
        for (Caller caller : Caller.values()) {
            for (int bits = 0; bits < 8; bits++) {
                cells.add(new Cell(caller, (bits & 4) != 0, (bits & 2) != 0, (bits & 1) != 0));
            }
        }
        return cells;
    }

    @BeforeEach
    void createLedger() throws IOException {
        cuts.set(0);
        proxy = new FaultProxy(server().port());
        url = server().newUrl().get() + server().options();
        direct = new DriverManagerDataSource(url);
        Program.createLedger(direct);
    }

    @AfterEach
    void closeProxy() throws Exception {
        restartIfDown();
        proxy.close();
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("cells")
    void cutCommit_isAppliedAtMostOnce_andReportedTruthfully(Cell cell, @TempDir Path folder) throws Exception {
        if (cell.caller() == Caller.RETRIED_TRANSACTION || cell.caller() == Caller.RETRIED_AUTO_COMMIT) {
            retryPayment(cell);
            return;
        }
        boolean hasRows = cell.caller() != Caller.SHARED_STORE_WITHOUT_ROWS;
        long balance;
        try (Application application = new Application(cell, folder)) {
            application.pay(() -> {});
            Throwable failure = catchThrowable(() -> application.pay(() -> cutAt(COMMIT, cell)));
            assertThat(cuts).as("cuts; the call threw %s", failure).hasValue(1);
            restartIfDown();
            balance = application.awaitBalance();

            if (cell.goesDown()) {
                assertThat(failure).matches(LostCommits::isUnknownOutcome, "an unknown outcome");
                assertThat(balance).isEqualTo(cell.isExecuted() ? 2 : 1);
            } else if (cell.isExecuted() || !hasRows) { // A store repeats its own transaction.
                assertThat(failure).isNull();
                assertThat(balance).isEqualTo(2);
            } else {
                assertThat(failure).isNotNull().matches(each -> !isUnknownOutcome(each), "a certain failure");
                assertThat(balance).isEqualTo(1);
            }
            assertThat(Program.sum(direct)).isEqualTo(hasRows ? balance : 0);
        }
        try (Application restarted = new Application(cell, folder)) {
            assertThat(restarted.awaitBalance()).isEqualTo(balance);
            restarted.pay(() -> {});
            assertThat(restarted.awaitBalance()).isEqualTo(balance + 1);
            assertThat(Program.sum(direct)).isEqualTo(hasRows ? balance + 1 : 0);
        }
    }

    private static boolean isUnknownOutcome(Throwable failure) {
        return Stream.iterate(failure, Objects::nonNull, Throwable::getCause)
                .anyMatch(each -> each instanceof OutcomeUnknownException
                        || each instanceof VersionedStore.CommitUnknownException);
    }

    /** The server is back in time for a second attempt, which must not start. */
    private void retryPayment(Cell cell) throws Exception {
        boolean inTransaction = cell.caller() == Caller.RETRIED_TRANSACTION;
        AtomicInteger attempts = new AtomicInteger();
        cutAt(inTransaction ? COMMIT : Pattern.compile("insert into"), cell);
        try (HikariDataSource pool = pool(cell)) {
            Throwable failure = catchThrowable(() -> nonIdempotent().call(() -> {
                attempts.incrementAndGet();
                restartIfDown();
                try (Connection connection = pool.getConnection()) {
                    connection.setAutoCommit(!inTransaction);
                    Program.run(connection, INSERT);
                    if (inTransaction) {
                        connection.commit();
                    }
                }
                return true;
            }));
            restartIfDown();
            assertThat(cuts).hasValue(1);
            assertThat(Program.sum(direct)).isEqualTo(cell.isExecuted() ? 1 : 0);
            assertThat(attempts).hasValue(1);
            assertThat(new SqlFailures().classify(failure).failure()).isTrue();
        }
    }

    @Test
    void connectionRefusedAtTheStart_isRetried() throws Exception {
        String onOtherThread = proxy.url(url) + "&loginTimeout=60"; // Only PostgreSQL's driver reads this option.
        for (String each : List.of(proxy.url(url), Server.withTwoHosts(proxy.url(url)), onOtherThread)) {
            AtomicInteger attempts = new AtomicInteger();
            proxy.close();
            nonIdempotent().call(() -> {
                if (attempts.incrementAndGet() == 2) {
                    proxy.reopen();
                }
                // Spring's frames add methods named execute to the stack.
                return new JdbcTemplate(new DriverManagerDataSource(each)).update(INSERT);
            });
            assertThat(attempts).hasValue(2);
        }
        assertThat(Program.sum(direct)).isEqualTo(3);
    }

    static Guard nonIdempotent() {
        return Guard.of(
                "pay",
                policy(Retry.class).with(Retry::maxRetries, 2),
                policy(Idempotent.class).with(Idempotent::value, false),
                Guard.classify(SqlFailures.class).with(Classify::connectsOnce, true));
    }

    private void cutAt(Pattern request, Cell cell) {
        proxy.cutAt(request, cell.isExecuted(), () -> {
            cuts.incrementAndGet();
            if (cell.goesDown()) {
                isDown = true;
                // Closing the proxy wakes the caller, so the caller's restart has to wait for the kill.
                synchronized (this) {
                    refuseConnections(proxy);
                    server().kill().run();
                }
            }
        });
    }

    static void refuseConnections(FaultProxy proxy) {
        try {
            proxy.close();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private synchronized void restartIfDown() throws Exception {
        if (isDown) {
            isDown = false;
            server().start().run();
            proxy.reopen();
        }
    }

    private HikariDataSource pool(Cell cell) {
        HikariDataSource pool = new HikariDataSource();
        pool.setJdbcUrl(cell.hasTwoHosts() ? Server.withTwoHosts(proxy.url(url)) : proxy.url(url));
        pool.setMaximumPoolSize(4);
        pool.setConnectionTimeout(cell.goesDown() ? 4_000 : 30_000);
        return pool;
    }

    private final class Application implements AutoCloseable {
        private final Environment environment = new Environment(SystemTime.INSTANCE, SystemTime.INSTANCE, null);
        private final Environment.Binding binding = environment.bind();
        private final Caller caller;
        private final HikariDataSource pool;
        private final DataSource database;
        private final Wallet.Rich wallet;

        Application(Cell cell, Path folder) {
            caller = cell.caller();
            pool = pool(cell);
            String timeout = cell.goesDown() ? "4s" : "30s";
            environment.configuration().set("reknit.jdbc.commitTimeout", timeout);
            if (caller == Caller.ATOMIC || caller == Caller.SPRING) {
                setOfStore("folder", folder.toString());
            } else {
                DataSources.of(environment).register(DataSources.DEFAULT, pool);
                setOfStore("type", "jdbc");
                setOfStore("shared", "on");
                setOfStore("lease", "1h");
                setOfStore("timeout", timeout);
            }
            database = AtomicDataSource.of(pool);
            wallet = (Wallet.Rich) Checkpoints.get(WovenClasses.load("EffectWallet"), "ann");
        }

        private void setOfStore(String property, String value) {
            environment.configuration().set("reknit.store.default." + property, value);
        }

        void pay(Runnable beforeCommit) {
            Runnable payment = () -> wallet.atomically(() -> {
                if (caller != Caller.SHARED_STORE_WITHOUT_ROWS) {
                    Program.run(database, INSERT);
                }
                wallet.add(1);
                beforeCommit.run();
            });
            if (caller == Caller.SPRING) {
                new TransactionTemplate(new DataSourceTransactionManager(database))
                        .executeWithoutResult(status -> payment.run());
            } else if (caller == Caller.SHARED_STORE_WITHOUT_ROWS) {
                beforeCommit.run();
                wallet.add(1);
            } else {
                payment.run();
            }
        }

        /** Waits until the object accepts calls again. */
        long awaitBalance() {
            Instance.await(() -> catchThrowable(() -> wallet.add(0)) == null);
            return wallet.add(0);
        }

        @Override
        public void close() {
            try (binding;
                    pool) {
                Stores.of(environment).close();
            }
        }
    }
}
