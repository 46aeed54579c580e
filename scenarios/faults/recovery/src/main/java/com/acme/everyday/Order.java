package com.acme.everyday;

import java.math.BigDecimal;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** An order. Callers may modify it directly. */
public class Order implements Cloneable {
    /** The status of an order. */
    enum Status {
        OPEN,
        FILLED {
            @Override
            boolean isOver() {
                return true;
            }
        };

        boolean isOver() {
            return false;
        }
    }

    private long id;
    private final String item;
    private final Instant placed;
    private BigDecimal price;
    private int quantity;
    private Status status = Status.OPEN;
    private final List<String> notes = new ArrayList<>();

    @Nullable
    String customer;

    Order(long id, String item, int quantity, BigDecimal price) {
        this.id = id;
        this.item = item;
        this.quantity = quantity;
        this.price = price;
        placed = Instant.ofEpochSecond(id, quantity);
    }

    long id() {
        return id;
    }

    String item() {
        return item;
    }

    int quantity() {
        return quantity;
    }

    List<String> notes() {
        return notes;
    }

    /** Returns a shallow copy with a new id. It shares the notes of this order. */
    Order copy(long number) {
        try {
            Order copy = (Order) clone();
            copy.id = number;
            return copy;
        } catch (CloneNotSupportedException impossible) {
            throw new AssertionError(impossible);
        }
    }

    void amend(int to) {
        quantity = to;
        price = price.add(BigDecimal.ONE);
    }

    void resize(int to) {
        quantity = to;
    }

    void fill() {
        if (status.isOver()) {
            throw new Refused("order " + id + " of " + placed + " is filled");
        }
        status = Status.FILLED;
    }
}
