package com.acme.everyday;

import java.util.Locale;
import java.util.function.Supplier;

/** The operations on a bank. */
final class BankUses extends Uses<Bank> {
    BankUses(Bank.Place place, Supplier<Catalog> catalog) {
        super(
                "Bank " + place.name().toLowerCase(Locale.ROOT) + " = new Bank(Bank.Place." + place + ", catalog);",
                () -> new Bank(place, catalog.get()));
        String name = place.name().toLowerCase(Locale.ROOT) + ".";
        journaled(name + "open(%s, %b % 2 == 0);", (bank, a, b) -> bank.open(word(a), b % 2 == 0));
        journaled(name + "transfer(%s, %t, 60);", (bank, a, b) -> bank.transfer(word(a), word(b), 60));
        journaled(name + "transfer(%s, %t, 6000);", (bank, a, b) -> bank.transfer(word(a), word(b), 6000));
        journaled(name + "close(%s);", (bank, a, b) -> bank.close(word(a)));
        journaled(name + "book(" + name + "account(%a), %b, 1000);", (bank, a, b) -> {
            if (!bank.isEmpty()) {
                bank.book(bank.account(a), b, 1000);
            }
        });
        other(name + "refer(%a % 2 == 0);", (bank, a, b) -> bank.refer(a % 2 == 0));
        other(name + "account(%a) is Savings: grow(); is Current: limit = %b;", (bank, a, b) -> {
            if (!bank.isEmpty()) {
                if (bank.account(a) instanceof Account.Savings savings) {
                    savings.grow();
                } else if (bank.account(a) instanceof Account.Current current) {
                    current.limit = b;
                }
            }
        });
    }
}
