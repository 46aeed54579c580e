package com.acme.released;

import dev.reknit.Atomic;
import dev.reknit.Locked;
import dev.reknit.runtime.lock.Lease;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import javax.sql.DataSource;

/** Atomic calls and locks. */
final class Teller {
    private Teller() {}

    @Atomic
    static long pay(Shop shop, Account account) {
        return account.deposit(-shop.settle());
    }

    @Atomic
    static long reward(Account account, Audit audit) {
        audit.note("rewarded " + account);
        return account.deposit(1);
    }

    @Atomic
    static long book(Account account, DataSource database) throws SQLException {
        try (Connection connection = database.getConnection();
                Statement statement = connection.createStatement()) {
            statement.executeUpdate("insert into booking values (10)");
        }
        return account.deposit(10);
    }

    /** Runs a task under a lock, and returns the fencing token. */
    @Locked("till")
    static long locked(Runnable task) {
        task.run();
        return Lease.token();
    }
}
