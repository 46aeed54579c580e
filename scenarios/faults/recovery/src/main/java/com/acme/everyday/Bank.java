package com.acme.everyday;

import dev.reknit.Checkpointed;
import dev.reknit.Journaled;
import dev.reknit.Key;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Accounts of two kinds. It refers to a catalogue that other banks refer to as well. */
@Checkpointed
public class Bank {
    /** The location of a bank. */
    enum Place {
        NORTH,
        SOUTH
    }

    @Key
    private final Place place;

    private final Catalog catalog;

    @Nullable
    private Catalog second;

    private final Map<String, Account> accounts = new TreeMap<>();

    Bank(Place place, Catalog catalog) {
        this.place = place;
        this.catalog = catalog;
    }

    @Journaled
    Account open(String owner, boolean saves) {
        return accounts.computeIfAbsent(owner, each -> saves ? new Account.Savings(each) : new Account.Current(each));
    }

    @Journaled
    void book(Account account, int day, long amount) {
        account.book(day, amount);
    }

    /** Credits the payee first, and then debits the payer, which may fail. */
    @Journaled
    void transfer(String from, String to, long amount) {
        open(to, false).book(0, amount);
        open(from, true).book(0, -amount);
    }

    @Journaled
    void close(String owner) {
        accounts.remove(owner);
    }

    /** Sets or clears a second reference to the catalogue, without journaling. */
    void refer(boolean toCatalog) {
        second = toCatalog ? catalog : null;
    }

    boolean isEmpty() {
        return accounts.isEmpty();
    }

    Account account(int number) {
        return List.copyOf(accounts.values()).get(number % accounts.size());
    }
}
