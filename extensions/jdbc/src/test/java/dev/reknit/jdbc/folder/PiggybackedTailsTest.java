package dev.reknit.jdbc.folder;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.zaxxer.hikari.HikariDataSource;
import dev.reknit.Durability;
import dev.reknit.jdbc.Instance;
import dev.reknit.jdbc.JdbcStore;
import dev.reknit.jdbc.Program;
import dev.reknit.jdbc.Till;
import dev.reknit.jdbc.Wire;
import dev.reknit.jdbc.sql.Sql;
import dev.reknit.jdbc.transaction.NotCommittedException;
import dev.reknit.runtime.Environment;
import dev.reknit.runtime.event.AtomicEvent;
import dev.reknit.runtime.store.FolderStoreSettings;
import dev.reknit.runtime.store.IoThread;
import dev.reknit.runtime.store.LogSettings;
import dev.reknit.runtime.store.Store;
import dev.reknit.runtime.store.Stores;
import dev.reknit.samples.postgres.PostgresServer;
import java.io.IOException;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.IntStream;
import javax.sql.DataSource;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.springframework.jdbc.datasource.DriverManagerDataSource;

/**
 * A store in the application's database commits on the caller's connection.
 *
 * <p>The caller's transaction <i>carries</i> the <i>tail</i> of the journal, its records that are not written yet, so
 * one commit suffices. The two wires count and break the messages of the callers and of the store. {@code pay} adds an
 * amount to both a row and an object.
 */
@Timeout(120)
public abstract class PiggybackedTailsTest {
    private static final FolderStoreSettings SETTINGS = FolderStoreSettings.DEFAULTS.withLog(
            LogSettings.DEFAULTS.withSegmentBytes(256 << 10).withAsyncDelay(Duration.ofMinutes(1)));

    private final String url = server().newSchemaUrl();
    private final DataSource direct = new DriverManagerDataSource(url);
    private final HikariDataSource pool = new HikariDataSource();
    private final Wire callers = new Wire(pool);
    private FolderStoreSettings settings = SETTINGS;
    private Wire store;
    private Program program;

    protected abstract PostgresServer server();

    private void start(DataSource ofStore) {
        if (program == null) {
            pool.setJdbcUrl(url);
            pool.setMaximumPoolSize(4);
            Program.createLedger(direct);
        }
        store = new Wire(ofStore);
        program = new Program(
                () -> JdbcStore.open(store, "shop", settings, Duration.ofHours(1), Duration.ofSeconds(30)),
                callers,
                null);
    }

    /** Restarts after a crash, and checks that the object and the rows both have the amount. */
    private void crashAndExpect(long amount) {
        store.setDown(true);
        program.close();
        Program.run(direct, "update reknit_lease set expires = 0");
        start(direct);
        assertThat(program.till.balance()).isEqualTo(amount).isEqualTo(Program.sum(direct));
    }

    @AfterEach
    void end() {
        program.close();
        pool.close();
    }

    @Test
    void rowAndObject_takeTwoStatementsMoreAndOneCommit() {
        start(direct);
        program.pay(1);
        int ofStore = store.messages();
        int ofCallers = callers.messages();
        for (int i = 0; i < 20; i++) {
            program.pay(1);
        }
        assertThat(store.messages()).isEqualTo(ofStore);
        assertThat(callers.messages() - ofCallers).isEqualTo(20 * 4);
        crashAndExpect(21);
        assertThat(program.events.of(AtomicEvent.Settled.class)).hasSize(1);
    }

    @Test
    void failedCommits_leaveNoGapInAnEncryptedLog() {
        settings = SETTINGS.withKeys(new JdbcStoreContractTest.OneKey());
        start(direct);
        program.pay(1);
        callers.beforeCommit(() -> callers.cutAt(callers.messages(), false));
        assertThatThrownBy(() -> program.pay(100)).isInstanceOf(NotCommittedException.class);
        program.pay(2);
        callers.beforeCommit(() -> callers.cutAt(callers.messages(), true));
        program.pay(4);
        crashAndExpect(7);
    }

    @Test
    void openTransaction_blocksATakeoverButNotTheLog() {
        start(direct);
        program.pay(1);
        Store log = Stores.of(program.environment).named("default");
        callers.beforeCommit(() -> {
            long position = log.append(99, buffer -> {}, Durability.SYNC);
            assertThat(log.durable()).isEqualTo(position);
            Program.run(direct, "update reknit_lease set expires = expires + 1");
            assertThatThrownBy(() -> Program.run(direct, "select from reknit_lease for update nowait"))
                    .hasMessageContaining("could not obtain lock");
        });
        program.pay(2);
        crashAndExpect(3);
    }

    @Test
    void takeoverDuringTheInsert_fencesTheTransaction() throws Exception {
        start(direct);
        program.pay(1);
        try (Connection next = direct.getConnection()) {
            next.setAutoCommit(false);
            Program.run(next, "select from reknit_lease for update");
            Future<Boolean> takeover = IoThread.begin(() -> {
                try {
                    while (Sql.number(next, "select count(*) from pg_locks where not granted") == 0) {
                        Thread.yield();
                    }
                    Program.run(next, "update reknit_lease set token = token + 1");
                    next.commit();
                    return true;
                } catch (SQLException e) {
                    throw new IOException(e);
                }
            });
            assertThatThrownBy(() -> program.pay(100)).hasMessageContaining("another process");
            takeover.get();
        }
        crashAndExpect(1);
    }

    @Test
    void serializableTransaction_waitsForTheStore() {
        pool.setTransactionIsolation("TRANSACTION_SERIALIZABLE");
        start(direct);
        program.pay(1);
        int before = store.messages();
        program.pay(2);
        assertThat(store.messages()).isGreaterThan(before);
        crashAndExpect(3);
    }

    @Test
    void callersThatHoldTheWholePool_commitAfterAllSessionsHaveEnded() throws Exception {
        start(pool);
        program.pay(1);
        // HikariCP fills its pool in the background, and the eviction would miss a connection that it has yet to add.
        Instance.await(() -> pool.getHikariPoolMXBean().getTotalConnections() == pool.getMaximumPoolSize());
        server().endSessions();
        pool.getHikariPoolMXBean().softEvictConnections();
        ExecutorService threads = Executors.newFixedThreadPool(12);
        List<Till> tills = IntStream.range(0, 12)
                .mapToObj(each -> program.till.other("till " + each))
                .toList();
        store.setDown(true);
        List<Future<?>> calls = new ArrayList<>();
        for (Till each : tills) {
            calls.add(threads.submit(() -> {
                try (Environment.Binding bound = program.environment.bind()) {
                    each.atomically(() -> {
                        program.enter(0);
                        each.deposit(5);
                    });
                }
            }));
        }
        threads.shutdown();
        for (Future<?> each : calls) {
            each.get();
        }
        crashAndExpect(1);
        assertThat(IntStream.range(0, 12)
                        .mapToLong(each -> program.till.other("till " + each).balance()))
                .containsOnly(5L);
    }
}
