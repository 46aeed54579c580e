package com.acme;

import exchange.core2.collections.objpool.ObjectsPool;
import exchange.core2.core.common.*;
import exchange.core2.core.common.cmd.OrderCommand;
import exchange.core2.core.common.config.LoggingConfiguration;
import exchange.core2.core.orderbook.*;
import java.util.*;

class OrderBook {
    static exchange.core2.core.orderbook.IOrderBook create() {
        return new OrderBookDirectImpl(
                CoreSymbolSpecification.builder().symbolId(1).type(SymbolType.FUTURES_CONTRACT).build(),
                ObjectsPool.createDefaultTestPool(),
                OrderBookEventsHelper.NON_POOLED_EVENTS_HELPER,
                LoggingConfiguration.DEFAULT);
    }

    static void edit(IOrderBook book, Random random) {
        int id = random.nextInt(120);
        int price = 1_000 + random.nextInt(60);
        switch (random.nextInt(6)) {
            case 0 -> book.cancelOrder(OrderCommand.cancel(id, 1));
            case 1 -> book.moveOrder(OrderCommand.update(id, 1, price));
            case 2 -> book.reduceOrder(OrderCommand.reduce(id, 1, 2));
            default -> book.newOrder(OrderCommand.newOrder(OrderType.GTC, id, 1, price + id % 2 * 45, 2_000,
                    1 + random.nextInt(9), id % 2 == 0 ? OrderAction.BID : OrderAction.ASK));
        }
    }

    static String show(IOrderBook book) {
        book.validateInternalState();
        return book.askOrdersStream(true).map(Object::toString).toList() + " "
                + book.bidOrdersStream(true).map(Object::toString).toList();
    }
}
