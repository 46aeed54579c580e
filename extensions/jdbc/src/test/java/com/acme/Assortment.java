package com.acme;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/** A repository in the style of Spring Data. This package is not woven. */
public interface Assortment {
    Product find(String id);

    void save(Product product);

    void editAndSave(Product product, Runnable edit);

    void editAndSaveAtomically(String id, Consumer<Product> edit);

    void create(String id, boolean isWoven, Object attachment);

    /** An entity with a field and a collection. */
    interface Product {
        String id();

        int price();

        void setPrice(int price);

        List<String> tags();
    }

    /** Has an unsaved field, so each reload creates it again. */
    final class Label {
        private final String text = String.valueOf("label");
        private transient String cached;

        @Override
        public String toString() {
            cached = cached == null ? "<" + text + ">" : cached;
            return cached;
        }
    }

    /** The unwoven entity. */
    final class PlainProduct implements Product {
        private final String id;
        private final List<String> tags = new ArrayList<>();
        private final Object attachment;
        private int price;

        public PlainProduct(String id, Object attachment) {
            this.id = id;
            this.attachment = attachment;
        }

        @Override
        public String id() {
            return id;
        }

        @Override
        public int price() {
            return price;
        }

        @Override
        public void setPrice(int price) {
            this.price = price;
        }

        @Override
        public List<String> tags() {
            return tags;
        }

        @Override
        public String toString() {
            return price + " " + tags + " " + attachment;
        }
    }
}
