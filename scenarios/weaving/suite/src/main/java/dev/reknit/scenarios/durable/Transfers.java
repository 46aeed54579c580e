package dev.reknit.scenarios.durable;

import dev.reknit.Atomic;

/** Transfers money atomically: either both accounts change or neither does. */
public final class Transfers {
    private Transfers() {}

    @Atomic
    public static void move(Account from, Account to, long cents) {
        to.deposit(cents);
        if (from.deposit(-cents) < 0) {
            throw new IllegalStateException(from.number + " has too little");
        }
    }
}
