package dev.reknit.jdbc;

import java.util.List;
import java.util.function.Supplier;

/** A durable object with getters of parts, and with caches, as all class loaders know it. */
public interface Customer {
    /** A mutable part. */
    interface Address {
        String city();
    }

    /** Returns the part in a final field. */
    Address home();

    /** Returns a record that holds a part, from a non-final field. */
    Supplier<Address> office();

    /** Returns the list in a non-final field. */
    List<? extends Address> branches();

    List<? extends Address> viewOfBranches();

    List<? extends Address> copyOfBranches();

    /** Returns an immutable list. */
    List<String> visited();

    Customer self();

    void move(Address which, String city);

    void open(String city);

    void atomically(Runnable body);

    void reading(Runnable body);

    /** A customer whose parts have caches. */
    interface Billed extends Customer {
        void book(long amount);

        /** Returns the lazily cached totals of the object, of a part in a final field, and of each later part. */
        List<Long> totals();

        /** Returns the number of bookings, including failed ones, from an ephemeral field. */
        int attempts();

        /** Sets a transient field of the object and of two parts, and an ephemeral field of a part. */
        void listen(Runnable listener);

        List<Runnable> listeners();
    }
}
