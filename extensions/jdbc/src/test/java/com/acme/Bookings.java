package com.acme;

import java.util.ArrayList;
import java.util.List;

/** A repository that gives each new booking an id. */
public interface Bookings {
    enum Kind {
        WOVEN,
        /** Woven, with a transient field. */
        CACHING,

        /** Woven, with its id in a public field. */
        OPEN,
        UNWOVEN
    }

    interface Booking {
        Long id();

        void setId(Long id);

        int version();

        void setVersion(int version);

        int credit();

        void add(int amount);

        /** Returns a list that is created at its first use. */
        List<String> notes();

        boolean hasNotes();

        Booking copy();
    }

    /** Creates a booking with a credit of 100, which is not saved yet. */
    Booking create(Kind kind);

    Booking find(long id);

    List<Booking> findAll();

    Booking copyOf(long id);

    /** Returns the booking that was added last, as a plain getter. */
    Booking newest();

    int credit(long id);

    /** Raises the version of each booking and stores it, and then runs a task. Rejects an outdated version. */
    void saveAll(List<Booking> all, Runnable then);

    /** Stores a booking, whatever its version. */
    void put(Booking booking);

    /** Adds an amount, without storing the booking again, and then runs a task. */
    void pay(Booking booking, int amount, Runnable then);

    Booking remove(long id);

    void atomically(Runnable task);

    /** Runs a task in an atomic call that has not locked this repository. */
    Runnable unlocked(Runnable task);

    /** Runs a task in a checkpointed call on an object that is not durable. */
    Runnable checkpointed(Runnable task);

    /** Returns a woven task that adds an amount. */
    Runnable addition(Booking booking, int amount);

    /** Returns a task that finds a woven booking, and writes its field directly. */
    Runnable assignment(long id, int credit);

    /** Returns the collections of the state, one of each tracked class. Creates them at the first call. */
    List<Object> collections();

    final class PlainBooking implements Booking {
        private Long id;
        private int version;
        private int credit = 100;
        private List<String> notes;

        @Override
        public Long id() {
            return id;
        }

        @Override
        public void setId(Long id) {
            this.id = id;
        }

        @Override
        public int version() {
            return version;
        }

        @Override
        public void setVersion(int version) {
            this.version = version;
        }

        @Override
        public int credit() {
            return credit;
        }

        @Override
        public void add(int amount) {
            credit += amount;
        }

        @Override
        public List<String> notes() {
            if (notes == null) {
                notes = new ArrayList<>();
            }
            return notes;
        }

        @Override
        public boolean hasNotes() {
            return notes != null;
        }

        @Override
        public Booking copy() {
            PlainBooking copy = new PlainBooking();
            copy.id = id;
            copy.version = version;
            copy.credit = credit;
            copy.notes = notes == null ? null : new ArrayList<>(notes);
            return copy;
        }
    }
}
