package com.acme;

import dev.reknit.Checkpointed;
import dev.reknit.Ephemeral;
import dev.reknit.Journaled;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.UUID;
import java.util.concurrent.ThreadLocalRandom;
import org.joda.money.CurrencyUnit;
import org.joda.money.Money;

/** Has dropped the coupons with their classes, and added final fields, a class and an enum constant. */
@Checkpointed(recoverFinals = true)
public class Shop extends Base {
    private final UUID reference = UUID.randomUUID();
    private final Instant created = Instant.now();
    private final long nanos = System.nanoTime();
    private final String label = "shop-" + reference;
    private final Id id = Id.next();
    private final Header header = new Header(new Random().nextLong());
    private final String code = code();
    private final int seed;
    @Ephemeral private final int fee;
    @Ephemeral private final Money limit;
    private final List<Book> books = new ArrayList<>();

    private final List<Review> reviews = new ArrayList<>();

    Shop(int fee) {
        this(fee, UUID.randomUUID());
    }

    private Shop(int fee, UUID given) {
        int drawn = ThreadLocalRandom.current().nextInt();
        new ArrayList<Instant>().add(Instant.now());
        this.fee = fee;
        this.limit = Money.ofMajor(CurrencyUnit.EUR, fee);
        this.seed = drawn ^ given.hashCode();
    }

    private static String code() {
        byte[] bytes = new byte[8];
        new Random().nextBytes(bytes);
        StringBuilder code = new StringBuilder();
        for (byte each : bytes) {
            code.append(each);
        }
        return code.toString();
    }

    private String ids() {
        return List.of(reference, created, nanos, label, id, header.number, seed, code).toString();
    }

    private String fee() {
        return "fee " + (fee == limit.getAmountMajorInt() ? fee : limit);
    }

    record Id(UUID value) {
        static Id next() {
            return new Id(UUID.randomUUID());
        }
    }

    static class Header {
        private final long number;
        private int revision;

        Header(long number) {
            this.number = number;
        }
    }

    @Journaled
    void extend() {
        books.get(0).tags.add("new");
        books.add(new Book("pen"));
        reviews.add(new Review(books.get(0)));
        former = State.ARCHIVED;
    }

    public static void main(String[] arguments) {
        Shop shop = new Shop(2);
        if (arguments[0].equals("extend")) {
            shop.extend();
        }
        System.out.println(shop.ids());
        System.out.println(shop.fee());
        long reviews = shop.reviews.stream().filter(each -> each.book() == shop.books.get(0)).count();
        System.out.println(shop.books + " " + reviews + " " + shop.former);
        Runtime.getRuntime().halt(0);
    }
}

class Base {
    State state = State.OPEN;
    State former;
}

class Book {
    final String title;
    final List<String> tags = new ArrayList<>();
    final Money deposit = Money.ofMajor(CurrencyUnit.EUR, 14);
    boolean lendable = true;

    Book(String title) {
        this.title = title;
    }

    @Override
    public String toString() {
        return title + " " + tags + " " + deposit.getAmountMajorInt() + " " + lendable;
    }
}

interface Offer {}

record Wrapper(Offer offer) {}

record Review(Book book) {}

enum State { OPEN, ARCHIVED }
