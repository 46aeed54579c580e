package dev.reknit.jdbc.connection;

import java.sql.SQLException;
import javax.sql.DataSource;

/**
 * Opens one connection beyond an exhausted HikariCP pool, with the pool's current settings and credentials. The threads
 * that hold the pool's connections may all be waiting for a lock or a store, which then cannot wait for them. Uses
 * reflection, because HikariCP is optional.
 */
public final class HikariOverflow {
    private static final String POOL = "com.zaxxer.hikari.HikariDataSource";

    private HikariOverflow() {}

    /** Subclasses and wrappers do not count: they may change where a connection leads. */
    public static boolean supports(DataSource pool) {
        return pool.getClass().getName().equals(POOL);
    }

    static Session open(DataSource pool) throws Exception {
        Class<?> type = pool.getClass();
        DataSource copy = (DataSource) type.getConstructor().newInstance();
        type.getMethod("copyStateTo", type.getSuperclass()).invoke(pool, copy);
        type.getMethod("setPoolName", String.class).invoke(copy, "reknit-overflow");
        type.getMethod("setMaximumPoolSize", int.class).invoke(copy, 1);
        type.getMethod("setMinimumIdle", int.class).invoke(copy, 1);
        type.getMethod("setLeakDetectionThreshold", long.class).invoke(copy, 0);
        type.getMethod("setRegisterMbeans", boolean.class).invoke(copy, false);
        try {
            return Session.of(copy.getConnection()).closing((AutoCloseable) copy);
        } catch (SQLException | RuntimeException e) {
            ((AutoCloseable) copy).close();
            throw e;
        }
    }
}
