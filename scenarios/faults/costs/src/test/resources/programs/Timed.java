package com.acme;

import dev.reknit.*;
import io.micrometer.core.instrument.*;
import io.micrometer.core.instrument.Timer;
import io.micrometer.core.instrument.simple.*;
import java.util.*;
import java.util.function.*;

/** The change is made by a lambda that a timer runs. */
public class Timed {
    private static final Timer TIMER = new SimpleMeterRegistry().timer("sales");

    private final Map<Integer, Product> products = new HashMap<>();

    static class Product {
        int sold;
    }

    @Checkpointed
    void list(int size) {
        for (int i = 0; i < size; i++) products.put(i, new Product());
    }

    @Checkpointed
    void sell(int product) {
        TIMER.record(() -> { products.get(product).sold++; });
    }

    public static IntConsumer workload(int size) {
        Timed shop = new Timed();
        shop.list(size);
        return step -> shop.sell(step % size);
    }
}
