package dev.reknit.jdbc.woven;

import dev.reknit.Atomic;
import dev.reknit.Checkpointed;
import dev.reknit.Journaled;
import dev.reknit.Key;
import dev.reknit.jdbc.Program;
import javax.sql.DataSource;

/** An account that counts its changes, so that a test can order what processes have seen. */
@Checkpointed
public class SharedAccount {
    @Key
    private final int number;

    private long cents;
    private long centsWithRows;
    private long changes;

    public SharedAccount(int number) {
        this.number = number;
    }

    /** Returns the numbers of these changes in both accounts. Inserts rows, unless the database is null. */
    @Atomic(lockTimeout = 60)
    public static long[] transfer(SharedAccount from, SharedAccount to, long cents, DataSource database) {
        long[] numbers = {from.add(-cents, database != null), to.add(cents, database != null)};
        if (database != null) {
            Program.run(
                    database,
                    "insert into entry values (" + from.number + ", " + -cents + "), (" + to.number + ", " + cents
                            + ")");
        }
        return numbers;
    }

    @Journaled
    public long add(long amount, boolean hasRow) {
        cents += amount;
        centsWithRows += hasRow ? amount : 0;
        return ++changes;
    }

    public long cents() {
        return cents;
    }

    public long centsWithRows() {
        return centsWithRows;
    }

    public long changes() {
        return changes;
    }
}
