package dev.reknit.benchmarks.database;

import com.arjuna.ats.arjuna.common.ObjectStoreEnvironmentBean;
import com.arjuna.ats.arjuna.common.arjPropertyManager;
import com.arjuna.ats.internal.jta.transaction.arjunacore.TransactionSynchronizationRegistryImple;
import com.arjuna.common.internal.util.propertyservice.BeanPopulator;
import dev.reknit.Atomic;
import dev.reknit.Checkpointed;
import dev.reknit.Journaled;
import dev.reknit.benchmarks.database.DatabaseBenchmark.Call;
import dev.reknit.jdbc.AtomicDataSource;
import dev.reknit.jdbc.JakartaTransactions;
import dev.reknit.jdbc.JdbcStore;
import dev.reknit.runtime.Environment;
import dev.reknit.runtime.store.FolderStore;
import dev.reknit.runtime.store.FolderStoreSettings;
import dev.reknit.runtime.store.Stores;
import dev.reknit.samples.postgres.PostgresServer;
import io.agroal.api.AgroalDataSource;
import io.agroal.api.configuration.supplier.AgroalDataSourceConfigurationSupplier;
import io.agroal.api.transaction.TransactionIntegration;
import io.agroal.narayana.NarayanaTransactionIntegration;
import jakarta.transaction.TransactionManager;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import javax.sql.DataSource;
import org.postgresql.Driver;
import org.postgresql.xa.PGXADataSource;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DataSourceTransactionManager;
import org.springframework.transaction.support.TransactionTemplate;

/** Transactions that insert a row, with or without a second resource. All take their connections from Agroal pools. */
final class Payments implements AutoCloseable {
    private static final String INSERT = "insert into ledger values (?)";
    private static final String STORE = "payments";
    private static final int RECORD_BYTES = 256;
    private static final int FILE_BYTES = 1 << 20;

    private final PostgresServer server;
    private final List<AgroalDataSource> pools = new ArrayList<>();
    private final DataSource plain;
    private final TransactionManager narayana;
    private final Account account;
    private final StoredBeside beside;

    /** Preallocated, so that an fsync does not have to write the file's size. */
    private final FileChannel file;

    private final ByteBuffer record = ByteBuffer.allocateDirect(RECORD_BYTES);
    private long written;

    @Checkpointed(name = "account", store = STORE)
    static final class Account {
        private long cents;

        @Journaled
        void deposit(long more) {
            cents += more;
        }
    }

    /** An account whose store is in the database. */
    @Checkpointed(name = "beside", store = "database")
    static final class StoredBeside {
        private long cents;

        @Atomic
        void pay(Runnable row) {
            row.run();
            cents++;
        }
    }

    Payments(PostgresServer server, Path folder) throws IOException, SQLException {
        this.server = server;
        plain = pool(Driver.class, TransactionIntegration.none());
        new JdbcTemplate(plain).execute("create table ledger (cents bigint not null)");
        file = FileChannel.open(Files.write(folder.resolve("floor"), new byte[FILE_BYTES]), StandardOpenOption.WRITE);
        file.force(true);
        String log = folder.resolve("narayana").toString();
        arjPropertyManager.getCoordinatorEnvironmentBean().setTransactionStatusManagerEnable(false);
        arjPropertyManager.getObjectStoreEnvironmentBean().setObjectStoreDir(log);
        for (String each : List.of("communicationStore", "stateStore")) {
            BeanPopulator.getNamedInstance(ObjectStoreEnvironmentBean.class, each)
                    .setObjectStoreDir(log);
        }
        narayana = com.arjuna.ats.jta.TransactionManager.transactionManager();
        Stores.of(Environment.system())
                .bind(STORE, FolderStore.open(folder.resolve(STORE), FolderStoreSettings.DEFAULTS));
        account = new Account();
        Stores.of(Environment.system()).bind("database", JdbcStore.open(plain, STORE, FolderStoreSettings.DEFAULTS));
        beside = new StoredBeside();
    }

    /**
     * Returns the contenders. The first is the lower bound: the two necessary fsyncs, by hand and without coordination.
     */
    Map<String, Call> contenders() throws SQLException {
        DataSource joined = AtomicDataSource.of(plain);
        DataSource enlisting = enlisting(Driver.class);
        AtomicDataSource managed = AtomicDataSource.of(enlisting);
        DataSource one = enlisting(PGXADataSource.class);
        DataSource other = enlisting(PGXADataSource.class);
        JdbcTemplate plainRows = new JdbcTemplate(plain);
        JdbcTemplate joinedRows = new JdbcTemplate(joined);
        Map<String, Call> all = new LinkedHashMap<>();
        all.put("floor: a row and a forced file", this::floor);
        all.put("row and object: @Atomic", () -> pay(account, () -> insert(joined, 1)));
        all.put(
                "row and object: @Atomic in Spring's transaction",
                bySpring(joined, () -> pay(account, () -> joinedRows.update(INSERT, 1))));
        all.put(
                "row and object: @Atomic in Narayana's transaction",
                by(JakartaTransactions.of(narayana, managed), () -> pay(account, () -> insert(managed, 1))));
        all.put(
                "row and object in one database: Spring",
                bySpring(joined, () -> beside.pay(() -> joinedRows.update(INSERT, 1))));
        all.put("row alone: Spring", bySpring(plain, () -> plainRows.update(INSERT, 0)));
        all.put("row alone: Narayana", by(narayana, () -> insert(enlisting, 0)));
        all.put("rows in two resources: Narayana with XA", by(narayana, () -> {
            insert(one, 0);
            insert(other, 0);
        }));
        return all;
    }

    private void floor() throws IOException, SQLException {
        try (Connection connection = plain.getConnection()) {
            connection.setAutoCommit(false);
            insert(connection, 0);
            written += file.write(record.clear(), written % FILE_BYTES);
            file.force(false);
            connection.commit();
        }
    }

    @Atomic
    private static void pay(Account to, Runnable row) {
        row.run();
        to.deposit(1);
    }

    private static Call bySpring(DataSource database, Runnable body) {
        TransactionTemplate template = new TransactionTemplate(new DataSourceTransactionManager(database));
        return () -> template.executeWithoutResult(status -> body.run());
    }

    private static Call by(TransactionManager manager, Runnable body) {
        return () -> {
            manager.begin();
            body.run();
            manager.commit();
        };
    }

    private static void insert(DataSource database, int cents) {
        try (Connection connection = database.getConnection()) {
            insert(connection, cents);
        } catch (SQLException e) {
            throw new IllegalStateException(e);
        }
    }

    private static void insert(Connection connection, int cents) throws SQLException {
        try (PreparedStatement insert = connection.prepareStatement(INSERT)) {
            insert.setInt(1, cents);
            insert.executeUpdate();
        }
    }

    private DataSource enlisting(Class<?> provider) throws SQLException {
        return pool(
                provider, new NarayanaTransactionIntegration(narayana, new TransactionSynchronizationRegistryImple()));
    }

    private DataSource pool(Class<?> provider, TransactionIntegration integration) throws SQLException {
        AgroalDataSource made = AgroalDataSource.from(new AgroalDataSourceConfigurationSupplier()
                .connectionPoolConfiguration(pool -> pool.maxSize(2)
                        .transactionIntegration(integration)
                        .connectionFactoryConfiguration(factory ->
                                factory.connectionProviderClass(provider).jdbcUrl(server.url()))));
        pools.add(made);
        return made;
    }

    /** Verifies that the measured transactions took effect. */
    void check() {
        Long rows = new JdbcTemplate(plain).queryForObject("select sum(cents) from ledger", Long.class);
        if (rows == null || rows != account.cents + beside.cents) {
            throw new IllegalStateException(
                    "the rows have " + rows + " cents, the objects have " + (account.cents + beside.cents));
        }
    }

    @Override
    public void close() throws IOException {
        Stores.of(Environment.system()).close();
        pools.forEach(AgroalDataSource::close);
        file.close();
    }
}
