package dev.reknit.jdbc.lease;

import static dev.reknit.runtime.Guard.policy;

import dev.reknit.Durability;
import dev.reknit.Locked;
import dev.reknit.LockedException;
import dev.reknit.runtime.Environment;
import dev.reknit.runtime.Guard;
import dev.reknit.runtime.lock.Lease;
import dev.reknit.runtime.store.Store;
import dev.reknit.runtime.store.StoreException;
import dev.reknit.runtime.store.Stores;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.Scanner;

/**
 * A process that holds a lock until it reads 0. For any other number it writes to a store and, with its token, to a
 * row, and prints which writes succeeded.
 */
public final class LockHolder {
    public static final Guard REPORT = Guard.of(
            "report", policy(Locked.class).with(Locked::value, "report").with(Locked::maxWait, 120));

    private LockHolder() {}

    public static void configure(Environment environment, String url) {
        environment.configuration().set("reknit.locks.type", "jdbc");
        environment.configuration().set("reknit.locks.url", url);
        environment.configuration().set("reknit.locks.lease", "3s");
    }

    public static void main(String[] arguments) throws Exception {
        configure(Environment.system(), arguments[0]);
        Environment.system().configuration().set("reknit.store.default.folder", arguments[1]);
        Store store = Stores.of(Environment.system()).named("default");
        Scanner numbers = new Scanner(System.in);
        try (Connection connection = DriverManager.getConnection(arguments[0])) {
            REPORT.call(() -> {
                while (numbers.nextInt() != 0) {
                    System.out.println("store " + write(store) + ", row " + write(connection));
                }
                return true;
            });
        } catch (LockedException lost) {
            System.out.println(lost.getMessage());
        }
    }

    private static boolean write(Store store) {
        try {
            return store.append(1, buffer -> {}, Durability.SYNC) > 0;
        } catch (StoreException refused) {
            return false;
        }
    }

    public static boolean write(Connection connection) throws SQLException {
        try (Statement statement = connection.createStatement()) {
            return statement.executeUpdate(
                            "update report set token = " + Lease.token() + " where token <= " + Lease.token())
                    > 0;
        }
    }
}
