package com.acme;

import dev.reknit.*;
import java.math.BigDecimal;
import java.util.*;
import java.util.function.*;
import org.library.*;

/** A shop whose maps have entities and amounts as keys, with a ranking that each sale changes. */
public class Shop {
    private final Map<String, Product> catalogue = new HashMap<>();
    private final Map<Product, Integer> stock = new HashMap<>();
    private final Map<Product, BigDecimal> revenue = new LinkedHashMap<>();
    private final Map<BigDecimal, Integer> salesByPrice = new TreeMap<>();
    private final NavigableSet<Product> bestsellers = new TreeSet<>();

    static class Product implements Comparable<Product> {
        private final String sku;
        private BigDecimal price;
        private int sold;

        Product(String sku, BigDecimal price) {
            this.sku = sku;
            this.price = price;
        }

        @Override
        public int compareTo(Product other) { return sold != other.sold ? other.sold - sold : sku.compareTo(other.sku); }

        @Override
        public boolean equals(Object other) { return other instanceof Product that && sku.equals(that.sku); }

        @Override
        public int hashCode() { return sku.hashCode(); }
    }

    @Checkpointed
    void list(int count) {
        for (int i = 0; i < count; i++) {
            Product product = new Product("S" + i, BigDecimal.valueOf(100 + i, 2));
            catalogue.put(product.sku, product);
            stock.put(product, 1_000_000);
            revenue.put(product, BigDecimal.ZERO);
            salesByPrice.put(product.price, 0);
            bestsellers.add(product);
        }
    }

    @Checkpointed
    void sell(String sku, boolean isPaid) {
        Product product = catalogue.get(sku);
        stock.merge(product, -1, Integer::sum);
        revenue.merge(product, product.price, BigDecimal::add);
        salesByPrice.merge(product.price, 1, Integer::sum);
        bestsellers.remove(product);
        product.sold++;
        bestsellers.add(product);
        if (!isPaid) throw new Declined();
    }

    public static IntConsumer workload(int size) {
        Shop shop = new Shop();
        shop.list(size);
        return step -> Declined.tolerate(() -> shop.sell("S" + step % size, step % 20 != 0));
    }
}
