package dev.reknit.weaver.durable;

/** The callers' interface of {@link Accounts}. */
public interface Account {
    void deposit(int amount);

    /** Withdraws from this account, runs a task, and deposits into another. */
    void transfer(Account to, int amount, Runnable between);

    /** Waits for money, and takes it. */
    void await(int amount) throws InterruptedException;

    int balance();
}
