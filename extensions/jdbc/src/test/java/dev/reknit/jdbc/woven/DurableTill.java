package dev.reknit.jdbc.woven;

import dev.reknit.Atomic;
import dev.reknit.jdbc.Till;

/** Has one durable account. */
public final class DurableTill implements Till {
    private final Account account;

    public DurableTill() {
        this("till");
    }

    private DurableTill(String owner) {
        account = new Account(owner);
    }

    @Override
    public Till other(String owner) {
        return new DurableTill(owner);
    }

    @Override
    @Atomic(lockTimeout = 1)
    public void atomically(Runnable body) {
        body.run();
    }

    @Override
    @Atomic
    public void atomicallyOrThrow(Runnable body) throws Exception {
        body.run();
        throw new Exception("checked");
    }

    @Override
    public long deposit(long amount) {
        return account.deposit(amount);
    }

    @Override
    public long balance() {
        return account.balance();
    }
}
