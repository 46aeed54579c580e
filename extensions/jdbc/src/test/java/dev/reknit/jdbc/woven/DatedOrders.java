package dev.reknit.jdbc.woven;

import dev.reknit.Checkpointed;
import dev.reknit.Journaled;
import dev.reknit.Key;
import dev.reknit.jdbc.Dispatch;
import java.util.ArrayList;
import java.util.Date;
import java.util.List;

/** Changes the lines of its first order. */
@Checkpointed
public class DatedOrders implements Dispatch {
    @Key
    private final String key;

    private final List<Order> orders = new ArrayList<>();

    /** Has a public field, so its changes are found by comparing it. */
    public static final class DatedOrder implements Order {
        public Date due = new Date(0);
        private final List<String> lines = new ArrayList<>();

        @Override
        public Date due() {
            return due;
        }

        @Override
        public List<String> lines() {
            return lines;
        }
    }

    public DatedOrders(String key) {
        this.key = key;
    }

    @Override
    public List<Order> orders() {
        return orders;
    }

    @Override
    @Journaled
    public void open() {
        orders.add(new DatedOrder());
    }

    @Override
    @Journaled
    public void addLine(String line) {
        orders.get(0).lines().add(line);
    }

    @Override
    @Journaled
    public void removeLine(String line) {
        orders.get(0).lines().remove(line);
    }
}
