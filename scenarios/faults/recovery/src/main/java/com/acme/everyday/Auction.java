package com.acme.everyday;

import dev.reknit.Checkpointed;
import dev.reknit.Journaled;
import java.util.LinkedHashMap;
import java.util.Map;

/** An order book with bids. The subclass adds its own state, which is keyed by the order objects. */
@Checkpointed(every = 3)
public class Auction extends OrderBook {
    private final Map<Order, Integer> bids = new LinkedHashMap<>();

    Auction(String market, Prices prices) {
        super(market, prices);
    }

    @Override
    @Journaled
    Order place(String item, int quantity) {
        Order order = super.place(item, quantity);
        bids.put(order, 0);
        return order;
    }

    @Journaled
    void bid(Order order, int amount) {
        if (bids.merge(order, amount, Math::max) != amount) {
            throw new Refused("more than " + amount + " was bid");
        }
    }

    @Override
    @Journaled
    void cancel(Order order) {
        bids.remove(order);
        super.cancel(order);
    }
}
