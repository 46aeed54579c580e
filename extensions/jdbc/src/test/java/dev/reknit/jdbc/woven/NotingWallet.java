package dev.reknit.jdbc.woven;

import dev.reknit.Atomic;
import dev.reknit.Checkpointed;
import dev.reknit.Journaled;
import dev.reknit.Key;
import dev.reknit.jdbc.Wallet;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import javax.sql.DataSource;

/** Keeps its amounts in a part that is copied. */
@Checkpointed
public class NotingWallet implements Wallet {
    @Key
    private final String key;

    private final StringBuilder notes = new StringBuilder();
    private int size;

    public NotingWallet(String key) {
        this.key = key;
    }

    /** Uses JDBC in woven code, as the guide does. */
    @Atomic
    public static void pay(Wallet wallet, DataSource database, long amount) throws SQLException {
        wallet.add(amount);
        try (Connection connection = database.getConnection();
                Statement statement = connection.createStatement()) {
            statement.execute("insert into ledger values (" + amount + ")");
        }
    }

    @Override
    @Journaled
    public long add(long amount) {
        addUnjournaled(amount);
        return amounts().stream().mapToLong(each -> each).sum();
    }

    @Override
    public void addUnjournaled(long amount) {
        notes.append(amount).append('\n');
        size++;
    }

    @Override
    public List<Long> amounts() {
        return notes.toString().lines().map(Long::valueOf).toList();
    }

    @Override
    public int size() {
        return size;
    }
}
