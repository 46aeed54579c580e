package dev.reknit.jdbc.woven;

import dev.reknit.Checkpointed;
import dev.reknit.Ephemeral;
import dev.reknit.Journaled;
import dev.reknit.jdbc.Customer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/** Has lazy caches in itself, in a part that a reload keeps, and in parts that it replaces. */
@Checkpointed
public class BilledCustomer extends PlainCustomer implements Customer.Billed {
    private final Ledger ledger = new Ledger();
    private final List<Ledger> years = new ArrayList<>();
    private transient Long total;
    private transient Runnable listener;

    @Ephemeral
    private int attempts;

    static final class Ledger {
        final List<Long> amounts = new ArrayList<>();
        final transient Object lock = new Object();
        transient long total = -1;
        transient Runnable listener;

        @Ephemeral
        Runnable service;

        void add(long amount) {
            amounts.add(amount);
            total = -1;
        }

        long total() {
            if (total < 0) {
                total = amounts.stream().mapToLong(each -> each).sum();
            }
            return total;
        }
    }

    public BilledCustomer(String key) {
        super(key);
    }

    @Override
    @Journaled
    public void book(long amount) {
        if (years.isEmpty()) {
            years.add(new Ledger());
        }
        ledger.add(amount);
        years.get(0).add(amount);
        total = null;
        attempts++;
    }

    @Override
    @Checkpointed(readOnly = true)
    public List<Long> totals() {
        if (total == null) {
            total = ledger.total();
        }
        return List.of(total, ledger.total(), years.isEmpty() ? 0 : years.get(0).total());
    }

    @Override
    public void listen(Runnable added) {
        listener = added;
        ledger.listener = added;
        years.get(0).listener = added;
        ledger.service = added;
    }

    @Override
    public List<Runnable> listeners() {
        return Arrays.asList(listener, ledger.listener, years.get(0).listener, ledger.service);
    }

    @Override
    public int attempts() {
        return attempts;
    }
}
