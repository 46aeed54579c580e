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

/** The orders of one market. Numbers them, and knows each by its number, its item, and as the last one. */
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

    /** Needs the service when it is made again: unlike {@link #place}, it changes no atomic, so the log has no values of it. */
    @Journaled
    void quote(String item) {
        remember(item + " costs " + prices.of(item));
    }

    /** Throws after half of its work if it is filled. */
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

    /** Everything at once, and then it turns out that it cannot be. */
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

    /** Not journaled, and counts. */
    void look() {
        looks++;
    }

    boolean isEmpty() {
        return orders.isEmpty();
    }

    /** One of them, handed out. */
    Order order(int number) {
        return List.copyOf(orders.values()).get(number % orders.size());
    }
}
