package dev.reknit.samples.counter;

import dev.reknit.Checkpointed;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * An order book, indexed by order number and by price. Orders at one price are kept in order of arrival. A single
 * annotation makes each batch of trades atomic.
 */
public final class OrderBook {
    private final Map<Long, Order> orders = new HashMap<>();
    private final TreeMap<Long, ArrayDeque<Order>> levels = new TreeMap<>();
    private long volume;

    /** Adds an offer to sell. */
    public void offer(long number, long price, int amount) {
        Order order = new Order(number, price, amount);
        orders.put(number, order);
        levels.computeIfAbsent(price, _ -> new ArrayDeque<>()).add(order);
    }

    /**
     * Executes trades.
     *
     * @throws RejectedException if a trade refers to a missing order or exceeds its remaining amount; the book is
     *     rolled back
     */
    @Checkpointed
    public void execute(List<Trade> batch) throws RejectedException {
        for (Trade each : batch) {
            Order order = orders.get(each.order());
            if (order == null) {
                throw new RejectedException("there is no order " + each.order());
            }
            order.take(each.amount());
            volume += each.amount();
            if (order.left() == 0) {
                remove(order);
            }
        }
    }

    private void remove(Order order) {
        orders.remove(order.number());
        ArrayDeque<Order> level = levels.get(order.price());
        if (level != null) {
            level.remove(order);
            if (level.isEmpty()) {
                levels.remove(order.price());
            }
        }
    }

    /** How many orders are open. */
    public int size() {
        return orders.size();
    }

    /** Returns the total amount sold. */
    public long volume() {
        return volume;
    }

    /** Returns a hash of the whole book, including the sequence of the orders at each price. */
    public long digest() {
        long digest = volume;
        for (Map.Entry<Long, ArrayDeque<Order>> level : levels.entrySet()) {
            digest = digest * 31 + level.getKey();
            for (Order each : level.getValue()) {
                boolean same = orders.get(each.number()) == each;
                digest = ((digest * 31 + each.number()) * 31 + each.left()) * 31 + (same ? 1 : 0);
            }
        }
        return digest * 31 + orders.size();
    }
}
