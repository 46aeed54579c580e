package com.acme;

import dev.reknit.*;
import java.util.*;
import java.util.concurrent.*;
import java.util.concurrent.atomic.*;
import org.library.Plain;

/** A failed call keeps the changes of the objects that an ephemeral field declares, and restores state and entities. */
public class Statistics extends Inherited {
    static class Counts {
        private int failures;
        private final List<String> keys = new ArrayList<>();
        private final long[] byHour = new long[24];
        private final AtomicLong total = new AtomicLong();
        private List<Order> lastBatch;
    }

    static class Hits {
        private int count;
    }

    static class Slot {
        private String event;
    }

    record Report(List<String> lines, int[] count) {}

    static class Recorder implements java.util.function.IntSupplier {
        private int events;

        @Override
        public int getAsInt() {
            return ++events;
        }
    }

    static class Session {
        public int credit;
    }

    static class Order {
        private String state = "open";
    }

    static class Account {
        private int balance;

        @Checkpointed
        void deposit() {
            balance++;
        }
    }

    static class Customer {
        private final List<String> notes = new ArrayList<>();
        private int points;
    }

    static class Repository {
        private final Map<Integer, Customer> rows = new HashMap<>(Map.of(1, new Customer()));
    }

    @Ephemeral
    private final Counts counts = new Counts();

    @Ephemeral
    private final Map<String, Hits> hits = new HashMap<>(Map.of("a", new Hits()));

    @Ephemeral
    private final Map<String, List<String>> errors = new ConcurrentHashMap<>();

    @Ephemeral
    private final ThreadLocal<Slot> slot = ThreadLocal.withInitial(Slot::new);

    @Ephemeral
    private final Map<Integer, Order> index = new HashMap<>();

    @Ephemeral
    private final Map<String, List<Order>> views = new HashMap<>();

    @Ephemeral
    private final Account account = new Account();

    @Ephemeral
    private final Repository repository = new Repository();

    @Ephemeral
    private final Report report = new Report(new ArrayList<>(), new int[1]);

    @Ephemeral
    private final List<java.util.function.IntSupplier> listeners = List.of(new Recorder());

    private final transient List<Session> sessions = new ArrayList<>(List.of(new Session()));
    private final transient List<String> open = new ArrayList<>();

    @Ephemeral
    private final Map<String, List<String>> byState = Map.of("open", open);

    private Customer latest;
    private final List<Order> orders = new ArrayList<>(List.of(new Order()));

    @Checkpointed
    void call(Runnable body) {
        counts.failures++;
        counts.keys.add("k");
        counts.byHour[3]++;
        counts.total.incrementAndGet();
        hits.get("a").count++;
        errors.computeIfAbsent("a", any -> new ArrayList<>()).add("e");
        body.run();
    }

    @Checkpointed
    void charge(Session session) {
        session.credit--;
        byState.get("open").add("charge");
        report.lines().add("line");
        report.count()[0]++;
        listeners.get(0).getAsInt();
        timer.tick();
        Elements.fail();
    }

    @Checkpointed
    static class Ledger {
        @Ephemeral
        private final Counts counts = new Counts();

        private int sum;

        @Journaled
        void add(int amount) {
            counts.failures++;
            counts.keys.add("k");
            sum += amount;
            if (amount < 0) throw new IllegalStateException();
        }
    }

    void expectCalls(String what, int calls) {
        Plain.expect(
                what,
                List.of(counts.failures, counts.keys.size(), counts.byHour[3], counts.total, hits.get("a").count)
                        + " " + errors.get("a").size(),
                Collections.nCopies(5, calls) + " " + calls);
    }

    void checkAll() {
        index.put(1, orders.get(0));
        views.put("all", orders);
        counts.lastBatch = orders;
        slot.get();
        for (int i = 0; i < 3; i++) {
            Elements.failing(() -> call(() -> {
                slot.get().event = "published";
                index.get(1).state = "shipped";
                views.get("all").add(new Order());
                counts.lastBatch.add(new Order());
                account.deposit();
                Customer customer = repository.rows.get(1);
                customer.points++;
                customer.notes.add("note");
                Elements.fail();
            }));
        }
        expectCalls("failed calls", 3);
        Plain.expect("a slot in a container", slot.get().event, "published");
        Plain.expect("indexed state", orders.size() + " " + orders.get(0).state, "1 open");
        Plain.expect("an object with its own annotation", account.balance, 0);
        Customer customer = repository.rows.get(1);
        Plain.expect("a repository's entity", customer.points + " " + customer.notes, "0 []");

        Elements.failing(() -> charge(sessions.get(0)));
        Plain.expect("a record", report.lines() + " " + report.count()[0], "[line] 1");
        Plain.expect("a listener and an inherited field", listeners.get(0).getAsInt() + " " + timer.tick(), "2 2");
        Plain.expect("parts of transient fields", sessions.get(0).credit + " " + open, "0 []");

        call(() -> Elements.failing(() -> call(Elements::fail)));
        expectCalls("a failed inner call", 5);
        Elements.failing(() -> call(() -> {
            call(() -> {});
            Elements.fail();
        }));
        expectCalls("a failed outer call", 7);
        Elements.failing(() -> call(() -> {
            Thread other = new Thread(() -> counts.failures += 10);
            other.start();
            try {
                other.join();
            } catch (InterruptedException interrupted) {
                throw new AssertionError(interrupted);
            }
            Elements.fail();
        }));
        Plain.expect("another thread's count", counts.failures, 18);
    }

    public static void main(String[] arguments) {
        new Statistics().checkAll();
        Ledger ledger = new Ledger();
        int before = ledger.sum;
        Elements.failing(() -> ledger.add(-1));
        ledger.add(2);
        Plain.expect("a durable object", ledger.counts.failures + " " + ledger.counts.keys + " " + (ledger.sum - before), "2 [k, k] 2");
    }
}

class Inherited {
    static class Timer {
        private int ticks;

        int tick() {
            return ++ticks;
        }
    }

    @Ephemeral
    protected final Timer timer = new Timer();
}
