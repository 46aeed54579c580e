package com.acme;

import static com.acme.Carried.thrownBy;
import static org.library.Plain.expect;

import com.acme.Carried.Invalid;
import dev.reknit.*;
import java.util.*;
import java.util.concurrent.*;
import java.util.concurrent.atomic.*;
import org.library.*;

/** Checks that a failed call restores the arguments that are parts of its state or entities, and no others. */
public class Arguments {
    interface Shippable {
        void ship();
    }

    static class Order implements Shippable {
        public String state = "open";
        String note = "none";
        public final Date due = new Date(0);
        public final StringBuilder remarks = new StringBuilder();
        public final AtomicLong views = new AtomicLong();

        @Override
        public void ship() {
            state = "shipped";
        }
    }

    static class Gift extends Order {
        private final String to = "Ann";
    }

    static class Book {
        private Node root = new Node();
    }

    private final Map<Integer, Order> orders = new HashMap<>();
    private final List<Book> books = new ArrayList<>();

    Order add(Order order) {
        orders.put(orders.size(), order);
        return order;
    }

    @Checkpointed
    void change(Order order, Runnable more) {
        order.state = "shipped";
        order.note = "late";
        more.run();
    }

    @Checkpointed
    void ship(Shippable order) {
        order.ship();
        throw new Invalid();
    }

    @Checkpointed
    void postpone(Date due, StringBuilder messages) {
        due.setTime(1);
        messages.append("postponed");
        throw new Invalid();
    }

    @Checkpointed
    void edit(Node node) {
        node.setText("new");
        node.addChild();
        throw new Invalid();
    }

    @Checkpointed
    void view(AtomicLong views) {
        CompletableFuture.runAsync(views::incrementAndGet, task -> new Thread(task).start()).join();
        throw new Invalid();
    }

    @Checkpointed
    int count(List<Order> rows) {
        return Plain.logSize();
    }

    static void fail() {
        throw new Invalid();
    }

    static String show(Order order) {
        return order.state + " " + order.note;
    }

    public static void main(String[] arguments) {
        Arguments shop = new Arguments();
        Order order = shop.add(new Order());
        if (arguments[0].equals("threads")) {
            thrownBy(() -> shop.view(order.views));
            expect("write of another thread", order.views, 1);
            return;
        }
        for (Order each : List.of(order, shop.add(new Gift()))) {
            thrownBy(() -> shop.change(each, Arguments::fail));
            expect("part", show(each), "open none");
            thrownBy(() -> shop.ship(each));
            expect("part behind an interface", show(each), "open none");
        }
        thrownBy(() -> shop.change(order, () -> {
            shop.orders.remove(0);
            fail();
        }));
        expect("removed part", show(shop.orders.get(0)), "open none");

        StringBuilder messages = new StringBuilder();
        thrownBy(() -> shop.postpone(order.due, messages));
        expect("date of a part, and messages", order.due.getTime() + " " + messages, "0 postponed");

        shop.books.add(new Book());
        Node child = shop.books.get(0).root.addChild();
        Node loose = new Node();
        thrownBy(() -> shop.edit(child));
        thrownBy(() -> shop.edit(loose));
        expect("nodes of a library", child + " " + loose, "old[] new[old[]]");

        Order other = new Order();
        thrownBy(() -> shop.ship(other));
        expect("entity", other.state, "open");
        for (Order each : List.of(order, new Order())) {
            new Rows().call(() -> thrownBy(() -> shop.ship(each)));
            expect("failed nested call", each.state, "open");
            each.state = "open";
            thrownBy(() -> new Rows().call(() -> {
                shop.change(each, () -> {});
                fail();
            }));
            expect("failed caller", each.state, "open");
        }
        expect("rows are not copied", shop.count(Collections.nCopies(1_000, other)), shop.count(List.of()));
    }
}
