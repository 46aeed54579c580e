package dev.reknit.jdbc;

import static dev.reknit.runtime.Guard.policy;

import dev.reknit.Locked;
import dev.reknit.LockedException;
import dev.reknit.jdbc.transaction.Decisions;
import dev.reknit.runtime.Environment;
import dev.reknit.runtime.Guard;
import dev.reknit.runtime.atomic.Decider;
import dev.reknit.runtime.atomic.Deciders;
import dev.reknit.runtime.atomic.OuterTransaction;
import dev.reknit.runtime.lock.Lease;
import dev.reknit.runtime.store.Folder;
import dev.reknit.runtime.store.FolderStore;
import dev.reknit.runtime.store.FolderStoreSettings;
import dev.reknit.runtime.store.LogSettings;
import dev.reknit.runtime.store.Store;
import dev.reknit.runtime.store.Stores;
import dev.reknit.testkit.RecordedEvents;
import dev.reknit.testkit.VirtualTime;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import javax.sql.DataSource;

/** One run of an application that keeps the same sum in a durable object and in a database. */
public final class Program implements AutoCloseable {
    /** Most of the time of a test would go into filling a segment with zeros. */
    private static final FolderStoreSettings SMALL =
            FolderStoreSettings.DEFAULTS.withLog(LogSettings.DEFAULTS.withSegmentBytes(32 << 10));

    public final Environment environment;
    public final RecordedEvents events = new RecordedEvents();
    public final AtomicDataSource database;
    public final Till till;
    private final Environment.Binding bound;
    private boolean ended;

    /** @param folder where its objects are */
    public Program(Folder folder, DataSource database) {
        this(folder, database, null);
    }

    /** @param defect alters how recovery asks for outcomes; null for none */
    public Program(Folder folder, DataSource database, UnaryOperator<Decider> defect) {
        this(() -> FolderStore.open(folder, SMALL), database, defect);
    }

    public Program(Supplier<Store> store, DataSource database, UnaryOperator<Decider> defect) {
        VirtualTime time = VirtualTime.autoAdvancing();
        environment = new Environment(time, time, null);
        environment.add(events);
        bound = environment.bind();
        boolean begun = false;
        try {
            Stores.of(environment).bind("default", store.get());
            if (defect != null) {
                Deciders.of(environment).add(new Defective(database, defect));
            }
            this.database = AtomicDataSource.of(database);
            till = WovenClasses.make(Till.class, "DurableTill");
            begun = true;
        } finally {
            if (!begun) {
                Stores.of(environment).close();
                bound.close();
            }
        }
    }

    private record Defective(DataSource database, UnaryOperator<Decider> defect) implements Deciders.Source {
        @Override
        public OuterTransaction current() {
            return null;
        }

        @Override
        public Decider find(String name) {
            return defect.apply(Decisions.search(database, name, 30_000));
        }
    }

    public static void createLedger(DataSource database) {
        run(database, "create table if not exists ledger (amount bigint not null check (amount < 1000))");
    }

    /** Executes a statement on a separate connection. */
    public static void run(DataSource database, String sql) {
        try (Connection connection = database.getConnection()) {
            run(connection, sql);
        } catch (SQLException e) {
            throw new IllegalStateException(e);
        }
    }

    public static void run(Connection connection, String sql) throws SQLException {
        try (Statement statement = connection.createStatement()) {
            boolean unused = statement.execute(sql);
        }
    }

    /** Writes a row in the current transaction, if any. */
    public void enter(long amount) {
        run(database, "insert into ledger values (" + amount + ")");
    }

    /** Adds to the rows and the object in an atomic method. */
    public void pay(long amount) {
        till.atomically(() -> {
            enter(amount);
            till.deposit(amount);
        });
    }

    public void locked(Runnable body) {
        Guard.of("report", policy(Locked.class).with(Locked::value, "report").with(Locked::maxWait, 0))
                .run(body::run);
    }

    /** Returns whether that lock is unavailable to others. */
    public boolean isLocked() {
        try {
            Lease.without(() -> locked(() -> {}));
            return false;
        } catch (LockedException held) {
            return true;
        }
    }

    /** Returns the sum of all committed rows. */
    public static long sum(DataSource database) {
        try (Connection connection = database.getConnection();
                Statement statement = connection.createStatement();
                ResultSet rows = statement.executeQuery("select coalesce(sum(amount), 0) from ledger")) {
            rows.next();
            return rows.getLong(1);
        } catch (SQLException e) {
            throw new IllegalStateException(e);
        }
    }

    /** Shuts down cleanly. */
    @Override
    public void close() {
        if (!ended) {
            Stores.of(environment).close();
            vanish();
        }
    }

    /** Stops abruptly, like a killed process. */
    public void vanish() {
        if (!ended) {
            ended = true;
            bound.close();
        }
    }

    /** Returns the data source that the application has wrapped. */
    public DataSource pool() {
        return database.source().target();
    }
}
