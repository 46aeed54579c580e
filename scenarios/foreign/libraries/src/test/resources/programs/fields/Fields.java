package com.acme;

import dev.reknit.*;
import dev.reknit.runtime.durable.Checkpoints;
import java.util.*;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.*;

/**
 * Release 1 has written the stores. Release 2 adds fields and the declarations that the build asks for, and release 3
 * also follows the advice of each rejection. Prints the state of each object, or the reason for its rejection, and halts.
 */
public class Fields {
    static final Map<String, Integer> SETTINGS = new HashMap<>(Map.of("toll", 5));
    private static String command;

    public static void main(String[] arguments) {
        command = arguments[0];
        if (command.equals("create")) {
            SETTINGS.put("toll", 1);
            Checkpoints.checkpoint(new Bridge("k"));
            Runtime.getRuntime().halt(0);
        }
        boolean writes = command.equals("write");
        show("Account", () -> writes ? new Account("k", "Ann", "gold") : get(Account.class), Account::pay);
        show("Voucher", () -> get(Voucher.class), Voucher::print);
        show("Shop", () -> new Shop("k", 2), Shop::sell);
        show("Bridge", () -> new Bridge("k"), Bridge::cross);
        show("Hall", () -> new Hall("k"), it -> it.book(256));
        show("Directory", () -> new Directory("k"), Directory::enter);
        show("Catalog", () -> get(Catalog.class), Catalog::add);
        show("Inbox", () -> new Inbox("k"), it -> it.put(new Letter()));
        show("Archive", () -> get(Archive.class), Archive::add);
        show("Ledger", () -> get(Ledger.class), Ledger::add);
        show("Index", () -> get(Index.class), Index::add);
        show("Receipts", () -> get(Receipts.class), Receipts::add);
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

/** Only its first construction has the data of its final fields. */
@Checkpointed // 1
@Checkpointed(recoverFinals = true) // 2 3
class Account {
    @Key private final String id;
    private final String owner;
    private final List<String> plans;
    private int payments;

    Account(String id) { this(id, null); }
    Account(String id, String owner, String... plans) { this.id = id; this.owner = owner; this.plans = List.of(plans); }
    @Journaled void pay() { payments++; }
    @Override public String toString() { return owner + " " + plans + " " + payments; }
}

/** A generated id and a filled collection need no declaration. */
@Checkpointed
class Voucher {
    @Key private final String id;
    private final UUID code = UUID.randomUUID();
    private final List<UUID> printed = new ArrayList<>();

    Voucher(String id) { this.id = id; }
    @Journaled void print() { printed.add(code); }
    @Override public String toString() { return "" + printed.equals(List.of(code)); }
}

/** Has pending commands that read a setting. */
@Checkpointed(journal = JournalMode.CALLS)
class Shop {
    @Key private final String id;
    @Ephemeral // 2 3
    private final int fee;
    private int earned;

    Shop(String id, int fee) { this.id = id; this.fee = fee; }
    @Journaled void sell() { earned += fee; }
    @Override public String toString() { return "" + earned; }
}

/** Its pending command has read a newer setting than the stored one, which the build cannot tell from data. */
@Checkpointed(journal = JournalMode.CALLS)
class Bridge {
    @Key private final String id;
    @Ephemeral // 3
    private final int toll = Fields.SETTINGS.get("toll");
    private int earned;

    Bridge(String id) { this.id = id; }
    @Journaled void cross() { earned += toll; }
    @Override public String toString() { return "" + earned; }
}

class Seat {
    final int number;
    boolean isTaken;

    Seat(int number) { this.number = number; }
}

@Checkpointed(journal = JournalMode.CALLS)
class Hall {
    @Key private final String id;
    private final Set<Seat> seats = IntStream.range(0, 257).mapToObj(Seat::new).collect(Collectors.toUnmodifiableSet());

    Hall(String id) { this.id = id; }
    @Journaled void book(int number) { for (Seat each : seats) if (each.number == number) each.isTaken = true; }
    @Override public String toString() { return "" + seats.stream().filter(it -> it.isTaken).map(it -> it.number).toList(); }
}

class Names {
    static final Names SHARED = new Names();
    List<String> all = new ArrayList<>();
}

/** Recovery changes a singleton, which may be a service. */
@Checkpointed // 1 2
@Checkpointed(recoverFinals = true) // 3
class Directory {
    @Key private final String id;
    private final Names names = Names.SHARED;

    Directory(String id) { this.id = id; }
    @Journaled void enter() { names.all.add("ann"); }
    @Override public String toString() { return "" + names.all; }
}

class Entity {
    int rank = 3; // 2 3
}

class Item extends Entity {
    String note = "new";
    boolean visible = true; // 2 3
    Map<String, String> labels = new HashMap<>(); // 2 3

    @Override public String toString() { return note + " " + visible + " " + labels + " " + rank; } // 2 3
}

/** Its part gains fields, also in a superclass, and has a saved null. */
@Checkpointed
class Catalog {
    @Key private final String id;
    private final List<Item> items = new ArrayList<>();

    Catalog(String id) { this.id = id; }
    @Journaled void add() { items.add(new Item()); items.get(0).note = null; }
    @Override public String toString() { return "" + items; }
}

class Letter {
    int pages = 1;
    boolean isUnread = true; // 2 3

    @Override public String toString() { return "" + isUnread; } // 2 3
}

/** The argument of its pending command gains a field. */
@Checkpointed(journal = JournalMode.CALLS) // 1 2
@Checkpointed(journal = JournalMode.CALLS, onDivergence = dev.reknit.OnDivergence.LOG) // 3
class Inbox {
    @Key private final String id;
    private final List<Letter> letters = new ArrayList<>();

    Inbox(String id) { this.id = id; }
    @Journaled void put(Letter letter) { letters.add(letter); }
    @Override public String toString() { return "" + letters; }
}

/** Recognizes its old objects by an unset field. */
class Price {
    int amount = 7;
    int version = 2; // 2 3

    @AfterRecovery private void migrate() { if (version == 0) { amount *= 100; version = 2; } } // 2 3
}

@Checkpointed
class Archive {
    @Key private final String id;
    private Price price;

    Archive(String id) { this.id = id; }
    @Journaled void add() { price = new Price(); }
    @Override public String toString() { return "" + price.amount; }
}

class Entry {
    int amount = 8;
    int version = 2; // 2 3
}

/** Recognizes its old parts by an unset field. */
@Checkpointed
class Ledger {
    @Key private final String id;
    private Entry entry;

    Ledger(String id) { this.id = id; }
    @Journaled void add() { entry = new Entry(); }
    @AfterRecovery private void migrate() { if (entry.version == 0) { entry.amount *= 100; entry.version = 2; } } // 2 3
    @Override public String toString() { return "" + entry.amount; }
}

class Word {
    int length = 4;
    boolean isListed = true; // 2 3
}

/** Its method looks like a migration, but is none. */
@Checkpointed // 1 2
@Checkpointed(initializeAddedFields = true) // 3
class Index {
    @Key private final String id;
    private Word word;
    private transient int letters;

    Index(String id) { this.id = id; }
    @Journaled void add() { word = new Word(); }
    @AfterRecovery private void rebuild() { letters = word.length; }
    @Override public String toString() { return letters + " " + word.isListed; } // 2 3
}

/** Gains a field whose initializer needs its object. */
class Receipt {
    int net = 5;
    int gross = 2 * net; // 2 3

    @AfterRecovery private void complete() { gross = 2 * net; } // 3
}

@Checkpointed
class Receipts {
    @Key private final String id;
    private Receipt last;

    Receipts(String id) { this.id = id; }
    @Journaled void add() { last = new Receipt(); }
    @Override public String toString() { return "" + last.gross; } // 2 3
}
