package dev.reknit.runtime.durable.commit;

import dev.reknit.Atomic;
import dev.reknit.Checkpointed;
import dev.reknit.Journaled;
import dev.reknit.Key;
import dev.reknit.runtime.durable.Checkpoints;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Orders that move between durable books, and the accounts that pay them. */
final class Shop {
    private Shop() {}

    static final class Line {
        final Order order;

        Line(Order order) {
            this.order = order;
        }
    }

    static final class Order {
        final long id;
        final List<Line> lines = new ArrayList<>();
        private int paid;

        Order(long id) {
            this.id = id;
            lines.add(new Line(this));
        }

        int paid() {
            return paid;
        }

        void pay(int amount) {
            paid += amount;
        }
    }

    /** A value that refers to a part. */
    record Pin(Order order) {}

    @Checkpointed
    static final class Book {
        @Key
        private final String name;

        final Map<Long, Order> orders = new HashMap<>();
        final Map<String, Pin> pins = new TreeMap<>();
        final List<Line> lines = new ArrayList<>();

        @Nullable
        Order latest;

        @Nullable
        Account payer;

        Book(String name) {
            this.name = name;
        }

        static Book of(String name) {
            return Checkpoints.get(Book.class, name);
        }

        @Journaled
        void open(int count) {
            for (long id = 0; id < count; id++) {
                orders.put(id, new Order(id));
            }
        }

        @Journaled
        void put(Order order) {
            orders.put(order.id, order);
        }

        @Journaled
        Order remove(long id) {
            return Objects.requireNonNull(orders.remove(id));
        }

        @Journaled
        void change(Runnable change) {
            change.run();
        }

        Order get(long id) {
            return Objects.requireNonNull(orders.get(id));
        }

        @Override
        public String toString() {
            return name;
        }
    }

    @Checkpointed
    static final class Account {
        @Key
        private final String name;

        private int spent;

        Account(String name) {
            this.name = name;
        }

        static Account of(String name) {
            return Checkpoints.get(Account.class, name);
        }

        @Journaled
        void spend(int amount) {
            spent += amount;
        }

        int spent() {
            return spent;
        }

        @Override
        public String toString() {
            return name;
        }
    }

    @Atomic
    static void atomically(Runnable body) {
        body.run();
    }

    @Atomic
    static void payOnce(Order order, Account account, Runnable afterTest) {
        if (order.paid() == 0) {
            afterTest.run();
            order.pay(10);
            account.spend(10);
        }
    }

    @Atomic
    static void payAndMove(Book from, Book to, Account account, long id, Runnable atEnd) {
        Order order = from.remove(id);
        order.pay(5);
        account.spend(5);
        to.put(order);
        atEnd.run();
    }

    /** Runs a body with the locks of two durable objects. */
    @Atomic
    static void pair(Object first, Object second, Runnable body) {
        body.run();
    }
}
