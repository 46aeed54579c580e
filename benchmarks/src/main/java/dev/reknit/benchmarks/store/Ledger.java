package dev.reknit.benchmarks.store;

import java.nio.file.Path;

/** Two durable accounts. The changes of a call are fsynced when it returns. */
public interface Ledger extends AutoCloseable {
    /** Changes one account. */
    void deposit(long cents);

    /** Changes both accounts atomically. */
    void transfer(long cents);

    @Override
    void close();

    /** Opens an empty ledger. */
    static Ledger open(String by, Path folder) {
        return switch (by) {
            case "Reknit" -> new ReknitLedger(folder);
            case "Narayana" -> new NarayanaLedger();
            case "SQLite" -> SqlLedger.ofSQLite(folder);
            case "H2" -> SqlLedger.ofH2(folder);
            default -> throw new IllegalArgumentException("by = " + by);
        };
    }
}
