package com.acme.everyday;

import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The operations on an order book. */
final class OrderUses<T extends OrderBook> extends Uses<T> {
    @Nullable
    private Order held;

    /** Creates the operations for one class of order book. */
    OrderUses(String type, String market, Function<String, T> constructor) {
        super(
                type + " " + market + " = new " + type + "(\"" + market + "\", prices);",
                () -> constructor.apply(market));
        String name = market + ".";
        journaled(name + "place(%s, %b);", (book, a, b) -> book.place(word(a), b));
        journaled("held = " + name + "place(%s, %b);", (book, a, b) -> held = book.place(word(a), b));
        journaled(name + "quote(%s);", (book, a, b) -> book.quote(word(a)));
        journaled(name + "amend(%aL, %b);", (book, a, b) -> book.amend(a, b));
        journaled(name + "clear(%b);", (book, a, b) -> book.clear(b));
        journaled(name + "fill(" + name + "order(%a));", (book, a, b) -> {
            if (!book.isEmpty()) {
                book.fill(book.order(a));
            }
        });
        journaled(name + "cancel(" + name + "order(%a));", (book, a, b) -> {
            if (!book.isEmpty()) {
                book.cancel(book.order(a));
            }
        });
        journaled(name + "fill(held);", (book, a, b) -> {
            if (held != null) {
                book.fill(held);
            }
        });
        journaled(name + "add(" + name + "order(%a).copy(10 + %b));", (book, a, b) -> {
            if (!book.isEmpty()) {
                book.add(book.order(a).copy(10 + b));
            }
        });
        other(name + "look();", (book, a, b) -> book.look());
        other("held = " + name + "order(%a);", (book, a, b) -> held = book.isEmpty() ? null : book.order(a));
        other(
                "held.customer = %s;",
                (book, a, b) -> {
                    if (held != null) {
                        held.customer = word(a);
                    }
                });
        other(name + "order(%a).resize(%b);", (book, a, b) -> {
            if (!book.isEmpty()) {
                book.order(a).resize(b);
            }
        });
        other(name + "order(%a).notes().add(%t);", (book, a, b) -> {
            if (!book.isEmpty()) {
                book.order(a).notes().add(word(b));
            }
        });
        other("var read = " + name + "order(%a).quantity();", (book, a, b) -> {
            int unused = book.isEmpty() ? 0 : book.order(a).quantity();
        });
    }

    /** Adds operations that run inside calls on another order book, without changing that other book. */
    void within(String name, Supplier<OrderBook> other) {
        other(name + ".run(() -> held.resize(%b));", (book, a, b) -> {
            Order order = held;
            if (order != null) {
                other.get().run(() -> order.resize(b));
            }
        });
    }

    /** Returns the operations on an auction, including its own. */
    static OrderUses<Auction> ofAuction(Prices prices) {
        OrderUses<Auction> uses = new OrderUses<>("Auction", "auction", market -> new Auction(market, prices));
        uses.journaled(
                "auction.bid(auction.order(%a), %b);",
                (auction, a, b) -> {
                    if (!auction.isEmpty()) {
                        auction.bid(auction.order(a), b);
                    }
                });
        return uses;
    }

    @Override
    void forget() {
        held = null;
    }
}
