package dev.reknit.libraries;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.reknit.launcher.SlowExcept;
import dev.reknit.libraries.Program.Way;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * In each way of packaging and weaving a project, a field is rolled back and recovered as the weave report says, and a
 * kill loses no acknowledged call.
 *
 * <p>The shop has nine generated parts, one for each class head and field modifier. Each part is incremented by a call
 * that succeeds and by one that fails. The first line of output has a digit for each: 1 if the field is rolled back and
 * 2 if not; after recovery, 1 if it is saved and 0 if not.
 */
@Tag("integration")
class PackagingTest {
    private static final String MAIN = "com.acme.app.Shop";
    private static final List<String> MODIFIERS = List.of("", "transient", "@Ephemeral transient");
    private static final List<String> HEADS = List.of(
            "{",
            "implements java.io.Serializable {",
            "implements java.io.Serializable { private void writeObject(java.io.ObjectOutputStream out)"
                    + " throws Exception { out.defaultWriteObject(); }");
    private static final int PARTS = MODIFIERS.size() * HEADS.size();

    private static final String ORDER = """
            package com.acme.domain;
            public class Order {
                private int paid;
                private final List<Integer> notes = new ArrayList<>();
                public void pay() { paid++; }
                public void note() { notes.add(0); }
                public int total() { return paid + notes.size(); }
            }
            """;

    /** Each kind of call has a shop of its own, so that no later commit saves a change that it has missed. */
    private static final String SHOP = """
            package com.acme.app;
            import com.acme.domain.*;
            @Checkpointed
            public class Shop {
                @Key private final int id;
                private final Map<Integer, Order> orders = new TreeMap<>();
                FIELDS
                Shop(int id) { this.id = id; }
                @Journaled void fill() { for (int i = 0; i < 1000; i++) orders.put(i, new Order()); }
                @Journaled void bump(boolean fails) { BUMPS if (fails) throw new ArithmeticException(); }
                @Journaled void pay(Order order) { order.pay(); }
                List<Order> all() { return List.copyOf(orders.values()); }
                int digest() { return Arrays.hashCode(all().stream().mapToInt(Order::total).toArray()); }
                String values() { return "" VALUES; }
                public static void main(String[] arguments) {
                    List<Shop> shops = java.util.stream.IntStream.range(0, 5).mapToObj(Shop::new).toList();
                    if (arguments.length == 0) {
                        System.out.println(shops.get(0).values());
                        shops.forEach(each -> System.out.println(each.digest()));
                        return;
                    }
                    shops.get(0).bump(false);
                    try { shops.get(0).bump(true); } catch (ArithmeticException expected) { }
                    System.out.println(shops.get(0).values());
                    Random random = new Random(Long.parseLong(arguments[0]));
                    Till till = new Till();
                    shops.forEach(each -> each.play(random, till));
                    Runtime.getRuntime().halt(0);
                }
                private void play(Random random, Till till) {
                    fill();
                    List<Order> all = all();
                    int[] totals = new int[1000];
                    try {
                        till.read(all.get(7), new Thread(() -> pay(all.get(7))));
                    } catch (ArithmeticException | InterruptedException expected) {
                        totals[7]++; // The rollback of the reader must not undo the other thread's call.
                    }
                    for (int step = 0; step < 12; step++) {
                        int from = step == 0 ? 0 : random.nextInt(1000), to = step == 0 && id > 2 ? 1000 : from + 1;
                        boolean fails = step > 0 && random.nextInt(3) == 0;
                        try {
                            switch (id) {
                                case 0 -> Clerk.pay(all.get(from), fails);
                                case 1 -> Clerk.note(this, all.get(from), fails);
                                case 2 -> till.note(all.get(from), fails);
                                case 3 -> Clerk.note(all.subList(from, to), fails);
                                default -> till.pay(all.subList(from, to), fails);
                            }
                            for (int i = from; i < to; i++) totals[i]++;
                        } catch (ArithmeticException expected) {
                        }
                    }
                    int[] live = all.stream().mapToInt(Order::total).toArray();
                    if (!Arrays.equals(live, totals)) throw new AssertionError("wrong rollback in shop " + id);
                    System.out.println(Arrays.hashCode(totals));
                }
            }
            class Clerk {
                @Atomic static void pay(Order order, boolean fails) { order.pay(); end(fails); }
                @Atomic static void note(Shop shop, Order order, boolean fails) { order.note(); end(fails); }
                @Atomic static void note(List<Order> all, boolean fails) { all.forEach(Order::note); end(fails); }
                static void end(boolean fails) { if (fails) throw new ArithmeticException(); }
            }
            @Checkpointed
            class Till {
                private int calls;
                @Journaled void read(Order order, Thread other) throws InterruptedException {
                    order.total();
                    other.start();
                    other.join();
                    Clerk.end(true);
                }
                @Journaled void note(Order order, boolean fails) { order.note(); Clerk.end(fails); }
                @Journaled void pay(List<Order> all, boolean fails) {
                    for (Order each : all) each.pay();
                    calls++;
                    Clerk.end(fails);
                }
            }
            """;

    enum Packaging {
        ONE_MODULE,
        TWO_MODULES,
        ONE_JAR,
        TWO_JARS,
        BOOT_JAR
    }

    /** How the domain classes are selected: by {@code state}, by default, or by {@code state=none}. */
    enum Setting {
        STATE,
        DEFAULT,
        NONE
    }

    record Variant(Packaging packaging, Setting setting) {
        Way way() {
            return packaging.name().contains("JAR") ? Way.AGENT : Way.BUILD;
        }
    }

    @TempDir
    Path folder;

    static Stream<Variant> variants() {
        return Boolean.getBoolean("reknit.slow")
                ? Stream.of(Packaging.values())
                        .flatMap(each -> Stream.of(Setting.values()).map(setting -> new Variant(each, setting)))
                        .filter(each -> each.setting != Setting.NONE || each.packaging == Packaging.TWO_JARS)
                : Stream.of(
                        new Variant(Packaging.TWO_MODULES, Setting.DEFAULT),
                        new Variant(Packaging.BOOT_JAR, Setting.DEFAULT));
    }

    @ParameterizedTest
    @MethodSource("variants")
    @SlowExcept(1)
    void reportRollbackAndRecovery_agree_andAKillLosesNoAcknowledgedCall(Variant variant) throws Exception {
        String seed = String.valueOf(Long.getLong("reknit.seed", new Random().nextLong()));
        Project project = project(variant);

        if (variant.setting == Setting.DEFAULT
                && Set.of(Packaging.TWO_JARS, Packaging.BOOT_JAR).contains(variant.packaging)) {
            assertThatThrownBy(() -> project.run(MAIN, seed)).hasMessageContaining("state=com.acme.*");
            project.options("-Dreknit.agent.state=com.acme.*");
        }

        List<String> live = project.run(MAIN, seed);
        List<String> recovered = project.run(MAIN);

        assertThat(recovered.subList(1, 6)).as("seed " + seed).isEqualTo(live.subList(1, 6));
        String report = variant.way() == Way.BUILD ? project.report() : Files.readString(folder.resolve("report.txt"));
        for (int i = 0; i < PARTS; i++) {
            String field = ".*[ .]value" + i + "\\b.*";
            String role = report.lines()
                    .filter(each -> each.matches("  (tracked|state|not state|rolled back):" + field))
                    .findFirst()
                    .orElseThrow()
                    .split(":", 2)[0]
                    .trim()
                    .replace("tracked", "state");
            assertThat("" + live.get(0).charAt(i) + recovered.get(0).charAt(i))
                    .as("value%d is %s", i, role)
                    .isEqualTo(Map.of("state", "11", "rolled back", "10", "not state", "20")
                            .get(role));
        }
        assertThat(recovered.get(0)).isEqualTo(variant.setting == Setting.NONE ? "110100100" : "100100100");
        if (variant.setting == Setting.STATE) {
            assertThat(live.get(0)).isEqualTo("112112112");
        }
    }

    @Test
    void build_warnsOfMutableClassesOfAModuleWithoutState() throws Exception {
        String money =
                "package com.acme.domain; public class Money { final long cents = 1; final String unit = null; }";
        String shop =
                "package com.acme.app; @Checkpointed class Shop { com.acme.domain.Order order; com.acme.domain.Money sum; }";

        assertThat(new Project(Way.BUILD, folder)
                        .module(ORDER, money)
                        .module(shop)
                        .report())
                .contains("not woven (com.acme.domain.Order)", "set state = true", "Warnings: 1");
        assertThat(new Project(Way.BUILD, folder)
                        .module(true, ORDER, money)
                        .module(shop)
                        .report())
                .doesNotContain("set state");
    }

    private Project project(Variant variant) throws Exception {
        List<String> domain = new ArrayList<>(List.of(ORDER));
        for (int i = 0; i < PARTS; i++) {
            // A build rejects the one transient field that would be stored.
            boolean isRejected = i == 1 && variant.equals(new Variant(Packaging.TWO_MODULES, Setting.DEFAULT));
            domain.add(("package com.acme.domain; public class Part# " + HEADS.get(i / MODIFIERS.size())
                            + (isRejected ? "@Ephemeral " : "") + MODIFIERS.get(i % MODIFIERS.size())
                            + " private int value#; public void bump() { value#++; } public int get() { return value#; } }")
                    .replace("#", "" + i));
        }
        String shop = SHOP.replace("FIELDS", forEachPart("private Part# part# = new Part#();"))
                .replace("BUMPS", forEachPart("part#.bump();"))
                .replace("VALUES", forEachPart("+ part#.get()"));
        Project project = new Project(variant.way(), folder).unverified().options("-Dreknit.agent.report=report.txt");
        if (variant.setting != Setting.NONE) {
            project.undeclared();
        }
        if (variant.packaging == Packaging.BOOT_JAR) {
            project.asBootJar();
        }
        boolean isOne = variant.packaging.name().startsWith("ONE");
        if (isOne) {
            domain.add(shop);
        }
        project.module(variant.setting == Setting.STATE, domain.toArray(String[]::new));
        return isOne ? project : project.module(shop);
    }

    private static String forEachPart(String code) {
        return IntStream.range(0, PARTS)
                .mapToObj(each -> code.replace("#", "" + each))
                .collect(Collectors.joining(" "));
    }
}
