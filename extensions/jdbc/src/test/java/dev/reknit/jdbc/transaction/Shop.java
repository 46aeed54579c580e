package dev.reknit.jdbc.transaction;

import static dev.reknit.runtime.Guard.policy;

import com.zaxxer.hikari.HikariDataSource;
import dev.reknit.Locked;
import dev.reknit.jdbc.AtomicDataSource;
import dev.reknit.jdbc.DataSources;
import dev.reknit.jdbc.JakartaTransactions;
import dev.reknit.jdbc.Till;
import dev.reknit.jdbc.WovenClasses;
import dev.reknit.runtime.Environment;
import dev.reknit.runtime.Guard;
import dev.reknit.runtime.Reknit;
import dev.reknit.runtime.store.Store;
import dev.reknit.runtime.store.Stores;
import dev.reknit.runtime.time.SystemTime;
import dev.reknit.testkit.RecordedEvents;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.hibernate.SessionFactory;
import org.hibernate.resource.transaction.spi.TransactionStatus;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DataSourceTransactionManager;
import org.springframework.jdbc.datasource.SingleConnectionDataSource;
import org.springframework.transaction.jta.JtaTransactionManager;
import org.springframework.transaction.support.TransactionTemplate;

/** An application in real time that records each {@link Sale} in a row and in a till, in all supported ways. */
final class Shop implements AutoCloseable {
    static final int TILLS = 3;

    /** Every timeout: of the socket, the pool, the commit, the store, the lock and its lease. */
    static final Duration TIMEOUT = Duration.ofSeconds(2);

    static final List<String> SCHEMA = List.of(
            Sale.DDL,
            "insert into sale values (0, 0)", // Counts the locked sales.
            "create function place(bigint, bigint) returns bigint language sql as 'insert into sale values ($1, $2) returning id'");

    enum Access {
        JDBC,
        SPRING,
        HIBERNATE,
        JAKARTA
    }

    enum Write {
        UPDATE,
        BATCH,
        FUNCTION,
        RETURNING,
        ENTITY
    }

    enum Shape {
        METHOD_ALONE,
        TRANSACTION_AROUND,
        TRANSACTION_INSIDE
    }

    enum Ending {
        COMMIT,
        ROLLBACK,
        EXCEPTION
    }

    /** One transaction. It adds its id to a till, and stores the till's number in the row. */
    record Order(
            long id,
            int till,
            Access access,
            Write write,
            Shape shape,
            Ending ending,
            boolean locked,
            boolean withFailedCall) {
        static Order random(long id, Random random) {
            return new Order(
                    id,
                    random.nextInt(TILLS),
                    pick(Access.values(), random),
                    pick(Write.values(), random),
                    pick(Shape.values(), random),
                    random.nextBoolean() ? Ending.COMMIT : pick(Ending.values(), random),
                    random.nextInt(4) == 0,
                    random.nextInt(4) == 0);
        }

        static <T> T pick(T[] all, Random random) {
            return all[random.nextInt(all.length)];
        }
    }

    /** Thrown by the application on purpose. */
    static final class Intended extends RuntimeException {
        private static final long serialVersionUID = 1;
    }

    final Environment environment = new Environment(SystemTime.INSTANCE, SystemTime.INSTANCE, null);
    final RecordedEvents events = new RecordedEvents();
    final List<Till> tills = new ArrayList<>();
    private final AtomicDataSource database;
    private final AtomicDataSource enlisting;
    private final JakartaTransactions jakarta;
    private final SessionFactory hibernate;
    private final Guard lock = Guard.of(
            "sales", policy(Locked.class).with(Locked::value, "sales").with(Locked::maxWait, TIMEOUT.toSeconds()));

    Shop(HikariDataSource pool, Supplier<Store> store) {
        environment.add(events);
        environment.configuration().set("reknit.jdbc.commitTimeout", TIMEOUT.toSeconds() + "s");
        environment.configuration().set("reknit.locks.type", "jdbc");
        environment.configuration().set("reknit.locks.lease", TIMEOUT.toSeconds() + "s");
        try (Environment.Binding bound = environment.bind()) {
            DataSources.of(environment).register(DataSources.DEFAULT, pool);
            database = AtomicDataSource.of(pool);
            enlisting = AtomicDataSource.of(Narayana.enlisting(pool));
            jakarta = JakartaTransactions.of(Narayana.MANAGER, enlisting);
            hibernate = Sale.hibernate(database);
            Stores.of(environment).bind("default", store.get());
            Till first = WovenClasses.make(Till.class, "DurableTill");
            IntStream.range(0, TILLS).forEach(each -> tills.add(first.other("till " + each)));
        }
    }

    /** Returns whether the order was committed, and not rolled back on purpose. */
    boolean run(Order order) {
        Till till = tills.get(order.till);
        try (Environment.Binding bound = environment.bind()) {
            switch (order.shape) {
                case METHOD_ALONE ->
                    till.atomically(() -> {
                        sell(order, new JdbcTemplate(order.access == Access.JAKARTA ? enlisting : database), null);
                        if (order.ending == Ending.ROLLBACK) {
                            throw new Intended();
                        }
                    });
                case TRANSACTION_AROUND -> inTransaction(order, till::atomically);
                case TRANSACTION_INSIDE -> till.atomically(() -> inTransaction(order, Runnable::run));
            }
            return order.ending == Ending.COMMIT;
        } catch (Intended rolledBack) {
            return false;
        }
    }

    private void inTransaction(Order order, Consumer<Runnable> call) {
        boolean rollsBack = order.ending == Ending.ROLLBACK;
        switch (order.access) {
            case JDBC -> {
                try (Connection connection = database.getConnection()) {
                    connection.setAutoCommit(false);
                    call.accept(() -> sell(order, on(connection), null));
                    if (rollsBack) {
                        connection.rollback();
                    } else {
                        connection.commit();
                    }
                } catch (SQLException e) {
                    throw new IllegalStateException(e);
                }
            }
            case HIBERNATE ->
                hibernate.inSession(session -> {
                    session.beginTransaction();
                    try {
                        call.accept(() -> sell(order, session.doReturningWork(Shop::on), session));
                        if (!rollsBack) {
                            session.getTransaction().commit();
                        }
                    } finally {
                        if (session.getTransaction()
                                .getStatus()
                                .isOneOf(TransactionStatus.ACTIVE, TransactionStatus.MARKED_ROLLBACK)) {
                            session.getTransaction().rollback();
                        }
                    }
                });
            case SPRING, JAKARTA -> {
                boolean local = order.access == Access.SPRING;
                new TransactionTemplate(
                                local
                                        ? new DataSourceTransactionManager(database)
                                        : new JtaTransactionManager(jakarta, jakarta))
                        .executeWithoutResult(status -> {
                            call.accept(() -> sell(order, new JdbcTemplate(local ? database : enlisting), null));
                            if (rollsBack) {
                                status.setRollbackOnly();
                            }
                        });
            }
        }
    }

    private static JdbcTemplate on(Connection connection) {
        return new JdbcTemplate(new SingleConnectionDataSource(connection, true));
    }

    private void sell(Order order, JdbcTemplate sql, org.hibernate.Session session) {
        Till till = tills.get(order.till);
        if (order.locked) {
            lock.run(() -> count(sql, session));
        }
        String values = "(" + order.id + ", " + order.till + ")";
        switch (order.write) {
            case UPDATE -> sql.update("insert into sale values " + values);
            case BATCH -> sql.batchUpdate("insert into sale values " + values);
            case FUNCTION -> sql.queryForList("select place" + values);
            case RETURNING ->
                sql.queryForList("with s as (insert into sale values " + values + " returning id) table s");
            case ENTITY -> {
                if (session == null) {
                    sql.execute("insert into sale values " + values);
                } else {
                    session.persist(new Sale(order.id, order.till));
                }
            }
        }
        till.deposit(order.id);
        if (order.withFailedCall) {
            try {
                till.atomically(() -> {
                    sql.queryForList("select place(?, 0)", -order.id);
                    till.deposit(1);
                    throw new Intended();
                });
            } catch (Intended caught) {
                // The order continues without it.
            }
        }
        if (order.ending == Ending.EXCEPTION) {
            throw new Intended();
        }
    }

    /** Loses updates unless the lock excludes. */
    private static void count(JdbcTemplate sql, org.hibernate.Session session) {
        if (session == null) {
            long seen = sql.queryForObject("select amount from sale where id = 0", long.class);
            sql.update("update sale set amount = ? where id = 0", seen + 1);
        } else {
            session.find(Sale.class, 0L).amount++;
        }
    }

    @Override
    public void close() {
        try (Environment.Binding bound = environment.bind()) {
            hibernate.close();
            Reknit.shutdown();
        }
    }
}
