package com.acme;

import dev.reknit.*;
import java.util.*;
import java.util.function.*;

/** A failed call creates an object that outlasts it in a repository, where another thread modifies it. */
public class Registered {
    @Ephemeral
    private final List<Account> repository = new ArrayList<>();

    static class Account {
        private final Map<String, Integer> items = new HashMap<>();
        private int balance;

        @Checkpointed
        synchronized void open() {
            deposit(1);
            add(1);
        }

        synchronized void deposit(int amount) {
            balance += amount;
        }

        private void add(int count) {
            items.merge("tea", count, Integer::sum);
        }
    }

    @Checkpointed
    void register(Consumer<Account> otherThread) throws InterruptedException {
        Account account = new Account();
        repository.add(account);
        account.open();
        Thread thread = new Thread(() -> otherThread.accept(account));
        thread.start();
        thread.join();
        throw new IllegalStateException();
    }

    static void print(String name, Consumer<Account> otherThread) throws InterruptedException {
        Registered bank = new Registered();
        try {
            bank.register(otherThread);
        } catch (IllegalStateException failure) {
            Account account = bank.repository.get(0);
            System.out.println(name + ": " + failure.getSuppressed().length + " " + account.balance + account.items);
        }
    }

    public static void main(String[] args) throws InterruptedException {
        print("no write", account -> {});
        print("field", account -> account.deposit(10));
        print("key", account -> account.add(10));
    }
}
