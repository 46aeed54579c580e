package dev.reknit.jdbc.woven;

import java.util.function.LongUnaryOperator;

/** Makes deposits on one account, which it constructs once and retains. */
public final class Kept implements LongUnaryOperator {
    private Account account;

    @Override
    public long applyAsLong(long amount) {
        if (account == null) {
            account = new Account("owner 1");
        }
        return account.deposit(amount);
    }
}
