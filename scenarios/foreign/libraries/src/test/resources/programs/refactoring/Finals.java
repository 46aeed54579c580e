package com.acme;

import com.google.common.collect.ImmutableList;
import dev.reknit.Checkpointed;
import dev.reknit.Ephemeral;
import dev.reknit.JournalMode;
import dev.reknit.Journaled;
import dev.reknit.Key;
import dev.reknit.runtime.durable.Checkpoints;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;

class Finals {
    static final AtomicLong NUMBERS = new AtomicLong(Steps.release * 100);
    static final Price TODAY = new Price(Steps.release, "rates " + Steps.release);

    static void run() {
        Steps.print("invoice", () -> {
            Invoice invoice = Steps.release == 1
                    ? new Invoice("a", Checkpoints.get(Customer.class, "ann"), "Elm")
                    : Checkpoints.get(Invoice.class, "a");
            invoice.note("n" + Steps.release);
            return invoice;
        });
        Steps.print("constructed", () -> Checkpoints.get(Invoice.class, "a").constructed() + " " + TODAY.cents);
        Steps.print("replayed", () -> new Replayed().next());
        Steps.print("number", () -> new Ticket().next());
        Steps.print("fee", () -> new Tariff().next());
        Steps.print("list", () -> new Route().next());
        Steps.print("array", () -> new Seats().next());
        Steps.print("null", () -> new Draft().next());
    }
}

@Checkpointed(recoverFinals = true)
class Invoice {
    @Key
    private final String key;

    private final long number = Finals.NUMBERS.incrementAndGet();
    private final String code = "I-" + number;
    private final Customer customer;
    private final Address address;
    private final Price price = Finals.TODAY;
    private final Terms terms = new Terms(number, new ArrayList<>());
    private final Optional<Long> discount = Steps.release == 1 ? Optional.of(5L) : Optional.empty();
    private final List<Long> codes = List.of(number);
    private final List<Long> wrapped = Collections.unmodifiableList(Collections.singletonList(number));
    private final ImmutableList<Long> copies = ImmutableList.of(number);
    private final int[] slots = new int[Steps.release];
    private final List<String> absent = Steps.release == 1 ? null : new ArrayList<>();
    private final List<String> notes = new ArrayList<>();
    private final List<String> same = Steps.release == 1 ? notes : new ArrayList<>();
    private final List<String> other = Steps.release == 1 ? new ArrayList<>() : notes;
    private final Header header = new Header(this, number);
    private final Map<String, Integer> counts = Collections.synchronizedMap(new HashMap<>());
    private final Comparator<String> order = Comparator.comparing(String::length);
    private final Set<String> sorted = new TreeSet<>(order);
    private final Clock clock = Clock.fixed(Instant.ofEpochSecond(Steps.release), ZoneOffset.UTC);
    private final Clock ticking = Clock.offset(clock, Duration.ofSeconds(10));
    private final Object lock = new Object();

    @Ephemeral
    private final int fee = Steps.release;

    @Ephemeral
    private final Consumer<String> listener = notes::add;

    @Ephemeral
    private final List<Object> bound = List.of(notes, header, counts, sorted, lock);

    Invoice(String key) {
        this(key, null, null);
    }

    Invoice(String key, Customer customer, String street) {
        this.key = key;
        this.customer = customer;
        this.address = street == null ? null : new Address(street);
    }

    @Journaled
    void note(String text) {
        listener.accept(text);
        terms.changes().add(text);
        counts.merge("notes", 1, Integer::sum);
        sorted.add("x".repeat(5 - Steps.release));
        header.revision++;
        slots[0]++;
    }

    /** Describes the values that are not recovered. */
    String constructed() {
        List<Object> now = List.of(notes, header, counts, sorted, lock);
        boolean isBound = true;
        for (int i = 0; i < now.size(); i++) {
            isBound &= now.get(i) == bound.get(i);
        }
        return fee + " " + ticking.instant().getEpochSecond() + " " + price.service + " " + isBound;
    }

    @Override
    public String toString() {
        return Arrays.asList(
                        number,
                        code,
                        clock.instant().getEpochSecond(),
                        customer == Checkpoints.get(Customer.class, "ann"),
                        address.street,
                        price.cents,
                        terms,
                        discount,
                        codes,
                        wrapped,
                        copies,
                        Arrays.toString(slots),
                        absent,
                        notes,
                        same == notes,
                        other,
                        header.number + "/" + header.revision + "/" + (header.invoice == this),
                        counts,
                        sorted)
                .toString();
    }
}

@Checkpointed
class Customer {
    @Key
    private final String name;

    Customer(String name) {
        this.name = name;
    }
}

class Address {
    String street;

    Address(String street) {
        this.street = street;
    }
}

/** An immutable object, which the application shares. */
class Price {
    final int cents;

    @Ephemeral
    final String service;

    Price(int cents, String service) {
        this.cents = cents;
        this.service = service;
    }
}

record Terms(long number, List<String> changes) {}

class Header {
    final Invoice invoice;
    final long number;
    int revision;

    Header(Invoice invoice, long number) {
        this.invoice = invoice;
        this.number = number;
    }
}

@Checkpointed(recoverFinals = true, journal = JournalMode.CALLS)
class Replayed {
    private final int first = Steps.release;
    private int sum;

    @Journaled
    String next() {
        sum += first;
        return first + " " + sum;
    }
}

@Checkpointed(recoverFinals = true)
class Ticket {
    private final long number = Steps.release * 100 + 1;
    private int uses;

    @Journaled
    String next() {
        return number + " " + ++uses;
    }
}

@Checkpointed
class Tariff {
    @Ephemeral
    private final int fee = Steps.release;

    private int uses;

    @Journaled
    String next() {
        return fee + " " + ++uses;
    }
}

@Checkpointed(recoverFinals = true)
class Route {
    private final List<String> stops = List.of("stop " + Steps.release);
    private final List<String> unchanged = List.of("depot");
    private int uses;

    @Journaled
    String next() {
        return stops + " " + ++uses;
    }
}

@Checkpointed // 1 2
@Checkpointed(recoverFinals = true) // 3
class Seats {
    private final int[] taken = new int[Steps.release];

    @Journaled
    String next() {
        taken[0]++;
        return Arrays.toString(taken);
    }
}

@Checkpointed(recoverFinals = true)
class Draft {
    private final List<Integer> versions = Steps.release == 1 ? new ArrayList<>() : null;

    @Journaled
    String next() {
        versions.add(Steps.release);
        return versions.toString();
    }
}
