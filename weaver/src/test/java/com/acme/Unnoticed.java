package com.acme;

import dev.reknit.Checkpointed;
import dev.reknit.CircuitBreaker;
import dev.reknit.Retry;
import java.io.Serializable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Typical serializable classes with policies. */
@SuppressWarnings("serial")
public final class Unnoticed {
    private Unnoticed() {}

    public static class Initialized implements Serializable {
        static final Object LOCK = new Object();

        @Retry
        public synchronized int next() {
            return 1;
        }
    }

    public static class Plain implements Serializable {
        private int count;

        @CircuitBreaker
        protected synchronized int next() {
            return ++count;
        }
    }

    public static class Hidden implements Serializable {
        static final Object LOCK = new Object();

        @Retry
        private synchronized int next() {
            return 1;
        }

        public int call() {
            return next();
        }
    }

    public static class Restored implements Serializable {
        static final Object LOCK = new Object();
        private int count;

        @Checkpointed
        public synchronized int next() {
            return ++count;
        }
    }

    /** Has no initializer. */
    public static class Measured implements Serializable {
        private final int limit;

        public Measured(int limit) {
            this.limit = limit;
        }

        @CircuitBreaker
        @Retry
        public String price(int amount) {
            if (amount > limit) {
                throw new IllegalArgumentException("more than " + limit);
            }
            return amount == 0 ? "free" : "costs " + amount;
        }

        @CircuitBreaker
        public CompletionStage<String> later(int amount) {
            return CompletableFuture.completedFuture(amount)
                    .thenApply(each -> each > limit ? "too much" : "costs " + each);
        }

        @Retry
        static int twice(int amount) {
            return 2 * amount;
        }

        public int plain() {
            return limit;
        }
    }

    @Retry
    public static class Whole implements Serializable {
        static final Object LOCK = new Object();

        public synchronized int next() {
            return 1;
        }
    }
}
