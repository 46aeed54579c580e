package com.acme.everyday;

import dev.reknit.Checkpointed;
import dev.reknit.Ephemeral;
import dev.reknit.Journaled;
import dev.reknit.Key;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/** The orders of one market. Numbers them, indexes them by number and by item, and refers to the latest one. */
@Checkpointed(keep = 2)
public class OrderBook {
    @Key
    private final String market;

    @Ephemeral
    private final Prices prices;

    private final Map<Long, Order> orders = new LinkedHashMap<>();
    private final Map<String, List<Order>> byItem = new HashMap<>();
    private final Deque<String> recent = new ArrayDeque<>();
    private final AtomicLong ids = new AtomicLong();

    @Nullable
    private Order last;

    private int looks;

    OrderBook(String market, Prices prices) {
        this.market = market;
        this.prices = prices;
    }

    @Journaled
    Order place(String item, int quantity) {
        Order order = new Order(ids.incrementAndGet(), item, quantity, prices.of(item));
        orders.put(order.id(), order);
        byItem.computeIfAbsent(item, none -> new ArrayList<>()).add(order);
        last = order;
        remember(item);
        return order;
    }

    /**
     * Records a price quote. Replaying this call needs the price service: unlike {@link #place}, the call changes no
     * atomic variable, so the log holds no recorded values for it.
     */
    @Journaled
    void quote(String item) {
        remember(item + " costs " + prices.of(item));
    }

    /** Fills an order. Throws halfway through if the order is already filled. */
    @Journaled
    void fill(Order order) {
        order.amend(0);
        remember("filled " + order.item());
        order.fill();
    }

    @Journaled
    void amend(long id, int quantity) {
        Order order = orders.get(id);
        if (order != null) {
            order.amend(quantity);
        }
    }

    @Journaled
    void cancel(Order order) {
        if (orders.values().remove(order)) {
            byItem.getOrDefault(order.item(), new ArrayList<>()).remove(order);
        }
        last = last == order ? null : last;
    }

    /** Removes all orders, and then throws if there were more than {@code most}. */
    @Journaled
    void clear(int most) {
        int before = orders.size();
        orders.clear();
        byItem.clear();
        last = null;
        if (before > most) {
            throw new Refused(before + " orders in " + market + " are too many to clear");
        }
    }

    @Journaled
    void add(Order order) {
        orders.putIfAbsent(order.id(), order);
    }

    /** Runs the caller's code, and changes nothing itself. */
    void run(Runnable what) {
        what.run();
    }

    private void remember(String what) {
        recent.addLast(what);
        if (recent.size() > 3) {
            recent.removeFirst();
        }
    }

    /** Increments a counter without journaling. */
    void look() {
        looks++;
    }

    boolean isEmpty() {
        return orders.isEmpty();
    }

    /** Returns one of the orders, not a copy. */
    Order order(int number) {
        return List.copyOf(orders.values()).get(number % orders.size());
    }
}
