package dev.reknit.jdbc;

import java.util.List;
import java.util.function.LongSupplier;

/** A keyed durable object, as all class loaders know it. */
public interface Wallet {
    /** A journaled call; returns the new sum. */
    long add(long amount);

    /** A call without a journal entry. */
    void addUnjournaled(long amount);

    /** Reads a collection, so it takes the lock. */
    List<Long> amounts();

    /** A plain getter. */
    int size();

    /** The further features of one that logs effects. */
    interface Rich extends Wallet {
        long cachedSum();

        void atomically(Runnable body);

        void atomicallyWith(Wallet other, Runnable body);

        long reading(LongSupplier body);

        /** Adds 0 in a call that is neither journaled nor atomic. */
        void changing(Runnable body);

        void link(Wallet other);

        Wallet linked();
    }

    /** An object with an outbox. */
    interface Sender {
        void send(String message);

        int pending();

        List<String> deadLetters();
    }
}
