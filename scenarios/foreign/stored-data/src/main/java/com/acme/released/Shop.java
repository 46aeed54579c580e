package com.acme.released;

import dev.reknit.AfterRecovery;
import dev.reknit.Checkpointed;
import dev.reknit.Durability;
import dev.reknit.Ephemeral;
import dev.reknit.FormerNames;
import dev.reknit.JournalMode;
import dev.reknit.Journaled;
import dev.reknit.OnDivergence;
import dev.reknit.runtime.durable.Outbox;
import java.math.BigDecimal;
import java.time.LocalDate;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.Set;
import java.util.TreeSet;

/** A durable object with the common kinds of state, large enough to get incremental checkpoints. */
@Checkpointed(journal = JournalMode.EFFECTS, onDivergence = OnDivergence.REFUSE)
final class Shop {
    enum Status {
        OPEN,
        PAID
    }

    record Line(String article, BigDecimal price, LocalDate due) {}

    static final class Order {
        private final Line line;
        private Status status = Status.OPEN;

        Order(Line line) {
            this.line = line;
        }

        @Override
        public String toString() {
            return line.article() + " " + line.price() + " " + line.due() + " " + status;
        }
    }

    private final Map<String, Integer> catalog = new HashMap<>();
    private final List<String> descriptions = new ArrayList<>();
    private final List<Order> orders = new ArrayList<>();
    private final Deque<Order> unpaid = new ArrayDeque<>();
    private final Map<String, String> inputs = new LinkedHashMap<>();
    private final Set<String> articles = new TreeSet<>();
    private final Queue<Integer> prices = new PriorityQueue<>();
    private final long[] totals = new long[2];
    private final Outbox<String> mails;

    @FormerNames("hits")
    private int visits;

    @Ephemeral
    private boolean recovered;

    Shop(Outbox.Handler<String> mailer) {
        mails = new Outbox<>(mailer);
    }

    @AfterRecovery
    private void markRecovered() {
        recovered = true;
    }

    boolean isRecovered() {
        return recovered;
    }

    @Journaled(durability = Durability.GROUP)
    void stock(int count) {
        for (int i = 0; i < count; i++) {
            catalog.put("article " + i, i);
            descriptions.add("fine ".repeat(20) + i);
        }
    }

    @Journaled(name = "place", version = 2)
    void order(Line line) {
        Order order = new Order(line);
        orders.add(order);
        unpaid.add(order);
        articles.add(line.article());
        prices.add(line.price().intValue());
        catalog.remove("article " + orders.size());
        totals[0] += line.price().longValue();
        inputs.put(line.article(), Inputs.read());
        mails.add(line.article());
    }

    @Journaled
    long settle() {
        Order order = unpaid.remove();
        order.status = Status.PAID;
        totals[1] += order.line.price().longValue();
        return order.line.price().longValue();
    }

    /** Not journaled, so the next journaled call writes a checkpoint into the log. */
    void visit() {
        visits++;
    }

    /** Leaves a journaled call in the log that is marked as rolled back. */
    void orderAndFail(Line line) {
        order(line);
        throw new IllegalStateException("cancelled");
    }

    @Override
    public String toString() {
        return "catalog " + catalog.size() + " " + catalog.hashCode() + " " + descriptions.hashCode() + "\norders "
                + orders + "\nunpaid " + unpaid
                + "\narticles " + articles + "\nprices " + prices + "\ntotals " + Arrays.toString(totals)
                + "\nvisits " + visits + "\nmails " + mails.size() + "\ninputs " + inputs;
    }
}
