package dev.reknit.libraries;

import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.libraries.Program.Way;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * A call may use a part of a durable object that it has not locked. An atomic call then locks that object, and a
 * journaled call does not wait for it. No call rolls back another's changes, and all changes survive a kill.
 */
@Tag("integration")
class OtherOwnersTest {
    private static final String MAIN = "com.acme.Main";
    private static final String ORDER = "package org.parts; public class Order { public int paid;"
            + " public synchronized void pay() { paid++; } public synchronized int paid() { return paid; } }";

    /**
     * With an argument, each case pays the first order of its shops once. Without one, the program only prints the
     * recovered payments. Each case has its own shops, so that no later commit saves a missed change.
     */
    private static final String PROGRAM = """
            package com.acme;
            import org.parts.Order;
            public class Main {
                static final List<Shop> shops = new ArrayList<>();
                static final Phaser both = new Phaser(2);
                static boolean changes;
                static void meet() { both.arriveAndAwaitAdvance(); }
                static void elsewhere(Runnable call) { CompletableFuture.runAsync(call).join(); }
                static void together(Runnable one, Runnable other) {
                    var first = CompletableFuture.runAsync(one).exceptionally(failure -> {
                        failure.printStackTrace();
                        Runtime.getRuntime().halt(1);
                        return null;
                    });
                    other.run();
                    first.join();
                }
                static List<Order> unsearchable(Order order) {
                    return Collections.unmodifiableList(new AbstractList<Order>() {
                        public int size() { throw new AssertionError("the whole argument was searched"); }
                        public Order get(int index) { return order; }
                    });
                }
                static Shop shop(String name) {
                    Shop shop = new Shop(name);
                    if (changes) shop.fill();
                    shops.add(shop);
                    return shop;
                }
                static void alone(String name, java.util.function.BiConsumer<Shop, Order> call) {
                    Shop shop = shop(name);
                    if (changes) call.accept(shop, shop.first());
                }
                static void crossing(String name, java.util.function.BiConsumer<Shop, Order> call) {
                    Shop one = shop(name + 1), other = shop(name + 2);
                    Order own = one.first(), foreign = other.first();
                    if (changes) together(() -> call.accept(one, foreign), () -> call.accept(other, own));
                }
                public static void main(String[] arguments) {
                    changes = arguments.length > 0;
                    Shop till = new Shop("till"), desk = new Shop("desk");
                    crossing("writers", Clerk::payOther);
                    crossing("readers", Clerk::readOther);
                    crossing("journaled", (shop, order) -> shop.pay(order, Main::meet));
                    alone("waiting", (shop, order) -> shop.run(() -> elsewhere(() -> till.pay(order, () -> { }))));
                    alone("failed reader", (shop, order) -> together(() -> till.paySlowly(order), () -> {
                        try { desk.readAndFail(order); } catch (ArithmeticException expected) { meet(); }
                    }));
                    alone("atomic", (shop, order) -> Clerk.pay(order));
                    alone("interrupted", (shop, order) -> {
                        till.pay(order, () -> Thread.currentThread().interrupt());
                        if (!Thread.interrupted()) throw new AssertionError();
                    });
                    alone("getter", (shop, order) -> till.payFirstOf(shop));
                    alone("atomic field", (shop, order) -> Clerk.setFirst(unsearchable(order)));
                    alone("journaled field", (shop, order) -> till.setFirst(List.of(order)));
                    shops.forEach(each -> System.out.println(each.name + " " + each.paid()));
                    Runtime.getRuntime().halt(0);
                }
            }
            @Checkpointed(journal = JournalMode.EFFECTS) class Shop {
                @Key final String name;
                private final List<Order> orders = new ArrayList<>();
                private int calls;
                Shop(String name) { this.name = name; }
                @Journaled void fill() { for (int i = 0; i < 100; i++) orders.add(new Order()); }
                @Journaled void payFirst() { first().pay(); }
                @Journaled void pay(Order order, Runnable then) { order.pay(); then.run(); }
                @Journaled void payFirstOf(Shop other) { other.first().pay(); }
                @Journaled void setFirst(List<Order> all) { all.get(0).paid++; }
                @Journaled void run(Runnable task) { task.run(); calls++; }
                @Journaled void paySlowly(Order order) { Main.meet(); order.pay(); Main.meet(); Main.meet(); }
                @Journaled void readAndFail(Order order) {
                    order.paid(); Main.meet(); Main.meet(); throw new ArithmeticException();
                }
                Order first() { return orders.get(0); }
                long paid() { return first().paid; }
            }
            class Clerk {
                @Atomic static void pay(Order order) { order.pay(); }
                @Atomic static void setFirst(List<Order> all) { all.get(0).paid++; }
                @Atomic @Retry static void payOther(Shop shop, Order order) { order.pay(); }
                @Atomic @Retry static void readOther(Shop shop, Order order) { order.paid(); shop.payFirst(); }
            }
            """;

    @ParameterizedTest
    @MethodSource("dev.reknit.libraries.RemediesTest#ways")
    void calls_doNotUndoEachOther_andSurviveAKill(Way way, @TempDir Path folder) throws Exception {
        Project project = new Project(way, folder).unverified().module(ORDER).module(PROGRAM);

        var live = project.run(MAIN, "change");

        assertThat(live).isNotEmpty().allMatch(each -> each.endsWith(" 1"));
        assertThat(project.run(MAIN)).isEqualTo(live);
    }

    /**
     * A former owner still knows the part, and a part that returns is not new to its owner. If a move also replaces the
     * order in a box, both shops encode the new order. A large shop is not searched for the part.
     */
    @ParameterizedTest
    @MethodSource("dev.reknit.libraries.RemediesTest#ways")
    void changeOfAMovedPart_survivesAKill_whicheverOwnerIsLocked(Way way, @TempDir Path folder) throws Exception {
        Project project = new Project(way, folder).unverified().module(ORDER).module("""
                package com.acme;
                import org.parts.Order;
                public class Main {
                    static boolean changes;
                    @Atomic static void move(Shop from, Shop to, boolean renews) {
                        Object part = from.take();
                        to.put(part);
                        if (renews) ((Box) part).renew();
                    }
                    @Atomic static void moveBack(Shop to, Shop from, boolean renews) { move(from, to, renews); }
                    @Atomic static void pay(Shop locked, Object order) { Shop.settle(order); }
                    static void moved(boolean isAtomic, boolean isWoven, int stock, int moves, int locked, String kind) {
                        String name = List.of(isAtomic, isWoven, stock, moves, locked, kind).toString();
                        Shop[] shops = {new Shop(name + 0), new Shop(name + 1)};
                        if (changes) {
                            for (Shop each : shops) each.fill(stock, isWoven, !kind.equals("bare"));
                            for (int i = 0; i < moves; i++) {
                                boolean renews = kind.startsWith("renewed") && i == moves - 1;
                                if (kind.endsWith("backwards")) moveBack(shops[1 - i % 2], shops[i % 2], renews);
                                else move(shops[i % 2], shops[1 - i % 2], renews);
                            }
                            Object order = shops[moves % 2].last();
                            if (isAtomic) pay(shops[locked], order);
                            else shops[locked].pay(order);
                        }
                        Object order = shops[moves % 2].last();
                        System.out.println(name + " " + (order instanceof Bill bill ? bill.paid() : ((Order) order).paid));
                    }
                    public static void main(String[] arguments) {
                        changes = arguments.length > 0;
                        for (String kind : List.of("bare", "boxed", "renewed", "renewed backwards")) {
                            for (int each = 0; each < 48; each++) {
                                moved((each & 1) == 0, (each & 2) == 0, (each & 4) == 0 ? 2 : 1100, 1 + each / 16, each / 8 % 2, kind);
                            }
                        }
                        Runtime.getRuntime().halt(0);
                    }
                }
                class Bill { private int paid; void pay() { paid++; } int paid() { return paid; } }
                class Box {
                    private Bill bill;
                    private Order order;
                    Box(boolean isWoven) { if (isWoven) bill = new Bill(); else order = new Order(); }
                    void renew() { if (bill != null) bill = new Bill(); else order = new Order(); }
                    Object order() { return bill != null ? bill : order; }
                }
                @Checkpointed class Shop {
                    @Key final String name;
                    private final List<Object> stock = new ArrayList<>();
                    private Box declaresTheTypesInStock;
                    Shop(String name) { this.name = name; }
                    static void settle(Object order) { if (order instanceof Bill bill) bill.pay(); else ((Order) order).pay(); }
                    @Journaled void fill(int count, boolean isWoven, boolean inBox) {
                        for (int i = 0; i < count; i++) stock.add(inBox ? new Box(isWoven) : new Box(isWoven).order());
                    }
                    @Journaled Object take() { return stock.remove(stock.size() - 1); }
                    @Journaled void put(Object part) { stock.add(part); }
                    @Journaled void pay(Object order) { settle(order); }
                    Object last() {
                        Object part = stock.get(stock.size() - 1);
                        return part instanceof Box box ? box.order() : part;
                    }
                }
                """);

        var live = project.run(MAIN, "change");

        assertThat(live).hasSize(192).allMatch(each -> each.endsWith(" 1"));
        assertThat(project.run(MAIN)).isEqualTo(live);
    }

    /** The agent copies these objects instead of tracking them, since their fields are not private. */
    @ParameterizedTest
    @MethodSource("dev.reknit.libraries.RemediesTest#ways")
    void atomicCall_mayReadCopiedObjectsOfOthers(Way way, @TempDir Path folder) throws Exception {
        Project project = new Project(way, folder).module("""
                package com.acme;
                public class Main {
                    @Atomic static void add(Till till, Item item) { till.add(item.price()); }
                    @Atomic static void sum(Till till, List<Shelf> all) { for (Shelf each : all) till.add(each.count()); }
                    public static void main(String[] arguments) {
                        Till till = new Till();
                        Shelf shelf = new Shelf();
                        shelf.fill();
                        add(till, shelf.first());
                        sum(till, new ArrayList<>(List.of(shelf)));
                        System.out.println(till.cents());
                    }
                }
                class Item { int price = 5; int price() { return price; } void raise() { price++; } }
                @Checkpointed class Till {
                    private int cents;
                    @Journaled void add(int more) { cents += more; }
                    int cents() { return cents; }
                }
                @Checkpointed class Shelf {
                    final List<Item> items = new ArrayList<>();
                    @Journaled void fill() { items.add(new Item()); }
                    Item first() { return items.get(0); }
                    int count() { return items.size(); }
                }
                """);

        assertThat(project.run(MAIN)).containsExactly("6");
    }
}
