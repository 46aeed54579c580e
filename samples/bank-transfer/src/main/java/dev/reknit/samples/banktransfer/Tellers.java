package dev.reknit.samples.banktransfer;

import dev.reknit.runtime.store.StoreException;
import java.io.PrintStream;
import java.sql.SQLException;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/** Threads that make random transfers until the process ends, and print the count of acknowledged transfers. */
final class Tellers implements Runnable {
    static final String BEGIN = "sum, transfers, and accounts that the ledger has otherwise: ";
    private static final int MAX_CENTS = 30_000;

    private final @Nullable Ledger ledger;
    private final Bank bank;
    private final AtomicLong acknowledged;
    private final PrintStream out;
    private final SplittableRandom random = new SplittableRandom();

    private Tellers(@Nullable Ledger ledger, Bank bank, AtomicLong acknowledged, PrintStream out) {
        this.ledger = ledger;
        this.bank = bank;
        this.acknowledged = acknowledged;
        this.out = out;
    }

    /**
     * Prints the recovered state and starts the threads.
     *
     * @param ledger null for none
     */
    static void start(int threads, @Nullable Ledger ledger, PrintStream out) throws SQLException {
        Bank bank = new Bank();
        long before = bank.transfers();
        out.println(BEGIN + bank.sum() + " " + before + " " + (ledger == null ? 0 : bank.differing(ledger)));
        AtomicLong acknowledged = new AtomicLong(before);
        for (int i = 0; i < threads; i++) {
            new Thread(new Tellers(ledger, bank, acknowledged, out), "teller " + i).start();
        }
    }

    @Override
    public void run() {
        while (true) {
            int from = random.nextInt(Bank.ACCOUNTS);
            int to = (from + 1 + random.nextInt(Bank.ACCOUNTS - 1)) % Bank.ACCOUNTS;
            try {
                Bank.transfer(ledger, bank.account(from), bank.account(to), random.nextInt(MAX_CENTS));
                out.println(acknowledged.incrementAndGet());
            } catch (SQLException | StoreException databaseIsDown) {
                // The transfer failed and was rolled back, so no money was moved.
            } catch (InsufficientFundsException nothingMoved) {
                // The payee's deposit was rolled back; the check of the total verifies that.
            }
        }
    }
}
