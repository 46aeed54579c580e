package com.acme;

import dev.reknit.*;
import java.util.*;
import java.util.concurrent.*;
import java.util.function.*;
import org.library.*;

/** Orders from a shared stock, of which one in twenty fails, while another cart waits for its payment. */
public class Cart {
    private final Stock stock;

    static class Stock {
        private final Map<Integer, Integer> taken = new HashMap<>();

        @Checkpointed
        void take(int article) { taken.merge(article, 1, Integer::sum); }
    }

    Cart(Stock stock) { this.stock = stock; }

    @Checkpointed
    void order(int article, Runnable payment) {
        Objects.requireNonNull(stock).take(article); // The build does not see that the stock is shared.
        payment.run();
    }

    public static IntConsumer workload(int size) {
        Stock stock = new Stock();
        Cart cart = new Cart(stock);
        Cart slow = new Cart(stock);
        return step -> {
            Semaphore waiting = new Semaphore(0);
            Semaphore paid = new Semaphore(0);
            Runnable payment = () -> {
                waiting.release();
                paid.acquireUninterruptibly();
            };
            var other = CompletableFuture.runAsync(() -> slow.order(-1, payment), task -> new Thread(task).start());
            waiting.acquireUninterruptibly();
            Runnable earlierOrders = () -> {
                for (int i = 0; i < size; i++) stock.take(4);
            };
            CompletableFuture.runAsync(earlierOrders, task -> new Thread(task).start()).join();
            for (int i = 0; i < size; i++) {
                int number = i;
                Declined.tolerate(() -> cart.order(number % 4, () -> {
                    if (number % 20 == 0) throw new Declined();
                }));
            }
            paid.release();
            other.join();
        };
    }
}
