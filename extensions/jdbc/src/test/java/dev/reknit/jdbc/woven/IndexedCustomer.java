package dev.reknit.jdbc.woven;

import dev.reknit.AfterRecovery;
import dev.reknit.Checkpointed;
import dev.reknit.Journaled;
import java.util.HashSet;
import java.util.Set;
import java.util.function.IntSupplier;

/** Has an index that it rebuilds after each recovery. */
@Checkpointed
public class IndexedCustomer extends PlainCustomer implements IntSupplier {
    private transient Set<String> cities = new HashSet<>();

    public IndexedCustomer(String key) {
        super(key);
    }

    @AfterRecovery
    private void index() {
        cities = new HashSet<>(visited());
    }

    @Override
    @Journaled
    public void move(Address which, String city) {
        super.move(which, city);
        cities.add(city);
    }

    @Override
    public int getAsInt() {
        return cities.size();
    }
}
