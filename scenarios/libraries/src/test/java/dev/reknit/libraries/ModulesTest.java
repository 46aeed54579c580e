package dev.reknit.libraries;

import static dev.reknit.libraries.Program.Way.AGENT;
import static dev.reknit.libraries.Program.Way.BUILD;
import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.libraries.Program.Way;
import dev.reknit.runtime.journal.records.JournalRecord;
import dev.reknit.runtime.store.DiskFolder;
import dev.reknit.runtime.store.Log;
import dev.reknit.runtime.store.LogSettings;
import dev.reknit.runtime.store.RecordReader;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Projects whose domain classes are in a module of their own. Each run ends with a halt. */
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

    @ParameterizedTest
    @EnumSource
    void unwovenClass_keepsItsTransientDataAndHonoursAnnotations(Way way) throws Exception {
        String order = ORDER.replace("private boolean paid;", "private transient boolean paid;")
                .replace("class Entity { int id; }", """
                        class Entity {
                            int id;
                            @Ephemeral Thread worker = Thread.currentThread();
                            @AfterRecovery private void resume() { System.out.println("resumed " + worker); }
                        }""");
        Project project = new Project(way, folder).module(order).module(SHOP);

        assertThat(project.problems()).isEmpty();
        assertThat(project.run(MAIN)).containsExactly(FIRST);
        assertThat(project.run(MAIN))
                .containsExactly("resumed null", "{0=true [3 of 0, 1 of 0, 1 of 0], 1=false [1 of 1]}");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "private final Object lock = new Object();",
                "private final transient java.util.concurrent.locks.Lock lock = new java.util.concurrent.locks.ReentrantLock();",
                "private final Set<String> tags = new TreeSet<>(Comparator.comparingInt(String::length));",
                "@Checkpointed public void touch() { id++; }"
            })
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
