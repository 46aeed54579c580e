package dev.reknit.jdbc.woven;

import com.acme.Assortment;
import dev.reknit.Atomic;
import dev.reknit.Checkpointed;
import dev.reknit.Journaled;
import dev.reknit.Key;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/** Products that callers find, edit and save. */
@Checkpointed
public class StoredAssortment implements Assortment {
    @Key
    private final String key;

    private final Map<String, Product> products = new HashMap<>();

    public StoredAssortment(String key) {
        this.key = key;
    }

    @Override
    @Checkpointed(readOnly = true)
    public Product find(String id) {
        return products.get(id);
    }

    @Override
    @Journaled
    public void save(Product product) {
        products.put(product.id(), product);
    }

    @Override
    @Journaled
    public void editAndSave(Product product, Runnable edit) {
        edit.run();
        save(product);
    }

    @Override
    @Atomic
    public void editAndSaveAtomically(String id, Consumer<Product> edit) {
        Product product = find(id);
        editAndSave(product, () -> edit.accept(product));
    }

    @Override
    @Journaled
    public void create(String id, boolean isWoven, Object attachment) {
        save(isWoven ? new WovenProduct(id, attachment) : new PlainProduct(id, attachment));
    }

    static final class WovenProduct implements Product {
        private final String id;
        private final List<String> tags = new ArrayList<>();
        private final Object attachment;
        private int price;

        WovenProduct(String id, Object attachment) {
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
