package com.acme;

import dev.reknit.*;
import exchange.core2.collections.objpool.ObjectsPool;
import exchange.core2.core.common.*;
import exchange.core2.core.common.cmd.OrderCommand;
import exchange.core2.core.common.config.LoggingConfiguration;
import exchange.core2.core.orderbook.*;
import java.util.*;
import java.util.function.*;
import org.library.*;

/** Replaces one order in the order book of exchange-core. */
public class Exchange {
    private final IOrderBook book = new OrderBookDirectImpl(
            CoreSymbolSpecification.builder().symbolId(1).type(SymbolType.FUTURES_CONTRACT).build(),
            ObjectsPool.createDefaultTestPool(),
            OrderBookEventsHelper.NON_POOLED_EVENTS_HELPER,
            LoggingConfiguration.DEFAULT);

    @Checkpointed
    void replace(int id) {
        book.cancelOrder(OrderCommand.cancel(id, 1));
        place(id);
    }

    private void place(int id) {
        book.newOrder(OrderCommand.newOrder(OrderType.GTC, id, 1, 1_000 + id / 10, 0, 5, OrderAction.ASK));
    }

    public static IntConsumer workload(int size) {
        Exchange exchange = new Exchange();
        for (int id = 0; id < size; id++) exchange.place(id);
        return step -> exchange.replace(step % size);
    }
}
