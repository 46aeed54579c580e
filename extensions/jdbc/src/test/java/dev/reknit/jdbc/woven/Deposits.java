package dev.reknit.jdbc.woven;

import dev.reknit.runtime.durable.Checkpoints;
import java.util.function.LongBinaryOperator;

/** Makes each deposit on an account that it constructs and releases, and prints the balance. */
public final class Deposits implements LongBinaryOperator {
    @Override
    public long applyAsLong(long owner, long amount) {
        Account account = new Account("owner " + owner);
        try {
            return account.deposit(amount);
        } finally {
            Checkpoints.release(account);
        }
    }
}
