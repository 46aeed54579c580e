package dev.reknit.libraries;

import static dev.reknit.libraries.Program.Way.AGENT;
import static dev.reknit.libraries.Program.Way.BUILD;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.reknit.launcher.SlowExcept;
import dev.reknit.libraries.Program.Way;
import dev.reknit.runtime.journal.records.JournalRecord;
import dev.reknit.runtime.store.DiskFolder;
import dev.reknit.runtime.store.Log;
import dev.reknit.runtime.store.LogSettings;
import dev.reknit.runtime.store.RecordReader;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * The objects of a domain module are saved and rolled back whether or not that module is woven. Where a class must be
 * woven, the build or the run says so.
 *
 * <p>{@code module(true, …)} weaves a module as state. Projects in one folder share a store, so each run continues the
 * previous one. Runs end with a halt, which is like a crash.
 */
@Tag("integration")
class ModulesTest {
    private static final String MAIN = "com.acme.app.Shop";

    private static final String ORDER = """
            package com.acme.domain;
            public class Order extends Entity {
                private final List<Line> lines = new ArrayList<>();
                private boolean paid;
                public class Line {
                    private int count = 1;
                    public String toString() { return count + " of " + id; }
                }
                public Order(int id) { this.id = id; lines.add(new Line()); }
                public void pay() { paid = true; lines.get(0).count++; lines.add(new Line()); }
                public String toString() { return paid + " " + lines; }
            }
            class Entity { int id; }
            """;

    private static final String SHOP = """
            package com.acme.app;
            import com.acme.domain.Order;
            @Checkpointed
            public class Shop {
                private final Map<Integer, Order> orders = new TreeMap<>();
                @Journaled void add(int id) { orders.put(id, new Order(id)); }
                @Journaled void pay(int id, boolean fails) {
                    orders.get(id).pay();
                    if (fails) { throw new ArithmeticException(); }
                }
                public static void main(String[] arguments) {
                    Shop shop = new Shop();
                    int id = shop.orders.size();
                    shop.add(id);
                    try { shop.pay(0, true); } catch (ArithmeticException expected) { }
                    shop.pay(Math.max(0, id - 1), false);
                    System.out.println(shop.orders);
                    Runtime.getRuntime().halt(0);
                }
            }
            """;

    /** The output of the first run of {@code SHOP} on a store; {@code SECOND} is that of the next run. */
    private static final String FIRST = "{0=true [2 of 0, 1 of 0]}";

    private static final String SECOND = "{0=true [3 of 0, 1 of 0, 1 of 0], 1=false [1 of 1]}";

    @TempDir
    Path folder;

    @Test
    void everyWayOfWeaving_storesTheSameBytes() throws Exception {
        List<List<String>> stored = new ArrayList<>();
        String shop = SHOP.replace("System.out.println(shop.orders);", """
                System.out.println(shop.orders);
                System.out.println(shop.orders.get(0) instanceof dev.reknit.runtime.state.Marked);

                """);
        for (Way way : Way.values()) {
            for (boolean isState : List.of(false, true)) {
                Path own = folder.resolve(way + "-" + isState);
                Project project = new Project(way, own).module(isState, ORDER).module(shop);

                assertThat(project.problems()).isEmpty();
                assertThat(project.run(MAIN)).containsExactly(FIRST, String.valueOf(isState));
                assertThat(project.log()).doesNotContain("WARN");
                stored.add(committed(own));
            }
        }
        assertThat(stored.subList(2, 4)).isEqualTo(stored.subList(0, 2));
        // Tracking finds the changed objects of a later commit in another order.
        assertThat(stored.get(1).subList(0, 2)).isEqualTo(stored.get(0).subList(0, 2));
    }

    /** Returns the classes and objects that the commits of a store have written, in hexadecimal. */
    private static List<String> committed(Path project) throws IOException {
        List<String> records = new ArrayList<>();
        RecordReader reader = JournalRecord.reader(record -> {
            if (record instanceof JournalRecord.Commit commit) {
                commit.commit()
                        .sections()
                        .forEach(section -> section.forEach((type, bytes, length) ->
                                records.add(HexFormat.of().formatHex(bytes, 0, length))));
            }
        });
        try (DiskFolder store = DiskFolder.open(project.resolve("reknit-store"))) {
            Log.open(store, LogSettings.DEFAULTS, 0, reader).close();
        }
        return records;
    }

    @Test
    void oneStore_isContinuedByEveryWayOfWeaving() throws Exception {
        assertThat(new Project(BUILD, folder).module(ORDER).module(SHOP).run(MAIN))
                .containsExactly(FIRST);
        assertThat(new Project(AGENT, folder).module(ORDER).module(SHOP).run(MAIN))
                .containsExactly(SECOND);
        assertThat(new Project(BUILD, folder).module(true, ORDER).module(SHOP).run(MAIN))
                .containsExactly("{0=true [3 of 0, 1 of 0, 1 of 0], 1=true [2 of 1, 1 of 1], 2=false [1 of 2]}");
        assertThat(new Project(BUILD, folder)
                        .module(ORDER)
                        .module(SHOP)
                        .run(MAIN)
                        .get(0))
                .endsWith("1=true [2 of 1, 1 of 1], 2=true [2 of 2, 1 of 2], 3=false [1 of 3]}");
    }

    /** The agent cannot tell the jar of a module from that of a library, which may keep its data in transient fields. */
    @Test
    void unwovenClassOfAJar_keepsItsTransientDataAndHonoursAnnotations() throws Exception {
        String order = ORDER.replace("private boolean paid;", "private transient boolean paid;")
                .replace("class Entity { int id; }", """
                        class Entity {
                            int id;
                            @Ephemeral Thread worker = Thread.currentThread();
                            @AfterRecovery private void resume() { System.out.println("resumed " + worker); }
                        }""");
        // The agent logs in the background, so only a clean exit is certain to show its warnings.
        Project project =
                new Project(AGENT, folder).module(order).module(SHOP.replace("Runtime.getRuntime().halt(0);", ""));

        assertThat(project.run(MAIN)).containsExactly(FIRST);
        assertThat(project.log()).contains("transient fields are state (paid)", "state=com.acme.domain.Order");
        assertThat(project.run(MAIN))
                .containsExactly("resumed null", "{0=true [3 of 0, 1 of 0, 1 of 0], 1=false [1 of 1]}");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "private final Object lock = new Object();",
                "private final transient java.util.concurrent.locks.Lock lock = new java.util.concurrent.locks.ReentrantLock();",
                "private final Set<String> tags = new TreeSet<>(Comparator.comparingInt(String::length));",
                "@Checkpointed public void touch() { id++; }",
                "@Ephemeral private final transient Map<String, String> cache = new HashMap<>();",
                "private final java.time.Clock clock = java.time.Clock.tickSeconds(java.time.ZoneOffset.UTC);"
            })
    @SlowExcept(1)
    void classThatNeedsWeaving_failsTheBuildUntilItsModuleIsState(String member) throws Exception {
        String order = ORDER.replace("private boolean paid;", "private boolean paid; " + member);

        assertThat(new Project(BUILD, folder).module(order).module(SHOP).problems())
                .isNotEmpty()
                .allSatisfy(each -> assertThat(each).contains("ERROR", "com.acme.domain.", "state = true"));

        Project advised = new Project(BUILD, folder).module(true, order).module(SHOP);
        assertThat(advised.problems()).isEmpty();
        assertThat(advised.run(MAIN)).containsExactly(FIRST);
        assertThat(new Project(AGENT, folder).module(order).module(SHOP).run(MAIN))
                .containsExactly(SECOND);
    }

    @ParameterizedTest
    @EnumSource
    @SlowExcept(2)
    void everyWayOfChangingAnUnwovenObject_isSavedAndRolledBack(Way way) throws Exception {
        String cart = """
                package com.acme.domain;
                public class Cart {
                    public interface Price { int cents(); }
                    public record Note(List<String> lines) { }
                    public int open;
                    public final int[] slots = new int[1];
                    public final Note note = new Note(new ArrayList<>());
                    public final Set<Cart> linked = new HashSet<>();
                    public Price price;
                    private final List<Integer> items = new ArrayList<>();
                    private int hidden;
                    public List<Integer> items() { return items; }
                    public void bump() { hidden++; }
                    public static void bump(Cart cart) { cart.hidden += 10; }
                    public Runnable later() { return () -> hidden += 100; }
                    public String toString() {
                        return open + " " + slots[0] + " " + note + " " + items + " " + hidden + " "
                                + (price == null ? 0 : price.cents()) + " " + linked.contains(this);
                    }
                }
                """;
        String fixed =
                "package org.prices; public class Fixed implements com.acme.domain.Cart.Price { int cents = 7; public int cents() { return cents; } }";
        String shop = """
                package com.acme.app;
                import com.acme.domain.Cart;
                @Checkpointed
                public class Shop {
                    private final Map<Integer, Cart> carts = new HashMap<>();
                    @Journaled void fill() { for (int i = 0; i < 3; i++) { carts.putIfAbsent(i, new Cart()); } }
                    @Journaled void change(int how, Cart given, boolean fails) {
                        switch (how) {
                            case 0 -> carts.get(0).open++;
                            case 1 -> carts.get(0).slots[0]++;
                            case 2 -> carts.get(0).note.lines().add("a");
                            case 3 -> carts.get(0).items().add(1);
                            case 4 -> carts.values().forEach(each -> each.bump());
                            case 5 -> carts.values().stream().limit(1).forEach(each -> Cart.bump(each));
                            case 6 -> carts.get(0).later().run();
                            case 7 -> carts.get(0).price = new org.prices.Fixed();
                            case 8 -> given.linked.add(given);
                            default -> given.open += 10;
                        }
                        if (fails) { throw new ArithmeticException(); }
                    }
                    public static void main(String[] arguments) {
                        Shop shop = new Shop();
                        shop.fill();
                        System.out.println(shop.carts.get(0));
                        for (int how = 0; how < 10; how++) {
                            try { shop.change(how, shop.carts.get(0), true); } catch (ArithmeticException expected) { }
                            shop.change(how, shop.carts.get(0), false);
                        }
                        System.out.println(shop.carts.get(0));
                        Runtime.getRuntime().halt(0);
                    }
                }
                """;
        Project project = new Project(way, folder).module(cart, fixed).module(shop);
        String changed = "11 1 Note[lines=[a]] [1] 111 7 true";

        assertThat(project.problems()).isEmpty();
        assertThat(project.run(MAIN)).endsWith(changed);
        assertThat(project.run(MAIN)).startsWith(changed);
        assertThat(project.log()).doesNotContain("WARN");
    }

    @Test
    void renamedFieldOfAnUnwovenClass_isRejectedUntilItHasItsFormerName() throws Exception {
        String renamed = ORDER.replace("paid", "settled");
        new Project(BUILD, folder).module(ORDER).module(SHOP).run(MAIN);

        assertThatThrownBy(() ->
                        new Project(BUILD, folder).module(renamed).module(SHOP).run(MAIN))
                .hasMessageContainingAll("StateRecoveryException", "paid", "@FormerNames");

        String advised = renamed.replace("private boolean", "@FormerNames(\"paid\") private boolean")
                .replace("settled = true;", "");
        assertThat(new Project(BUILD, folder).module(advised).module(SHOP).run(MAIN))
                .containsExactly(SECOND);
    }

    @Test
    void transientFieldsOfAClassThatWasWoven_areReportedUntilItIsWovenAgain() throws Exception {
        String order = ORDER.replace(
                        "private boolean paid;",
                        "private boolean paid; private final transient List<String> log = new ArrayList<>();")
                .replace("return paid + ", "return (log == null) + \" \" + paid + ");
        new Project(AGENT, folder).module(true, order).module(SHOP).run(MAIN);
        String reading = SHOP.replace(
                "int id = shop.orders.size();",
                "int id = 0; System.out.println(shop.orders); Runtime.getRuntime().halt(0);");

        Project unwoven = new Project(AGENT, folder).module(order).module(reading);
        unwoven.run(MAIN);
        assertThat(unwoven.log()).contains("RECOVERY_FIELDS_UNSET", "fields=log", "set state");

        Project advised = new Project(AGENT, folder).module(true, order).module(reading);
        assertThat(advised.run(MAIN)).containsExactly("{0=false true [2 of 0, 1 of 0]}");
        // The unwoven build has saved its changed class at once, including the transient field.
        assertThat(advised.log().lines().filter(each -> each.contains("WARN")))
                .singleElement()
                .asString()
                .contains("RECOVERY_UNKNOWN_FIELDS", "Order.log");
    }

    @Test
    void transientHelperOfAnUnwovenClass_failsTheBuildUntilItIsEphemeral() throws Exception {
        String order = ORDER.replace(
                        "private boolean paid;", "private boolean paid; transient java.text.DecimalFormat format;")
                .replace("paid = true;", "paid = true; format = new java.text.DecimalFormat();");
        assertThat(new Project(BUILD, folder).module(order).module(SHOP).problems())
                .singleElement()
                .asString()
                .contains("ERROR", "mark them @Ephemeral");

        Project advised = new Project(BUILD, folder)
                .module(order.replace("transient", "@Ephemeral transient"))
                .module(SHOP);
        assertThat(advised.problems()).isEmpty();
        assertThat(advised.run(MAIN)).containsExactly(FIRST);
        assertThat(advised.run(MAIN)).containsExactly(SECOND);
    }

    @ParameterizedTest
    @ValueSource(strings = {"EFFECTS", "CALLS"})
    @SlowExcept(1)
    void transientSecretOfAnotherModule_failsTheBuild_andIsNotStoredOnceThatModuleIsState(String mode)
            throws Exception {
        String order = ORDER.replace("private boolean paid;", "private boolean paid; private transient String token;")
                .replace("paid = true;", "paid = true; token = \"open sesame\";");
        String shop = SHOP.replace("@Checkpointed", "@Checkpointed(journal = JournalMode." + mode + ")")
                .replace("Runtime.getRuntime().halt(0);", "");
        assertThat(new Project(BUILD, folder).module(order).module(shop).problems())
                .singleElement()
                .asString()
                .contains("ERROR", "transient fields are state (token)", "state = true");

        Project advised =
                new Project(BUILD, folder).module(true, order).module(shop).unverified();
        assertThat(advised.problems()).isEmpty();
        assertThat(advised.run(MAIN)).containsExactly(FIRST);
        for (Path each : Program.files(folder.resolve("reknit-store"))) {
            assertThat(each).content(StandardCharsets.ISO_8859_1).doesNotContain("sesame");
        }
    }

    @ParameterizedTest
    @EnumSource
    @SlowExcept(1)
    void fieldsOfABaseEntity_areSavedWithItsSubclasses(Way way) throws Exception {
        String entity =
                "package com.acme.domain; public abstract class Entity { protected long id; final Object lock = null; }";
        String order = """
                package com.acme.domain;
                public class Order extends Entity implements java.io.Serializable {
                    public Order(int id) { this.id = id + 7; }
                    public void pay() { id += 100; }
                    private void readObject(java.io.ObjectInputStream in) throws Exception { in.defaultReadObject(); }
                    public String toString() { return "" + id; }
                }
                """;
        Project byForm =
                new Project(way, folder.resolve("form")).module(entity, order).module(SHOP);
        Project inApplication = new Project(way, folder.resolve("application"))
                .module(entity)
                .module(
                        order.replace("domain;", "app;")
                                .replace("Entity implements java.io.Serializable", "com.acme.domain.Entity"),
                        SHOP.replace("import com.acme.domain.Order;", ""));

        for (Project each : List.of(byForm, inApplication)) {
            assertThat(each.problems()).isEmpty();
            assertThat(each.run(MAIN)).containsExactly("{0=107}");
            assertThat(each.run(MAIN)).containsExactly("{0=207, 1=8}");
        }
    }

    @Test
    void transientListeners_areNotSavedUnderTheAgent() throws Exception {
        String order = ORDER.replace(
                        "private boolean paid;",
                        "private boolean paid; private transient List<Runnable> listeners = new ArrayList<>();")
                .replace("paid = true;", "paid = true; listeners.add(() -> { });");
        Project project = new Project(AGENT, folder).module(order).module(SHOP);

        assertThat(project.run(MAIN)).containsExactly(FIRST);
        assertThat(project.run(MAIN)).containsExactly(SECOND);
    }

    @Test
    void fieldsOfASerializedForm_areMovedRenamedOrReported() throws Exception {
        String order = """
                package com.acme.domain;
                public class Order extends Item {
                    int price, qty, fax;
                    public Order(int id) { }
                    public void pay() { price++; qty++; }
                    private void readObject(java.io.ObjectInputStream in) throws Exception { in.defaultReadObject(); }
                    public String toString() { return price + " " + qty; }
                }
                class Item implements java.io.Serializable { }
                """;
        new Project(BUILD, folder).module(order).module(SHOP).run(MAIN);
        String changed = order.replace("int price, qty, fax;", "@FormerNames(\"q\" + \"ty\") int qty;")
                .replace("qty", "stock")
                .replace("Serializable { }", "Serializable { int price; }");
        Project next = new Project(BUILD, folder).module(changed).module(SHOP);

        assertThat(next.run(MAIN)).containsExactly("{0=2 2, 1=0 0}");
        assertThat(next.log().lines().filter(each -> each.contains("WARN")))
                .singleElement()
                .asString()
                .contains("RECOVERY_FORM_FIELD_DROPPED", "field=fax");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"", "private void readObject(ObjectInputStream in) throws Exception { in.defaultReadObject(); }"
            })
    void transientFieldInSerialPersistentFields_isState(String form) throws Exception {
        String order = """
                package com.acme.domain;
                import java.io.*;
                public class Order implements Serializable {
                    private static final ObjectStreamField[] serialPersistentFields = {
                        new ObjectStreamField("payments", int.class)};
                    transient int payments;
                    public Order(int id) { }
                    public void pay() { payments++; }
                    public String toString() { return "" + payments; }
                    %s
                }
                """.formatted(form);
        Project project = new Project(BUILD, folder).module(order).module(SHOP);
        project.run(MAIN);

        assertThat(project.run(MAIN)).containsExactly("{0=2, 1=0}");
    }

    @Test
    void serializedForm_initializesAddedSuperclasses_andValidatesTheWholeObject() throws Exception {
        String order = """
                package com.acme.domain;
                public class Order extends Item {
                    int payments;
                    public Order(int id) { }
                    public void pay() { payments++; }
                    private void readObject(java.io.ObjectInputStream in) throws Exception {
                        in.defaultReadObject();
                        calls += " read";
                        in.registerValidation(() -> calls += " first", 2);
                    }
                    public String toString() { return calls; }
                }
                class Item extends Base {
                    private void readObject(java.io.ObjectInputStream in) throws Exception {
                        in.defaultReadObject();
                        in.registerValidation(() -> calls += " last", 1);
                    }
                }
                class Base implements java.io.Serializable { transient String calls; }
                """;
        String reading = SHOP.replace(
                "int id = shop", "System.out.println(shop.orders); Runtime.getRuntime().halt(0); int id = shop");
        new Project(BUILD, folder).module(order).module(SHOP).unverified().run(MAIN);
        String extended = order.replace("Order extends Item", "Order extends Taxed")
                + "class Taxed extends Item { private void readObjectNoData() { calls = \"added\"; } }";

        assertThat(new Project(BUILD, folder).module(extended).module(reading).run(MAIN))
                .containsExactly("{0=added read first last}");
    }

    @Test
    void finalFieldsOfAnUnwovenClass_areReportedOnlyIfTheyAreUnset() throws Exception {
        String order = ORDER.replace(
                "private boolean paid;", "private boolean paid; private final long drawn = System.nanoTime();");
        String shop = SHOP.replace("@Journaled void add", "final Order first = new Order(9); @Journaled void add");
        new Project(BUILD, folder).module(order).module(shop).run(MAIN);
        Project next = new Project(BUILD, folder)
                .module(order.replace(
                        "private boolean paid;", "private boolean paid; final List<String> tags = new ArrayList<>();"))
                .module(shop.replace("int id = shop", "Runtime.getRuntime().halt(0); int id = shop"));

        next.run(MAIN);

        assertThat(next.log()).contains("RECOVERY_FIELDS_UNSET", "fields=tags").doesNotContain("drawn");
    }

    @Test
    void annotationsOfAClassWithASerializedForm_failTheBuild_andWorkUnderTheAgent() throws Exception {
        String order = ORDER.replace(
                "extends Entity {",
                "extends Entity implements java.io.Serializable { private Object readResolve() { return this; }"
                        + " @AfterRecovery private void resume() { System.out.println(\"resumed\"); }");
        assertThat(new Project(BUILD, folder).module(order).module(SHOP).problems())
                .singleElement()
                .asString()
                .contains("ERROR", "ignores @Ephemeral and @AfterRecovery", "state = true");

        assertThat(new Project(BUILD, folder).module(true, order).module(SHOP).run(MAIN))
                .containsExactly(FIRST);
        assertThat(new Project(AGENT, folder).module(order).module(SHOP).run(MAIN))
                .containsExactly("resumed", SECOND);
    }

    @ParameterizedTest
    @EnumSource
    @SlowExcept(1)
    void transientFields_areRolledBack_whetherOrNotTheModuleIsState(Way way) throws Exception {
        String order = ORDER.replace("private boolean paid;", "private transient boolean paid;");
        String till = """
                package org.tills;
                public class Till {
                    final com.acme.domain.Order order = new com.acme.domain.Order(1);
                    @Checkpointed void pay() { order.pay(); throw new ArithmeticException(); }
                    public static void main(String[] arguments) {
                        Till till = new Till();
                        try { till.pay(); } catch (ArithmeticException expected) { System.out.println(till.order); }
                    }
                }""";

        for (boolean isState : List.of(false, true)) {
            Project project = new Project(way, folder).module(isState, order).module(till);
            assertThat(project.run("org.tills.Till")).containsExactly("false [1 of 1]");
            assertThat(project.problems() + project.log()).doesNotContain("WARN");
        }
    }

    @Test
    void verification_reportsAValueThatASerializedFormOmits_untilItIsWrittenOrMoved() throws Exception {
        String order = """
                package com.acme.domain;
                public class Order implements java.io.Serializable {
                    transient int payments;
                    public Order(int id) { }
                    public void pay() { payments++; }
                    private void writeObject(java.io.ObjectOutputStream out) throws Exception { /* write */ }
                    private void readObject(java.io.ObjectInputStream in) throws Exception { /* read */ }
                    public String toString() { return "" + payments; }
                }
                """;
        Project omitting =
                new Project(BUILD, folder.resolve("omitting")).module(order).module(SHOP);
        Project written = new Project(BUILD, folder.resolve("written"))
                .module(order.replace("/* write */", "out.writeInt(payments);")
                        .replace("/* read */", "payments = in.readInt();"))
                .module(SHOP);
        Project moved = new Project(BUILD, folder.resolve("moved"))
                .module(order)
                .module(SHOP.replace("orders.get(id).pay();", "paid++;")
                        .replace("@Journaled void add", "int paid; @Journaled void add")
                        .replace("println(shop.orders)", "println(shop.paid)"));

        assertThatThrownBy(() -> omitting.run(MAIN))
                .hasMessageContaining("If the serialized form of com.acme.domain.Order omits the value");
        assertThat(written.run(MAIN)).containsExactly("{0=1}");
        assertThat(written.run(MAIN)).containsExactly("{0=2, 1=0}");
        assertThat(moved.run(MAIN)).containsExactly("1");
        assertThat(moved.run(MAIN)).containsExactly("2");
    }

    @ParameterizedTest
    @EnumSource
    @SlowExcept(2)
    void verification_reportsACacheOnlyIfItsModuleIsState(Way way) throws Exception {
        // The agent weaves a class that caches its hash code, even in a library.
        String order = ORDER.replace(
                        "private boolean paid;",
                        "private boolean paid; transient int hash; public int hashCode() { return hash = 1 + id; }")
                .replace("paid = true;", "paid = true; hashCode();");
        Project declared =
                new Project(way, folder.resolve("declared")).module(true, order).module(SHOP);

        assertThat(new Project(way, folder).module(order).module(SHOP).run(MAIN))
                .containsExactly(FIRST);
        assertThatThrownBy(() -> declared.run(MAIN)).hasMessageContaining("hash is transient");
    }

    @ParameterizedTest
    @ValueSource(strings = {"org.chess.cli org.chess.model org.chess.server", "cli chess.model io.server"})
    void classThatLoadsBeforeItsOwner_isWovenWhateverItsPackage(String packages) throws Exception {
        String[] names = packages.split(" ", -1);
        String main = """
                package %1$s;
                public class Main {
                    public static void main(String[] arguments) {
                        System.out.println((Object) new %2$s.Piece() instanceof dev.reknit.runtime.state.Marked);
                        System.out.println(new %3$s.Table().pieces);
                    }
                }""";
        String piece = "package %2$s; public class Piece { int rank; }";
        String table =
                "package %3$s; @Checkpointed public class Table { public List<%2$s.Piece> pieces = new ArrayList<>(); }";
        Project project = new Project(AGENT, folder)
                .module(Stream.of(main, piece, table)
                        .map(each -> each.formatted(names[0], names[1], names[2]))
                        .toArray(String[]::new));

        assertThat(project.run(names[0] + ".Main")).containsExactly("true", "[]");
        assertThat(project.log()).doesNotContain("WARN");
    }

    @Test
    void classWithCallPolicies_isSavedLikeAnyOther() throws Exception {
        Project project = new Project(BUILD, folder)
                .module(ORDER.replace("public void pay", "@Retry public void pay"))
                .module(SHOP);

        assertThat(project.problems()).noneMatch(each -> each.startsWith("ERROR"));
        assertThat(project.run(MAIN)).containsExactly(FIRST);
        assertThat(project.run(MAIN)).containsExactly(SECOND);
    }

    @Test
    void superclassOfADurableClass_needsItsModuleToBeState() throws Exception {
        String base =
                "package com.acme.domain; public class Base { protected final Map<Integer, Order> orders = new TreeMap<>(); }";
        String shop = SHOP.replace("class Shop", "class Shop extends com.acme.domain.Base")
                .replace("private final Map<Integer, Order> orders = new TreeMap<>();", "");

        assertThat(new Project(BUILD, folder).module(ORDER, base).module(shop).problems())
                .anySatisfy(each -> assertThat(each).contains("ERROR", "com.acme.domain.Base", "state = true"));

        Project advised = new Project(BUILD, folder).module(true, ORDER, base).module(shop);
        assertThat(advised.run(MAIN)).containsExactly(FIRST);
        assertThat(advised.run(MAIN)).containsExactly(SECOND);
    }

    @Test
    void serializedForm_isReadAfterItsModuleBecomesState() throws Exception {
        String order = """
                package com.acme.domain;
                public class Order implements java.io.Serializable {
                    private static final long serialVersionUID = 1;
                    private int payments;
                    public Order(int id) { }
                    public void pay() { payments++; }
                    private void readObject(java.io.ObjectInputStream in) throws Exception { in.defaultReadObject(); }
                    public String toString() { return "" + payments; }
                }
                """;
        assertThat(new Project(BUILD, folder).module(order).module(SHOP).run(MAIN))
                .containsExactly("{0=1}");

        Project woven = new Project(BUILD, folder).module(true, order).module(SHOP);
        assertThat(woven.run(MAIN)).containsExactly("{0=2, 1=0}");
        assertThat(woven.run(MAIN)).containsExactly("{0=2, 1=1, 2=0}");
    }

    @ParameterizedTest
    @ValueSource(strings = {"chess.model chess.server", "org.chess.model org.chess.server", "com.one io.two"})
    void transientFieldOfAWovenClass_isReportedWhateverItsPackage(String packages) throws Exception {
        String[] names = packages.split(" ", -1);
        String piece =
                "package %s; public class Piece { final transient String owner; Piece(String by) { owner = by; } }"
                        .formatted(names[0]);
        String table = "package %s; @Checkpointed class Table { final List<%s.Piece> pieces = new ArrayList<>(); }"
                .formatted(names[1], names[0]);

        for (Project each : List.of(
                new Project(BUILD, folder).module(piece, table),
                new Project(BUILD, folder).module(true, piece).module(table))) {
            assertThat(each.problems()).singleElement().asString().contains("WARNING", "Piece", "without owner");
        }
    }

    @ParameterizedTest
    @EnumSource
    @SlowExcept(2)
    void timeThatAnotherModuleReads_isRecordedForReplay(Way way) throws Exception {
        String ids =
                "package org.ids; public class Ids { public static long next() { return System.nanoTime() + new Random().nextLong(); } }";
        String diary = """
                package com.acme.app;
                @Checkpointed(journal = JournalMode.CALLS)
                public class Diary {
                    private long id;
                    @Journaled void draw() { id = org.ids.Ids.next(); }
                    public static void main(String[] arguments) {
                        Diary diary = new Diary();
                        if (diary.id == 0) { diary.draw(); }
                        System.out.println(diary.id);
                        Runtime.getRuntime().halt(0);
                    }
                }
                """;
        if (way == BUILD) {
            assertThat(new Project(way, folder).module(ids).module(diary).problems())
                    .anySatisfy(each -> assertThat(each).contains("Ids.next", "state = true"));
        }
        Project advised = new Project(way, folder).module(true, ids).module(diary);

        assertThat(advised.problems()).isEmpty();
        assertThat(advised.run("com.acme.app.Diary")).isEqualTo(advised.run("com.acme.app.Diary"));
    }
}
