package com.acme;

import dev.reknit.*;
import dev.reknit.runtime.durable.Checkpoints;
import java.nio.ByteBuffer;
import java.util.*;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Release 1 has written the stores. Release 2 changes the classes, and release 3 also follows the advice of each
 * rejection. Prints the state of each object, or the reason for its rejection, and halts.
 */
public class Starts {
    private static String command;

    public static void main(String[] arguments) {
        command = arguments[0];
        if (command.equals("count")) {
            Counter counter = new Counter();
            System.out.println(counter.count() > 0);
            while (arguments.length > 1 && Checkpoints.status(counter).last() == null) {
                counter.add();
            }
            Runtime.getRuntime().halt(0);
        }
        if (command.equals("login")) {
            new Logins("k").logIn("open sesame");
            new Tickets("k").issue(new Guest("open sesame"));
            Runtime.getRuntime().halt(0);
        }
        show("Logins", () -> new Logins("k"), it -> it.logIn("first"));
        show("Tickets", () -> new Tickets("k"), it -> it.issue(new Guest("ann")));
        show("Frames", () -> new Frames("k"), it -> it.add(7));
        show("Tags", () -> new Tags("k"), it -> {
            it.add("a");
            it.add("A");
            Checkpoints.checkpoint(it);
            it.add("b");
        });
        show("Bank", Bank::new, it -> it.pay("ann", 5));
        show("Orders", () -> get(Orders.class), it -> it.add(3));
        show("Prices", () -> get(Prices.class), it -> it.set("EUR"));
        show("Tolls", () -> new Tolls("k"), it -> it.pay(new Toll(4)));
        show("Basket", () -> get(Basket.class), it -> it.add("tea")); // 1
        show("Basket", () -> get(Cart.class), it -> {}); // 2 3
        show("Meter", Meter::new, Meter::tick); // 1
        show("Meter", Moved.Meter::new, it -> {}); // 2 3
        show("Trimmed", () -> get(Trimmed.class), Trimmed::step);
        show("Swapped", () -> get(Swapped.class), Swapped::step);
        show("Unrelated", Unrelated::new, it -> {}); // 2 3
        Runtime.getRuntime().halt(0);
    }

    private static <T> T get(Class<T> type) {
        return Checkpoints.get(type, "k");
    }

    private static <T> void show(String name, Supplier<T> source, Consumer<T> writer) {
        try {
            T object = source.get();
            if (command.equals("write")) {
                writer.accept(object);
            }
            System.out.println(name + " " + object);
        } catch (StateRecoveryException rejected) {
            System.out.println(name + " rejected: " + rejected.getMessage());
        }
    }
}

@Checkpointed
class Counter {
    private long count;

    void add() { count++; }
    long count() { return count; }
}

/** Has pending commands, because its journaled method fills a transient list. */
@Checkpointed
class Logins {
    @Key private final String id;
    private final List<Integer> hashes = new ArrayList<>();
    @Ephemeral private final transient List<Integer> recent = new ArrayList<>();

    Logins(String id) { this.id = id; }

    @Journaled void logIn(String password) {
        hashes.add(password.length());
        recent.add(password.length());
    }

    @Override public String toString() { return hashes.toString(); }
}

record Guest(String name) {}

/** Has pending commands, because it sets onDivergence. They use randomness, and an index has to be rebuilt. */
@Checkpointed(onDivergence = OnDivergence.REFUSE)
class Tickets {
    @Key private final String id;
    private final Map<UUID, Integer> issued = new LinkedHashMap<>();
    private transient List<Integer> index = List.of();

    Tickets(String id) { this.id = id; }
    @Journaled void issue(Guest guest) { issued.put(UUID.randomUUID(), guest.name().length()); }
    @AfterRecovery private void rebuild() { index = List.copyOf(issued.values()); }
    @Override public String toString() { return index.toString(); }
}

/** Has only commands, because its buffer cannot be saved. */
@Checkpointed // 1 2
@Checkpointed(journal = JournalMode.CALLS) // 3
class Frames {
    @Key private final String id;
    private ByteBuffer last;

    Frames(String id) { this.id = id; }
    @Journaled void add(int size) { last = ByteBuffer.allocate(size); }
    @Override public String toString() { return String.valueOf(last.capacity()); }
}

class Tag {
    final String name;

    Tag(String name) { this.name = name; }
    @Override public boolean equals(Object other) { return name.equalsIgnoreCase(((Tag) other).name); } // 2
    @Override public int hashCode() { return 0; } // 2
}

@Checkpointed(journal = JournalMode.CALLS)
class Tags {
    @Key private final String id;
    private final Set<Tag> all = new LinkedHashSet<>();

    Tags(String id) { this.id = id; }
    @Journaled void add(String name) { all.add(new Tag(name)); }
    @Override public String toString() { return all.stream().map(each -> each.name).toList().toString(); }
}

@Checkpointed
class Bank {
    private final Map<String, Long> cents = new HashMap<>(); // 1
    @FormerNames("cents") // 3
    private final Map<String, Long> balances = new HashMap<>(); // 2 3

    private Map<String, Long> all() { return cents; } // 1
    private Map<String, Long> all() { return balances; } // 2 3
    @Journaled void pay(String account, long amount) { all().merge(account, amount, Long::sum); }
    @Override public String toString() { return all().toString(); }
}

class Line {
    int qty; // 1
    @FormerNames("qty") // 3
    long quantity; // 2 3

    Line(int count) { qty = count; } // 1
    Line(int count) { quantity = count; } // 2 3
    @Override public String toString() { return "" + qty; } // 1
    @Override public String toString() { return "" + quantity; } // 2 3
}

@Checkpointed
class Orders {
    @Key private final String id;
    private final List<Line> lines = new ArrayList<>();

    Orders(String id) { this.id = id; }
    @Journaled void add(int count) { lines.add(new Line(count)); }
    @Override public String toString() { return lines.toString(); }
}

record Price(String unit) { // 1
record Price(String currency) { // 2
record Price(@FormerNames("unit") String currency) { // 3
    Price { Objects.requireNonNull(currency); } // 2 3
    @Override public String toString() { return unit; } // 1
    @Override public String toString() { return currency; } // 2 3
}

@Checkpointed
class Prices {
    @Key private final String id;
    private Price price;

    Prices(String id) { this.id = id; }
    @Journaled void set(String currency) { price = new Price(currency); }
    @Override public String toString() { return price.toString(); }
}

/** Occurs only as the argument of a pending command. */
record Toll(int fee) { int value() { return fee; } } // 1
record Toll(int amount) { int value() { return amount; } } // 2
record Toll(@FormerNames("fee") int amount) { int value() { return amount; } } // 3

@Checkpointed(journal = JournalMode.CALLS)
class Tolls {
    @Key private final String id;
    private int total;

    Tolls(String id) { this.id = id; }
    @Journaled void pay(Toll toll) { total += toll.value(); }
    @Override public String toString() { return "" + total; }
}

@Checkpointed
@FormerNames("com.acme.Basket") // 3
class Basket { // 1
class Cart { // 2 3
    @Key private final String customer;
    private final List<String> items = new ArrayList<>();

    Basket(String customer) { this.customer = customer; } // 1
    Cart(String customer) { this.customer = customer; } // 2 3
    @Journaled void add(String item) { items.add(item); }
    @Override public String toString() { return items.toString(); }
}

class Moved { // 2 3
    @Checkpointed
    @FormerNames("com.acme.Meter") // 3
    static // 2 3
    class Meter {
        private int ticks;

        @Journaled void tick() { ticks++; }
        @Override public String toString() { return "" + ticks; }
    }
} // 2 3

/** Loses a field, and has its key renamed. */
@Checkpointed
class Trimmed {
    @Key private final String id; // 1
    @Key private final String code; // 2 3
    private int steps;
    private int spare = 9; // 1

    Trimmed(String key) { id = key; } // 1
    Trimmed(String key) { code = key; } // 2 3
    @Journaled void step() { steps++; }
    @Override public String toString() { return "" + steps; }
}

/** Loses a field beside a new one of another type, and drops a third on purpose beside a new one of its type. */
@Checkpointed
class Swapped {
    @Key private final String id;
    private int steps;
    private String note = "old"; // 1
    private boolean isOpen; // 2 3
    @Ephemeral // 2 3
    private long fax = 7;
    private long phone; // 2 3

    Swapped(String id) { this.id = id; }
    @Journaled void step() { steps++; }
    @Override public String toString() { return "" + steps; }
}

@Checkpointed
class Unrelated {
    private int visits;

    @Override public String toString() { return "" + visits; }
}
