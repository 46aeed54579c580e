package com.acme.everyday;

import java.math.BigDecimal;
import java.time.LocalDate;
import java.util.ArrayList;
import java.util.List;

/** The base class of the kinds of account. */
public abstract class Account {
    /** A booking. */
    record Entry(LocalDate day, BigDecimal amount, Kind kind) {}

    /** The kinds of booking. */
    enum Kind {
        DEPOSIT,
        WITHDRAWAL
    }

    private final String owner;
    protected BigDecimal balance = BigDecimal.ZERO;
    private final List<Entry> entries = new ArrayList<>();

    Account(String owner) {
        this.owner = owner;
    }

    void book(int day, long amount) {
        balance = balance.add(BigDecimal.valueOf(amount, 2));
        Kind kind = amount < 0 ? Kind.WITHDRAWAL : Kind.DEPOSIT;
        entries.add(new Entry(LocalDate.of(2024, 2, 28).plusDays(day), BigDecimal.valueOf(Math.abs(amount), 2), kind));
        check();
    }

    abstract void check();

    final String owner() {
        return owner;
    }

    /** Has an overdraft limit, which it checks after booking. */
    static class Current extends Account {
        long limit = 100;

        Current(String owner) {
            super(owner);
        }

        @Override
        void check() {
            if (balance.longValue() < -limit) {
                throw new Refused(owner() + " has no more than " + limit);
            }
        }
    }

    /** Has an interest rate that grows. */
    static class Savings extends Account {
        private double rate = 0.5;

        Savings(String owner) {
            super(owner);
        }

        void grow() {
            rate *= 1.5;
        }

        @Override
        void check() {
            if (balance.signum() < 0) {
                throw new Refused(owner() + " has not saved enough at " + rate);
            }
        }
    }
}
