package dev.reknit.jdbc.woven;

import com.acme.Invoices;
import dev.reknit.Atomic;
import dev.reknit.Checkpointed;
import dev.reknit.Journaled;
import dev.reknit.Key;
import java.util.List;
import java.util.stream.Stream;

@Checkpointed
public class StoredInvoices implements Invoices {
    @Key
    private final String key;

    private Invoice stored;
    private long lastId;

    public StoredInvoices(String key) {
        this.key = key;
    }

    @Override
    @Journaled
    public void save(Invoice invoice, List<Item> items, Runnable then) {
        for (Item each : items) {
            if (each.id() == 0) {
                invoice.remove(each);
                each.setId(++lastId);
            }
            invoice.add(each);
        }
        stored = invoice;
        then.run();
    }

    @Override
    @Atomic
    public void saveEach(Invoice invoice, List<Item> items, Runnable then) {
        for (Item each : items) {
            save(invoice, List.of(each), () -> {});
        }
        then.run();
    }

    @Override
    @Journaled
    public void skipId() {
        lastId++;
    }

    @Override
    @Checkpointed(readOnly = true)
    public List<Long> storedIds() {
        return Stream.concat(stored.items().stream(), stored.labels().keySet().stream())
                .map(Item::id)
                .toList();
    }
}
