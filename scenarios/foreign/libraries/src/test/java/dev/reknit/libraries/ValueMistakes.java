package dev.reknit.libraries;

import static dev.reknit.libraries.Edits.accepted;
import static dev.reknit.libraries.Edits.library;
import static dev.reknit.libraries.Edits.mistake;
import static dev.reknit.libraries.Edits.option;
import static dev.reknit.libraries.Edits.replace;
import static dev.reknit.libraries.Mistake.COUNT;
import static dev.reknit.libraries.Mistake.caller;
import static dev.reknit.libraries.Mistake.durable;
import static dev.reknit.libraries.Mistake.plain;

import dev.reknit.libraries.Edits.Edit;
import java.util.List;
import java.util.stream.Stream;

/** The values that a call cannot save, or saves at a risk or a cost, with their remedies. */
final class ValueMistakes {
    private static final Edit EPHEMERAL = replace("Object held;", "@Ephemeral Object held;");

    private static final String CODEC = """
            public static class Codec implements dev.reknit.runtime.encoding.StateCodec<%1$s> {
                public Class<%1$s> type() { return %1$s.class; }
                public String name() { return "Self"; }
                public int version() { return 1; }
                public List<Object> parts(%1$s value) { return List.of(%2$s); }
                public %1$s value(List<Object> parts, int version) { return %3$s; }
            }""";

    private static final String TRACKED =
            "class SelfPart extends SelfBase { int size; @Checkpointed void grow() { size++; } }";

    private static final String SPY = """
            static <T> T spy(T original) {
                T copy = (T) new org.springframework.objenesis.SpringObjenesis().newInstance(original.getClass());
                org.springframework.util.ReflectionUtils.shallowCopyFieldState(original, copy);
                return copy;
            }""";

    private static final String PROXY = """
            static <T> T proxy(T target) {
                var factory = new org.springframework.aop.framework.ProxyFactory(target);
                factory.setProxyTargetClass(true);
                return (T) factory.getProxy();
            }""";

    /** Whenever the value in the map is encoded, another thread changes the map, or waits for the lock to do so. */
    private static final String RACE = library("""
            static final Map<Object, Object> MAP = new HashMap<>();
            public static Map<Object, Object> map() { return MAP; }
            public static void change() { MAP.put("other", 0); MAP.remove("other"); }""") + plain("""
            static final List<Thread> others = new CopyOnWriteArrayList<>();
            static volatile Data racing;
            record Probe(int n) { public int n() { race(); return n; } }
            static void race() {
                Data data = racing;
                if (data != null && !others.contains(Thread.currentThread()) && others.size() < 50) {
                    Thread other = new Thread(() -> org.parts.Self.change());
                    others.add(other);
                    other.start();
                    while (EnumSet.of(Thread.State.RUNNABLE, Thread.State.BLOCKED).contains(other.getState())) { Thread.yield(); }
                }
            }
            @Checkpointed static class Data {
                final Map<Object, Object> map = org.parts.Self.map();
                void change() { map.put("other", 0); map.remove("other"); }
                %s void add() { map.put(map.size(), new Probe(0)); }
                @Checkpointed(readOnly = true) int size() { return map.size(); }
            }
            final Data data = new Data();
            Object show() { return data.size(); }
            void step() throws Exception {
                racing = data;
                try { data.add(); %s } finally { racing = null; }
                for (Thread each : others) { each.join(); }
            }""");

    private static final Edit[] SYNCHRONIZED = {
        replace("org.parts.Self.change()", "data.change()", "void change() { map", "@Checkpointed void change() { map"),
        replace("org.parts.Self.change()", "data.change()", "void change() { map", "@Journaled void change() { map"),
        replace("new HashMap<>()", "new ConcurrentHashMap<>()")
    };

    private static final String SHARING = plain("""
            static class Item { String id = "a"; int n; Item(String id) { } void count() { n++; } }
            @Checkpointed static class Stock {
                Item item;
                @Journaled Item item() { if (item == null) { item = new Item("a"); } return item; }
                @Journaled void count(String id) { item.count(); }
            }
            @Checkpointed static class Cart { Object picked; @Journaled void pick(Item item) { picked = item; } }
            final Stock stock = new Stock();
            final Cart cart = new Cart();
            %s void buy(Stock from, Cart to) { from.count("a"); }
            void step() { cart.pick(stock.item()); buy(stock, cart); Checkpoints.checkpoint(cart); }
            Object show() { return stock.item.n + " " + (cart.picked == stock.item || "a".equals(cart.picked)); }""");

    private static final String PRICED = plain("""
            static class Price { private int cents; private List<String> tags = List.of("a"); Price(int all) { cents = all; } }
            @Checkpointed static class Offer { @Key final int id; Price price; Offer(int id) { this.id = id; } }
            final Offer one = new Offer(1), other = new Offer(2);
            @Atomic void raise(Offer a, Offer b) { a.price = b.price = new Price(a.price == null ? 1 : a.price.cents + 1); }
            void step() { raise(one, other); }
            Object show() { return one.price.cents + " " + other.price.cents; }""");

    private static final Edit BY_KEY = replace("picked = item;", "picked = item.id;");
    private static final Edit DURABLE_ITEM = replace(
            "static class Item { String id = \"a\"; int n; Item(String id) { } void count",
            "@Checkpointed static class Item { @Key final String id; int n; Item(String id) { this.id = id; } @Journaled void count",
            "@Journaled void count(String id)",
            "@Atomic void count(String id)");

    private static final String LARGE_ARGUMENT = option("-Dreknit.store.Self.segmentBytes=65536")
            + accepted("STORE_SETTINGS_UNUSED") + "@Checkpointed(store = \"Self\"%s) "
            + plain(
                    COUNT
                            + "@Journaled%s void add(byte[] data) { n += data.length; } void step() { add(new byte[80_000]); }");
    private static final Edit LARGER_SEGMENTS = replace("=65536", "=1048576");

    private static final String REFLECTION = """
            public static void set(Object holder, int to) throws Exception {
                java.lang.reflect.Field field = holder.getClass().getDeclaredFields()[0];
                field.setAccessible(true);
                field.set(holder, to);
            }""";

    private static final String CELLS = caller("""
            data.fill();
            Checkpoints.checkpoint(data);
            // This waits for the verification of the first checkpoint, which would otherwise find the write.
            Checkpoints.checkpoint(data);
            var cell = data.cells.get(0);
            for (int i = 0; i < 2; i++) { %s Checkpoints.checkpoint(data); }""", """
            static class Cell { private int n; void set(int to) { n = to; } }
            final List<Cell> cells = new ArrayList<>();
            int visits;
            Object show() { return cells.get(0).n; }
            @Journaled void fill() { while (cells.size() < %d) { cells.add(new Cell()); } }
            @Journaled void visit(Cell cell) throws Exception { visits++; %s }""");

    static final List<Mistake> OF_VALUES = Stream.of(
                    mistake(
                            "Component",
                            holding(
                                    "new Mailer(\"a\")",
                                    "@org.springframework.stereotype.Component static class Mailer { String host; Mailer(String to) { host = to; } }"),
                            "Self.held|a Spring component|mark the field that refers to it @Ephemeral",
                            "2",
                            EPHEMERAL),
                    mistake(
                            "Generated",
                            holding("proxy(new Part())", "static class Part { int size; }" + PROXY),
                            "Self.held|a container generated|refer to an object of that class, or mark the field @Ephemeral",
                            "2",
                            replace("proxy(new Part())", "new Part()"),
                            EPHEMERAL),
                    mistake(
                            "Spied",
                            caller(
                                    "data.keep(Data.spy(new Data.Other()));",
                                    COUNT + SPY + "@Checkpointed static class Other { int size; } Object held;"
                                            + " @Journaled void keep(Other other) { held = other; n++; }"),
                            "Data.held|without a constructor|refer to the object itself, or mark the field @Ephemeral",
                            "2",
                            replace("Data.spy(new Data.Other())", "Checkpoints.singleton(Data.Other.class)"),
                            EPHEMERAL),
                    mistake(
                            "Spy",
                            caller("Data.spy(data).step();", COUNT + SPY + "@Journaled void step() { n++; }"),
                            "CHECKPOINT_IMPOSSIBLE|use the object itself, or construct another",
                            "2",
                            replace("Data.spy(data)", "data"),
                            replace(
                                    "final Data data", "Data data",
                                    "Data.spy(data)", "Checkpoints.release(data); data = new Data(); data")),
                    mistake(
                            "Reading",
                            holding("new java.io.StringReader(\"a\")", ""),
                            "Self.held refers to a java.io.StringReader|mark the field @Ephemeral, and make a new one after recovery",
                            "2",
                            replace(
                                    "Object held;",
                                    "@Ephemeral Object held; @AfterRecovery private void open() { held = new java.io.StringReader(\"a\"); }",
                                    "n++;",
                                    "n += n == 0 || held != null ? 1 : 0;")),
                    mistake(
                            "Nested",
                            caller(
                                    "data.open(); data.step();",
                                    COUNT
                                            + "static class Part { final List<Object> held = new ArrayList<>(); } final Map<String, Part> parts = new HashMap<>();"
                                            + " @Journaled void open() { parts.put(\"a\", new Part()); }"
                                            + " @Journaled void step() { n++; List<Object> all = parts.get(\"a\").held; all.add(new java.io.StringReader(\"a\")); }"),
                            "Data.parts[a].held[0] refers to a java.io.StringReader|mark the field @Ephemeral",
                            "2",
                            replace("final List<Object> held", "@Ephemeral final List<Object> held")),
                    mistake(
                            "Job",
                            holding("new Work(1, new Thread())", "record Work(int id, Thread worker) { }")
                                    .replace("Thread worker", "Object worker"),
                            "Self.held.worker refers to|remove worker from the record Work",
                            "2",
                            replace(", Object worker", "", ", new Thread()", "")),
                    mistake(
                            "Connected",
                            holding("new java.net.Socket()", ""),
                            "Self.held|external resource: mark the field @Ephemeral",
                            "2",
                            EPHEMERAL),
                    mistake(
                            "Task",
                            holding(
                                    "(Runnable) () -> { }",
                                    "static class Idle implements Runnable { public void run() { } }"),
                            "Self.held|or an object of a woven class",
                            "2",
                            replace("(Runnable) () -> { }", "new Idle()")),
                    mistake(
                            "Thrown",
                            holding("new IllegalStateException()", ""),
                            "Self.held|StateCodec for it; if it holds no data, mark the field @Ephemeral",
                            "2",
                            EPHEMERAL),
                    mistake(
                            "Qualified",
                            holding("new javax.xml.namespace.QName(\"a\")", ""),
                            "Self.held|keep its data in supported types; if it holds no data",
                            "2",
                            replace("QName(\"a\")", "QName(\"a\").toString()"),
                            EPHEMERAL),
                    mistake(
                            "Extending",
                            holding("new Tags()", "static class Tags extends Vector<String> { }"),
                            "Self.held|keep the data in fields of a class that does not extend it",
                            "2",
                            replace("extends Vector<String> { }", "{ final List<String> all = new ArrayList<>(); }")),
                    mistake(
                            "Cached",
                            holding("com.google.common.cache.CacheBuilder.newBuilder().build()", ""),
                            "Self.held|a cache|keep its data in supported types|if it holds no data, mark the field @Ephemeral",
                            "2",
                            replace("com.google.common.cache.CacheBuilder.newBuilder().build()", "new HashMap<>()"),
                            EPHEMERAL),
                    mistake(
                            "View",
                            library(
                                            "public static class Shelf { public int size; public class View implements Iterable<Integer> { public int size() { return size; } public Iterator<Integer> iterator() { return null; } } }")
                                    + holding("new org.parts.Self.Shelf().new View()", ""),
                            "Self.held|is a view|provide a StateCodec for it",
                            "2",
                            replace(
                                    "null; } } }",
                                    "null; } } }"
                                            + CODEC.formatted("Shelf.View", "value.size()", "new Shelf().new View()"))),
                    mistake(
                            "Undeclared",
                            library(
                                            "public static class Shape { } public static class Square extends Shape { public int side; }")
                                    + holding("new org.parts.Self.Square()", ""),
                            "Self.held|one of its supertypes outside the JDK, or provide a StateCodec for it",
                            "2",
                            replace("Object held", "org.parts.Self.Shape held"),
                            replace(
                                    "public int side; }",
                                    "public int side; }" + CODEC.formatted("Square", "value.side", "new Square()"))),
                    mistake(
                            "Unreached",
                            holding("SelfFactory.create()", "")
                                    + "class SelfFactory { static <T> T create() { return (T) new SelfPart(); } }"
                                    + " class SelfBase { } " + TRACKED,
                            "Self.held|nest it in a state class, or declare a field of its type or a supertype",
                            "2",
                            replace(
                                    TRACKED,
                                    "",
                                    "new SelfPart",
                                    "new Self.Part",
                                    "Object held;",
                                    "Object held; static class Part { int size; }"),
                            replace("Object held", "SelfPart held"),
                            replace("Object held", "SelfBase held")),
                    mistake(
                            "Uncoded",
                            library(
                                            "public static class Part { public int size; @Checkpointed public void grow() { size++; } }")
                                    + holding("new org.parts.Self.Part()", ""),
                            "Self.held|make its class reachable for the weaver|or provide a StateCodec for it",
                            "2",
                            replace(
                                    "size++; } }",
                                    "size++; } }" + CODEC.formatted("Part", "value.size", "new Part()"))),
                    mistake(
                            "RacingCall",
                            RACE.formatted("@Journaled", ""),
                            "Cannot save|Change it in a @Checkpointed or @Journaled method, or use one of java.util.concurrent",
                            "2",
                            SYNCHRONIZED),
                    mistake(
                            "RacingCheckpoint",
                            // The second checkpoint saves the change, which would otherwise depend on a background one.
                            RACE.formatted(
                                    "@Checkpointed",
                                    "try { Checkpoints.checkpoint(data); } finally { racing = null; Checkpoints.checkpoint(data); }"),
                            "No checkpoint|Change it in a @Checkpointed or @Journaled method|java.util.concurrent",
                            "3",
                            SYNCHRONIZED),
                    mistake("Shared", SHARING.formatted(""), "belongs to both|its key in the other", "2 true", BY_KEY),
                    mistake(
                            "SharedItem",
                            SHARING.formatted(""),
                            "belongs to both|or make it durable itself",
                            "2 true",
                            DURABLE_ITEM),
                    mistake(
                            "SharedAtomically",
                            SHARING.formatted("@Atomic"),
                            "belongs to both|its key in the other; or make it durable itself",
                            "2 true",
                            BY_KEY,
                            DURABLE_ITEM),
                    mistake(
                            "SharedValue",
                            PRICED,
                            "belongs to both|or make it immutable, with final fields",
                            "2 2",
                            replace("int cents;", "final int cents;", "List<String> tags", "final List<String> tags")),
                    mistake(
                            "SharedArray",
                            PRICED.replace("int cents;", "final int cents;")
                                    .replace("List<String> tags = List.of(\"a\")", "final String[] tags = {\"a\"}"),
                            "belongs to both|or make it immutable",
                            "2 2",
                            replace("String[] tags = {\"a\"}", "List<String> tags = List.of(\"a\")")),
                    mistake(
                            "Unlocked",
                            plain("""
                                    @Checkpointed static class Stock {
                                        final List<int[]> items = new ArrayList<>(List.of(new int[1]));
                                        @Journaled void count() { items.get(0)[0]++; }
                                        @Journaled void open() { isOpen = true; }
                                        boolean isOpen;
                                    }
                                    static final Stock STOCK = new Stock();
                                    @Atomic void count(int[] item) { item[0]++; }
                                    void step() { STOCK.open(); count(STOCK.items.get(0)); }
                                    Object show() { return STOCK.items.get(0)[0]; }"""),
                            "Change it in a method of that object, or pass that object to the atomic method",
                            "2",
                            replace("(int[] item) { item[0]++; }", "(int[] item) { STOCK.count(); }"),
                            replace("(int[] item)", "(Stock stock, int[] item)", "count(STOCK", "count(STOCK, STOCK")),
                    mistake(
                            "Audited",
                            LARGE_ARGUMENT.formatted("", "(arguments = true)"),
                            "Remove arguments = true from @Journaled, or raise reknit.store.<name>.segmentBytes",
                            "160000",
                            replace("(arguments = true)", ""),
                            LARGER_SEGMENTS),
                    mistake(
                            "Bulky",
                            LARGE_ARGUMENT.formatted(", journal = JournalMode.CALLS", ""),
                            "Enlarge the segments|or pass them in several calls",
                            "160000",
                            LARGER_SEGMENTS,
                            replace("add(new byte[80_000]);", "add(new byte[40_000]); add(new byte[40_000]);")),
                    mistake(
                            "Untracked",
                            caller(
                                    "data.step(); java.nio.ByteBuffer.wrap(data.pixels()).put(data.n, (byte) 1); data.step();",
                                    "final byte[] pixels = new byte[70_000]; int n; byte[] pixels() { return pixels; } @Journaled void step() { n++; }"
                                            + " Object show() { return pixels[n - 3] + \" \" + pixels[n - 1]; }"),
                            "LARGE_OBJECT_UNTRACKED|change it in a @Journaled method, or call Checkpoints.checkpoint",
                            "1 1",
                            replace(
                                    "java.nio.ByteBuffer.wrap(data.pixels()).put(data.n, (byte) 1);", "data.draw();",
                                    "int n;", "int n; @Journaled void draw() { pixels[n] = 1; }"),
                            replace(
                                    "(byte) 1);",
                                    "(byte) 1); Checkpoints.checkpoint(data);",
                                    "int n;",
                                    "int n;" + accepted("LARGE_OBJECT_UNTRACKED"))),
                    mistake(
                            "Late",
                            caller(
                                    """
                                    for (int i = 0; i < 100; i++) { data.keep(new String[] {"b"}); }
                                    String[] row = {"a"};
                                    data.keep(row);
                                    for (int i = 0; i < 100; i++) { data.keep(new String[] {"b"}); }
                                    for (String now : List.of("x", "y", "z")) {
                                        Checkpoints.checkpoint(data);
                                        Checkpoints.checkpoint(data);
                                        row[0] = now;
                                    }""",
                                    "final List<String[]> rows = new ArrayList<>(); @Journaled(durability = Durability.ASYNC) void keep(String[] row) { rows.add(row); }"
                                            + " Object show() { return rows.get(rows.size() - 101)[0] + rows.get(Math.max(0, rows.size() - 302))[0]; }"),
                            "CHANGE_DETECTED_LATE|make the change in a @Journaled method",
                            "zz",
                            replace(
                                    "row[0] = now;",
                                    "data.set(row, now);",
                                    "@Journaled(durability",
                                    "@Journaled void set(String[] row, String to) { row[0] = to; } @Journaled(durability")),
                    mistake(
                            "Copied",
                            library("public static void visit(Object any) { }")
                                    + caller(
                                            "data.fill(); data.step();",
                                            COUNT + "final List<int[]> rows = new ArrayList<>();"
                                                    + " @Journaled void fill() { while (rows.size() < 12_000) { rows.add(new int[1]); } }"
                                                    + " @Journaled void step() { org.parts.Self.visit(rows); n = ++rows.get(0)[0]; }"),
                            "LARGE_PART_COPIED|pass only the objects or values that the code needs",
                            "3",
                            replace("visit(rows)", "visit(rows.get(0))")),
                    mistake(
                            "Reflected",
                            "class SelfFields { " + REFLECTION + " }"
                                    + CELLS.formatted("data.visit(cell);", 25_000, "SelfFields.set(cell, cell.n + 1);"),
                            "REFLECTIVE_WRITE_POSSIBLE|call setters instead",
                            "6",
                            replace("SelfFields.set(cell, ", "cell.set(")))
            .flatMap(List::stream)
            .toList();

    private ValueMistakes() {}

    /** Returns a durable class whose step assigns a value to the field {@code held}. */
    private static String holding(String value, String members) {
        return durable(COUNT + members + " Object held; @Journaled void step() throws Exception { n++; held = " + value
                + "; }");
    }
}
