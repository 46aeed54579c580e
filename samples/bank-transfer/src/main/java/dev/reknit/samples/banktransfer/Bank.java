package dev.reknit.samples.banktransfer;

import dev.reknit.Atomic;
import dev.reknit.CheckpointDeadlockException;
import dev.reknit.LockTimeoutException;
import dev.reknit.Retry;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** A set of accounts and the transfers between them. Transfers are atomic, so the total balance never changes. */
final class Bank {
    static final int ACCOUNTS = 50;
    static final long SUM = 1_000_000;

    private final List<Account> accounts =
            IntStream.range(0, ACCOUNTS).mapToObj(Account::new).toList();

    /** Recovers the accounts that the last process left, or funds them on the first start. */
    Bank() {
        if (transfers() == 0) {
            found(accounts);
        }
    }

    /** Funds all accounts or none, so a crash leaves no partial setup behind. */
    @Atomic
    private static void found(List<Account> accounts) {
        for (Account each : accounts) {
            each.deposit(SUM / ACCOUNTS);
        }
    }

    /**
     * Transfers money, and records the transfer in the ledger if there is one.
     *
     * @throws SQLException if the ledger cannot be written; the transfer is rolled back
     * @throws InsufficientFundsException if the payer's balance is too low; both accounts are rolled back, including
     *     the payee's, which was already credited
     */
    @Atomic
    @Retry(
            maxRetries = 10,
            retryOn = {CheckpointDeadlockException.class, LockTimeoutException.class, SQLException.class})
    static void transfer(@Nullable Ledger ledger, Account from, Account to, long cents) throws SQLException {
        to.deposit(cents);
        if (ledger != null) {
            ledger.enter(from.number(), to.number(), cents);
        }
        from.withdraw(cents);
    }

    Account account(int number) {
        return accounts.get(number);
    }

    long sum() {
        return accounts.stream().mapToLong(Account::cents).sum();
    }

    /** Returns the number of accounts whose balance disagrees with the ledger. */
    long differing(Ledger ledger) throws SQLException {
        Map<Integer, Long> changes = ledger.changes();
        return accounts.stream()
                .filter(each -> each.cents() != SUM / ACCOUNTS + changes.getOrDefault(each.number(), 0L))
                .count();
    }

    /** Returns the number of transfers. Two initial deposits count as one transfer. */
    long transfers() {
        return accounts.stream().mapToLong(Account::transfers).sum() / 2;
    }
}
