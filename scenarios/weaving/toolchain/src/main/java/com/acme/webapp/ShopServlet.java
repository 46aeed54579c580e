package com.acme.webapp;

import dev.reknit.Atomic;
import dev.reknit.Checkpointed;
import dev.reknit.Journaled;
import dev.reknit.Key;
import dev.reknit.Locked;
import dev.reknit.Step;
import dev.reknit.Workflow;
import dev.reknit.runtime.Reknit;
import dev.reknit.runtime.durable.Checkpoints;
import dev.reknit.workflow.Workflows;
import jakarta.servlet.http.HttpServlet;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import java.math.BigDecimal;
import java.time.DayOfWeek;
import java.time.Instant;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Uses Reknit from static fields, which stay reachable for as long as anything retains the class loader. */
public final class ShopServlet extends HttpServlet {
    private static final long serialVersionUID = 1;
    private static final Prices PRICES = new Prices();
    private static final Visits VISITS = new Visits();

    record Visit(Instant time, BigDecimal amount, DayOfWeek day) {}

    @Checkpointed
    static final class Visits {
        private final Map<String, List<Visit>> byPage = new TreeMap<>();
        private final BitSet seen = new BitSet();
        private final List<Object> screens = new ArrayList<>();

        @Journaled
        int add(String page, int[] screen) {
            screens.add(screen);
            List<Visit> visits = byPage.computeIfAbsent(page, any -> new ArrayList<>());
            visits.add(new Visit(Instant.now(), BigDecimal.TEN, DayOfWeek.MONDAY));
            seen.set(visits.size());
            return visits.size();
        }
    }

    @Checkpointed(store = "database")
    static final class Account {
        static final List<Account> OWNED = new ArrayList<>();

        @Key
        final String id;

        private int balance;

        Account(String id) {
            this.id = id;
        }

        @Journaled
        int deposit() {
            return ++balance;
        }
    }

    static final class Orders {
        @Workflow
        String place(@Key String order) {
            return charge();
        }

        @Step
        String charge() {
            return "paid";
        }
    }

    /** For Tomcat. */
    public ShopServlet() {}

    @Override
    protected void doGet(HttpServletRequest request, HttpServletResponse response) throws IOException {
        try {
            response.getWriter().print(answer(request.getQueryString()));
        } catch (InterruptedException | RuntimeException failure) {
            failure.printStackTrace(response.getWriter());
        }
    }

    private Object answer(String query) throws IOException, InterruptedException {
        return switch (query) {
            case "policies" -> PRICES.useAll();
            case "pool" -> PRICES.pooled();
            case "timeout" -> PRICES.hanging();
            case "visit" -> VISITS.add("home", new int[] {800, 600});
            case "order" -> order();
            default -> {
                destroy();
                yield "stopped";
            }
        };
    }

    @Locked("orders")
    String order() {
        Account.OWNED.add(new Account("owned"));
        Orders orders = new Orders();
        var unused = Workflows.serve(orders);
        return orders.place("order " + deposit(Checkpoints.get(Account.class, "shared")));
    }

    @Atomic
    int deposit(Account account) {
        return account.deposit();
    }

    @Override
    public void destroy() {
        Reknit.shutdown();
    }
}
