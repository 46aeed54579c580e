package dev.reknit.jdbc.transaction;

import dev.reknit.jdbc.connection.Connections;
import dev.reknit.jdbc.connection.Database;
import dev.reknit.jdbc.connection.DirectConnections;
import dev.reknit.jdbc.connection.DirectConnections.Opener;
import dev.reknit.jdbc.connection.HikariOverflow;
import dev.reknit.jdbc.connection.NetworkDeadline;
import dev.reknit.jdbc.connection.StorePool;
import dev.reknit.jdbc.folder.JdbcFolder;
import dev.reknit.jdbc.sql.DatabaseNames;
import dev.reknit.jdbc.sql.JdbcSettings;
import dev.reknit.jdbc.sql.Sql;
import dev.reknit.jdbc.sql.SqlAdvice;
import dev.reknit.runtime.Environment;
import dev.reknit.runtime.atomic.AtomicUnit;
import dev.reknit.runtime.atomic.Decider;
import dev.reknit.runtime.atomic.Deciders;
import dev.reknit.runtime.atomic.OuterTransaction;
import dev.reknit.runtime.event.Site;
import dev.reknit.runtime.internal.SqlCondition;
import dev.reknit.runtime.internal.TransactionFailures;
import dev.reknit.runtime.internal.TransactionFailures.Reason;
import dev.reknit.runtime.lock.LeaseRegistry;
import dev.reknit.runtime.state.PoolOrder;
import dev.reknit.runtime.store.StoreException;
import dev.reknit.runtime.time.Clock;
import java.io.IOException;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import java.util.WeakHashMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;

/**
 * The state behind one {@code AtomicDataSource}: its pool, its decision tables, and the transactions that threads have
 * begun on it. Thread-safe.
 */
public final class TransactionSource implements TransactionFailures.Source {
    private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(250);

    private final DataSource facade;
    private final DataSource target;
    private final Environment environment;
    private final DecisionTables tables;
    private final Deciders deciders;
    private final Registry registry;
    private final PoolOrder pools;
    private final int commitTimeoutMillis;
    private final Map<String, Decisions> searched = new ConcurrentHashMap<>();
    private final @Nullable SpringConnections spring = SpringConnections.find();
    private final Set<Site> isolatingMethods = ConcurrentHashMap.newKeySet();
    private final ConnectionOrder order;
    private final ForeignTransactions foreign;
    private final Transactions transactions = new Transactions();

    /** The deciders of the other environments that know this source; see {@link #registerAsGuest}. */
    private final Set<Deciders> hosts = Collections.synchronizedSet(Collections.newSetFromMap(new WeakHashMap<>(2)));

    /** Connections on which a thread has begun a transaction by itself, the latest first. */
    private final ThreadLocal<Deque<JoinedConnection>> begun = ThreadLocal.withInitial(ArrayDeque::new);

    /** The tasks that let lazy proxies begin their transactions. */
    public final List<Runnable> beforeJoining = new CopyOnWriteArrayList<>();

    /** Whether connections come with auto-commit off. */
    private volatile boolean beginsTransactions;

    private volatile boolean isRetired;

    private volatile boolean isShared;

    private volatile boolean isPrimary = true;

    /** Set if this data source stores the decisions of a Jakarta manager's transactions. */
    private volatile @Nullable Coordinator coordinator;

    /** @param facade the data source as the application knows it */
    public TransactionSource(DataSource facade, DataSource target, Environment environment) {
        JdbcSettings settings =
                JdbcSettings.of(environment, Thread.currentThread().getContextClassLoader());
        this.facade = facade;
        this.target = target;
        this.environment = environment;
        this.deciders = Deciders.of(environment);
        this.registry = Registry.of(environment);
        this.pools = PoolOrder.of(environment);
        this.commitTimeoutMillis = settings.commitTimeoutMillis();
        this.tables = new DecisionTables(this, settings.createsTables());
        this.order = new ConnectionOrder(this, target);
        this.foreign = new ForeignTransactions(target, spring);
    }

    /** The sources of one environment, the latest first. */
    private record Registry(List<TransactionSource> sources) {
        static Registry of(Environment environment) {
            return environment.part(Registry.class, _ -> new Registry(new CopyOnWriteArrayList<>()));
        }

        boolean hasBegun() {
            for (TransactionSource each : sources) {
                if (!each.begun.get().isEmpty()) {
                    return true;
                }
            }
            return false;
        }
    }

    /** Returns the sources of an environment whose pools are open, the latest first. */
    public static List<TransactionSource> all(Environment environment) {
        return List.copyOf(Registry.of(environment).sources());
    }

    /** Registers this source, so that atomic calls, locks and workflows find its transactions. */
    public void register() {
        deciders.add(transactions);
        LeaseRegistry.of(environment).watch(this::atEnd);
        pools.add(order);
        registry.sources().add(0, this);
        if (belongsTo(Environment.system())) {
            share();
        }
    }

    /**
     * Registers the connections of a store as the last source. The application never sees them, but they let a run
     * commit with an atomic call if no data source of the application leads to the store.
     */
    static TransactionSource ofStore(StorePool pool, Environment environment) {
        TransactionSource source = new TransactionSource(pool, pool, environment);
        source.isPrimary = false;
        source.deciders.add(source.transactions);
        source.registry.sources().add(source);
        return source;
    }

    /** Returns whether this source has the connections {@linkplain #ofStore of a store}. */
    public boolean isOfStore() {
        return target instanceof StorePool;
    }

    /** Returns whether calls expect to use this source before they have asked it for a connection. */
    boolean isPrimary() {
        return isPrimary;
    }

    public void setPrimary(boolean is) {
        isPrimary = is;
    }

    /** Removes this source from {@link #all}, because its pool is closing. */
    public void retire() {
        isRetired = true;
        registry.sources().remove(this);
        pools.remove(order);
        Deciders.share(transactions, false);
        if (isOfStore()) {
            deciders.remove(transactions);
        }
    }

    public boolean belongsTo(Environment other) {
        return deciders == Deciders.of(other);
    }

    private boolean atEnd(Runnable task) {
        Coordinator manager = coordinator;
        return (manager != null && manager.atEnd(task)) || begun.get().stream().anyMatch(each -> each.atEnd(task));
    }

    /** This source's transactions as the runtime sees them. */
    private final class Transactions implements Deciders.Source {
        @Override
        public @Nullable OuterTransaction current() {
            if (isOfStore()) {
                return null;
            }
            // A retired source ignores its manager, because a newer source may have wrapped the same manager.
            Coordinator manager = isRetired ? null : coordinator;
            OuterTransaction managed = manager == null ? null : manager.current();
            if (managed != null) {
                return managed;
            }
            Deque<JoinedConnection> own = begun.get();
            if (own.isEmpty() && spring != null) {
                spring.take(facade);
            }
            beforeJoining.forEach(Runnable::run);
            while (!own.isEmpty() && !own.peek().isInTransaction()) {
                own.pop(); // Another thread has closed the connection.
            }
            JoinedConnection latest = own.peek();
            try {
                return latest == null || latest.isSuspended() ? null : latest.begunTransaction();
            } catch (SQLException broken) {
                throw new StoreException(
                        "An atomic method was not called, because it cannot join the surrounding transaction: "
                                + broken.getMessage() + ". If the connection is broken, close it and begin again.",
                        broken);
            }
        }

        @Override
        public boolean isReadOnly() {
            JoinedConnection latest = latest();
            return (latest != null && latest.isDeclaredReadOnly()) || (spring != null && spring.isReadOnly());
        }

        @Override
        public void rejectForeignTransaction(Site method) {
            // A connection that still has auto-commit off belongs to a Spring transaction that has completed.
            if (!isRetired && !isOfStore() && !registry.hasBegun()) {
                foreign.reject(method, coordinator() != null);
            }
        }

        @Override
        public @Nullable Decider find(String name) {
            Decisions found = searched.get(name);
            if (found == null) {
                found = Decisions.search(target, name, commitTimeoutMillis);
                if (found != null) {
                    searched.put(name, found);
                }
            }
            return found;
        }
    }

    /** Asks on another connection whether an object transaction has committed. */
    boolean isCommitted(String database, UUID unit) {
        Clock clock = Environment.current().clock();
        long deadline = clock.nanoTime() + TimeUnit.MILLISECONDS.toNanos(commitTimeoutMillis);
        while (true) {
            try {
                return Objects.requireNonNull(deciders.find(database)).isCommitted(unit);
            } catch (StoreException unreachable) {
                if (deadline - clock.nanoTime() <= PAUSE_NANOS) {
                    throw unreachable;
                }
                try {
                    clock.sleep(PAUSE_NANOS);
                } catch (InterruptedException stop) {
                    Thread.currentThread().interrupt();
                    throw unreachable;
                }
            }
        }
    }

    /** As {@link SpringConnections#watchCompletion}. */
    @Nullable
    BooleanSupplier watchCompletion() {
        return spring == null ? null : spring.watchCompletion();
    }

    /** As {@link SpringConnections#watchSuspension}. */
    BooleanSupplier watchSuspension() {
        return spring == null ? () -> false : spring.watchSuspension();
    }

    /** Returns the connection on which this thread has last begun a transaction, or null. */
    @Nullable
    JoinedConnection latest() {
        return begun.get().peek();
    }

    /** As {@link SpringConnections#isWithoutTransaction}. */
    boolean isWithoutTransaction() {
        return spring != null && spring.isWithoutTransaction();
    }

    boolean isOneOfSeveral() {
        return deciders.size() > 1;
    }

    NetworkDeadline deadline(Connection connection) {
        return NetworkDeadline.on(connection, commitTimeoutMillis);
    }

    <T> T bounded(Connection connection, Sql.Work<T> work) throws SQLException {
        try (NetworkDeadline deadline = deadline(connection)) {
            return work.run(connection);
        }
    }

    /** Runs work on a second connection, outside of the transaction of this thread. */
    public <T> T outside(Sql.Work<T> work) throws SQLException {
        Coordinator manager = coordinator();
        if (manager != null) {
            order.release();
            return manager.outside(this, work);
        }
        // Borrowing a connection this way works even if the pool is exhausted. It is safe because a HikariCP pool has
        // no tenants.
        if (HikariOverflow.supports(target)) {
            try (Database database = Decisions.borrow(target, commitTimeoutMillis)) {
                return database.execute((connection, again) -> work.run(connection));
            } catch (IOException failure) {
                throw new SQLException(failure.getMessage(), failure);
            }
        }
        try (Connection connection = order.open(null)) {
            return work.run(connection);
        }
    }

    public synchronized void coordinatedBy(Coordinator manager) {
        if (coordinator != null) {
            throw new IllegalStateException(
                    this + " has a transaction manager already. Create its JakartaTransactions once");
        }
        coordinator = manager;
    }

    /** Returns this source's Jakarta manager, or else the manager of another data source; null if there is none. */
    @Nullable
    Coordinator coordinator() {
        Coordinator found = coordinator;
        for (TransactionSource each : registry.sources()) {
            found = found == null ? each.coordinator : found;
        }
        return found;
    }

    ConnectionOrder order() {
        return order;
    }

    /** Returns the atomic methods that have set an isolation level after a shared store had begun their transaction. */
    Set<Site> isolatingMethods() {
        return isolatingMethods;
    }

    ForeignTransactions foreign() {
        return foreign;
    }

    public DataSource target() {
        return target;
    }

    public DecisionTables tables() {
        return tables;
    }

    boolean beginsTransactions() {
        return beginsTransactions;
    }

    /** Inspects a new connection of the pool, and returns its auto-commit mode. Closes it if that fails. */
    boolean opened(Connection connection) throws SQLException {
        try {
            boolean autoCommit = connection.getAutoCommit();
            beginsTransactions = !autoCommit;
            tables.prepareIfWanted(connection);
            return autoCommit;
        } catch (SQLException broken) {
            Connections.drop(connection);
            throw broken;
        }
    }

    /** Records that this thread has turned auto-commit off on a connection. */
    void begun(JoinedConnection by) {
        begun.get().push(by);
        Environment caller = Environment.current();
        if (caller != environment) {
            registerAsGuest(caller);
        }
    }

    /**
     * Lets the calls of a test's environment join the transactions of a source that was created outside of that test.
     * The system environment takes no guests, since it would keep them after their pools have closed.
     */
    private void registerAsGuest(Environment host) {
        Deciders ofHost = Deciders.of(host);
        if (!isOfStore() && ofHost != deciders && ofHost != Deciders.of(Environment.system()) && hosts.add(ofHost)) {
            ofHost.add(transactions);
            LeaseRegistry.of(host).watch(this::atEnd);
        }
    }

    /** Lets each test's environment ask this source for outcomes, also before it has used a connection. */
    private void share() {
        if (!isShared && !isRetired && !isOfStore()) {
            isShared = true;
            Deciders.share(transactions, true);
        }
    }

    /** Records that this thread will begin no further transaction on a connection. */
    void ended(JoinedConnection by) {
        begun.get().remove(by);
    }

    /** Returns a connection as the application gets it. */
    public Connection getConnection() throws SQLException {
        return open(this::borrow, () -> order.open(null));
    }

    /** Returns a connection of the pool as it is. */
    public Connection borrow() throws SQLException {
        return DirectConnections.open(target::getConnection);
    }

    /** As {@link #getConnection}, for another user of the database. */
    public Connection open(Opener opener) throws SQLException {
        return open(opener, () -> order.open(opener));
    }

    private Connection open(Opener direct, Opener ordered) throws SQLException {
        Environment caller = Environment.current();
        if (caller != environment && caller != Environment.system()) {
            share(); // One test has created this source, as by initializing a class, and another one uses it.
        }
        Coordinator manager = coordinator();
        try {
            Connection managed = manager == null ? null : manager.connection(this, direct);
            return managed != null ? managed : JoinedConnection.open(this, ordered);
        } catch (SQLException failure) {
            noteIfOutage(failure, Reason.NO_CONNECTION);
            throw failure;
        }
    }

    /**
     * Records that an atomic call has lost its connection or got none, and returns whether that is so. An expired
     * transaction is no outage, because it would expire again.
     */
    boolean noteIfOutage(SQLException failure, Reason reason) {
        SqlCondition condition = SqlAdvice.condition(failure);
        boolean isOutage = AtomicUnit.current() != null
                && condition.isConnectionFailure()
                && condition != SqlCondition.TRANSACTION_EXPIRED;
        if (isOutage) {
            TransactionFailures.add(failure, this, reason);
        }
        return isOutage;
    }

    @Override
    public boolean holds(@Nullable Object files) {
        return files instanceof JdbcFolder folder && folder.borrowsFrom(target);
    }

    @Override
    public String toString() {
        return "AtomicDataSource[" + DatabaseNames.of(target.toString()) + "]";
    }
}
