package dev.reknit.weaver.durable;

import dev.reknit.Atomic;
import dev.reknit.Checkpointed;
import dev.reknit.Journaled;
import dev.reknit.Key;
import dev.reknit.Retry;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Atomic methods on durable and other objects, and an application that uses them. */
final class Bank {
    private Bank() {}

    @Checkpointed
    static class Account {
        @Key
        private final String name;

        private final List<Entry> entries = new ArrayList<>();
        private long cents;

        Account(String name) {
            this.name = name;
        }

        @Journaled
        void change(long by, String why) {
            cents += by;
            entries.add(new Entry(why));
            if (cents < 0) {
                throw new IllegalStateException("no money");
            }
        }

        /** Guarded by the annotation of its class. */
        void charge(long fee) {
            cents -= fee;
        }

        Entry entry(int index) {
            return entries.get(index);
        }

        @Atomic
        void payAll(Account to) {
            to.change(cents, "all");
            change(-cents, "all");
        }

        @Override
        public String toString() {
            return name + " " + cents + " " + entries;
        }
    }

    static class Entry {
        private String why;

        Entry(String why) {
            this.why = why;
        }

        void correct(String to) {
            why = to;
        }

        @Override
        public String toString() {
            return why;
        }
    }

    /** Is not durable, and participates only in memory. */
    static class Teller {
        private final Map<String, Integer> transfers = new HashMap<>();
        private int attempts;

        @Atomic
        long transfer(Account from, Account to, long cents) {
            transfers.merge(to.name, 1, Integer::sum);
            to.change(cents, "from " + from.name);
            from.charge(1);
            from.change(-cents, "to " + to.name);
            return from.cents;
        }

        /** The first two attempts fail after making all their changes. */
        @Atomic
        @Retry(maxRetries = 3, delay = 0, jitter = 0)
        void insist(Account from, Account to) {
            long unused = transfer(from, to, 5);
            if (++Counter.attempts < 3) {
                throw new IllegalStateException("again");
            }
        }

        @Atomic
        void correct(Entry entry) {
            attempts++;
            entry.correct("corrected");
        }

        @Atomic
        void correct(Account of, int index) {
            of.entry(index).correct("corrected");
        }

        @Override
        public String toString() {
            return transfers + " " + attempts;
        }
    }

    static final class Counter {
        static int attempts;

        private Counter() {}
    }

    @Atomic
    static void give(Account to, long cents) {
        to.change(cents, "given");
    }

    /** The application; it returns a record of what it did. */
    static final class Program {
        private Program() {}

        static String first() {
            Account ann = new Account("ann");
            Account bob = new Account("bob");
            Teller teller = new Teller();
            ann.change(100, "in");
            long left = teller.transfer(ann, bob, 30);
            String then = ann + ", " + bob + ", " + teller;
            try {
                long unused = teller.transfer(ann, bob, 70);
                throw new AssertionError("did not throw");
            } catch (IllegalStateException expected) {
                check(then, ann + ", " + bob + ", " + teller);
            }
            teller.insist(ann, bob);
            teller.correct(bob, 0);
            teller.correct(bob.entry(1));
            then = ann + ", " + bob + ", " + teller;
            give(bob, 1);
            bob.payAll(ann);
            return left + ", " + then + ", " + ann + ", " + bob;
        }

        static String second() {
            return new Account("ann") + ", " + new Account("bob");
        }

        private static void check(String then, String now) {
            if (!then.equals(now)) {
                throw new AssertionError(then + " became " + now);
            }
        }
    }
}
