package com.acme.beans;

import dev.reknit.Checkpointed;
import dev.reknit.Journaled;
import java.util.concurrent.CompletableFuture;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import org.springframework.scheduling.annotation.Async;
import org.springframework.scheduling.annotation.EnableAsync;
import org.springframework.stereotype.Component;
import org.springframework.stereotype.Service;

/** Components of a plain Spring application, which are proxied by their interfaces if they have any. */
@Configuration(proxyBeanMethods = false)
@EnableAsync
@Import({Beans.Clock.class, Beans.Prices.class, Beans.Ledger.class, Beans.Orders.class})
public class Beans {
    @Component
    public static class Clock {
        private int time;

        public int next() {
            return ++time;
        }
    }

    /** Is not state, although a durable object refers to it. */
    @Service
    public static class Prices {
        private final Clock clock;

        public Prices(Clock clock) {
            this.clock = clock;
        }

        public int today() {
            return clock.next();
        }
    }

    @Component
    @Checkpointed
    public static class Ledger {
        private final Prices prices;
        private int sum;

        public Ledger(Prices prices) {
            this.prices = prices;
        }

        @Journaled
        public int book(int amount) {
            sum += amount;
            return sum;
        }

        public int worth() {
            return sum * prices.today();
        }
    }

    /** One method runs on another thread, and one is rolled back. */
    @Component
    public static class Orders {
        private int count;

        @Async
        public CompletableFuture<String> mail() {
            return CompletableFuture.completedFuture(Thread.currentThread().getName());
        }

        @Checkpointed
        public int add() {
            return ++count;
        }
    }
}
