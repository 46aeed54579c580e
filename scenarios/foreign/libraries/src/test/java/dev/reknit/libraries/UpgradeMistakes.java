package dev.reknit.libraries;

import static dev.reknit.libraries.Mistake.COUNT;
import static dev.reknit.libraries.Mistake.STEP;
import static dev.reknit.libraries.Mistake.afterUpgrade;
import static dev.reknit.libraries.Mistake.caller;
import static dev.reknit.libraries.Mistake.durable;
import static dev.reknit.libraries.Mistake.plain;

import java.util.List;
import java.util.stream.Stream;

/** The changes of a class that recovery reports, with their remedies. */
final class UpgradeMistakes {
    /** Has a field that no other class of the shared store has. */
    private static final String TALLY =
            "int tally; Object show() { return tally; } @Journaled void step() { tally++; }";

    private static final String RECOVER_FINALS = "recoverFinals = true";
    private static final String DISCARDS = Edits.accepted("RECOVERY_FINAL_OBJECT_REPLACED");
    private static final String SUBCLASSES =
            "final Data data = new %s(); Object show() { return data.show(); } void step() { data.step(); } @Checkpointed(name = \"Self\") static class Data { "
                    + STEP + "} static class First extends Data { } %s static class Second extends Data { }";
    private static final String BOUNDED =
            "%s Object show() { return queue.size(); } @Journaled void step() { queue.offer(1); queue.offer(2); }";
    private static final String BOXED = "%s limit; int n; Object show() { return n; } @Journaled void step() { n++; }";
    private static final String NARROWED =
            "%s int n; Object show() { return big + \" \" + n; } @Journaled void step() { n++; }";
    private static final String COLORED =
            "enum Color { %s } final List<Color> all = new ArrayList<>(); Object show() { return all.size(); } @Journaled void step() { all.add(Color.values()[0]); }";
    private static final String CHECKED =
            "record Part(%s } final List<Part> all = new ArrayList<>(); Object show() { return all.size(); } @Journaled void step() { all.add(new Part(\"a\")); }";
    private static final String STRICTER =
            "record Part(int size) { Part { %s } } final List<Part> all = new ArrayList<>(); Object show() { return all.size(); } @Journaled void step() { all.add(new Part(0)); }";
    private static final String RETYPED =
            "%s Object show() { return all.size(); } @Journaled void step() { all.add(all.get(0)); }";
    private static final String SORTED =
            "%s Object show() { return map.size(); } @Journaled void step() { map.put(map.size(), 0); }";
    private static final String COMPARED =
            "record Part(int n) implements Comparable<Part> { public int compareTo(Part other) { return %s; } } Set<Part> all = new TreeSet<>(); Object show() { return all.size(); } @Journaled void step() { all.add(new Part(all.size())); }";
    private static final String SIZED =
            "final int[] counts = new int[%s]; Object show() { return counts[0]; } @Journaled void step() { counts[0]++; }";
    private static final String COUNTERS =
            "%s Object show() { return counts.get(0); } @Journaled void step() { counts.incrementAndGet(0); }";
    private static final String REPLACED =
            "static class Cell { int n; } static class Other extends Cell { } final Cell cell = new %s(); Object show() { return cell.n; } @Journaled void step() { cell.n++; }";
    private static final String FLAT =
            "static final class Rate { %s final int cents; Rate(int all) { cents = all; } } Rate rate; int n; Object show() { return n + rate.cents; } @Journaled void step() { if (n++ == 0) { rate = Rate.first(); } }";
    private static final String ALIASED =
            "static class Cell { int n; } final Cell a = new Cell(); final Cell b = %s; Object show() { return b.n; } @Journaled void step() { a.n++; }";
    private static final String FIXED =
            "static class Cell { int n; } %s Object show() { return cells.get(0).n; } @Journaled void step() { cells.get(0).n++; }";
    private static final String RESHAPED = "%s int n; Object show() { return n; } @Journaled void step() { n++; }";
    private static final String RENAMED = "%s int n; Object show() { return n; } @Journaled void step() { n++; }";
    private static final String TYPED = "%s int n; Object show() { return n; } @Journaled void step() { n++; }";
    private static final String COLLIDING =
            "record Part(int n) { %s } Set<Part> all = new HashSet<>(); Object show() { return all.size(); } @Journaled void step() { all.add(new Part(all.size())); all.add(new Part(all.size())); }";
    private static final String COPYING =
            "static class Member { final Team team; Member(Team of) { team = of; } } record Team(List<Member> members) { %s } Team team; int n; Object show() { return n + \" \" + (team.members().get(0).team == team); } @Journaled void step() { if (n++ == 0) { team = new Team(new ArrayList<>()); team.members().add(new Member(team)); } }";
    private static final String HANDLED =
            "static class Handler extends java.net.URLStreamHandler { protected java.net.URLConnection openConnection(java.net.URL url) { return null; } } static { %s } java.net.URL url; int n; Object show() { return url + \" \" + n; } @Journaled void step() throws Exception { if (n++ == 0) { url = new java.net.URL(null, \"mem:a\", new Handler()); } }";

    /** The mistakes that recovery throws or logs. */
    static final List<Mistake> OF_RECOVERY = Stream.of(
                    afterUpgrade(
                            "Bounded",
                            durable(BOUNDED.formatted("final Queue<Integer> queue = new LinkedBlockingQueue<>(4);")),
                            durable(BOUNDED.formatted("final Queue<Integer> queue = new LinkedBlockingQueue<>(1);")),
                            "cannot take the saved data|like the saved object|recoverFinals = true",
                            "4",
                            durable(BOUNDED.formatted("final Queue<Integer> queue = new LinkedBlockingQueue<>(5);")),
                            durable(BOUNDED.formatted("Queue<Integer> queue = new LinkedBlockingQueue<>(1);"))),
                    afterUpgrade(
                            "Boxed",
                            durable(BOXED.formatted("Integer")),
                            durable(BOXED.formatted("int")),
                            "Give it the type it had",
                            "2",
                            durable(BOXED.formatted("Integer"))),
                    afterUpgrade(
                            "Narrowed",
                            durable(NARROWED.formatted("long big = 1L << 40;")),
                            durable(NARROWED.formatted("int big;")),
                            "not all values can be converted|give the new field another name",
                            "1099511627776 2",
                            durable(NARROWED.formatted("long big;")),
                            durable(
                                    NARROWED.formatted(
                                            "long big; int small; @AfterRecovery private void convert() { small = (int) (big >> 20); }"))),
                    afterUpgrade(
                            "Colored",
                            durable(COLORED.formatted("RED")),
                            durable(COLORED.formatted("PINK")),
                            "has the constant RED|@FormerNames",
                            "2",
                            durable(COLORED.formatted("PINK, RED")),
                            durable(COLORED.formatted("@FormerNames(\"RED\") PINK"))),
                    afterUpgrade(
                            "Checked",
                            durable(CHECKED.formatted("String a) {")),
                            durable(CHECKED.formatted("String b) { Part { b.length(); }")),
                            "rejects its saved state|@FormerNames",
                            "2",
                            durable(CHECKED.formatted("@FormerNames(\"a\") String b) { Part { b.length(); }"))),
                    afterUpgrade(
                            "Stricter",
                            durable(STRICTER.formatted("")),
                            durable(STRICTER.formatted("if (size < 1) throw new IllegalArgumentException();")),
                            "Let its constructor accept older values",
                            "2",
                            durable(STRICTER.formatted("size = Math.max(1, size);"))),
                    afterUpgrade(
                            "Retyped",
                            durable(RETYPED.formatted("List<String> all = new ArrayList<>(List.of(\"a\"));")),
                            durable(RETYPED.formatted("List<Integer> all;")),
                            "Restore the field's former type",
                            "3",
                            durable(RETYPED.formatted("List<String> all; List<Integer> numbers = new ArrayList<>();"))),
                    afterUpgrade(
                            "Sorted",
                            durable(SORTED.formatted("HashMap<Integer, Integer> map = new HashMap<>();")),
                            durable(SORTED.formatted("TreeMap<Integer, Integer> map = new TreeMap<>();")),
                            "old type again, or a common supertype",
                            "2",
                            durable(SORTED.formatted("HashMap<Integer, Integer> map;")),
                            durable(SORTED.formatted("Map<Integer, Integer> map = new TreeMap<>();"))),
                    afterUpgrade(
                            "Compared",
                            durable(COMPARED.formatted("n - other.n")),
                            durable(COMPARED.formatted("List.of().get(n).hashCode()")),
                            "Change its code to accept the saved values, or go back",
                            "2",
                            durable(COMPARED.formatted("Integer.compare(n, other.n)")),
                            durable(COMPARED.formatted("n - other.n"))),
                    afterUpgrade(
                            "Sized",
                            durable(SIZED.formatted("1")),
                            durable(SIZED.formatted("2")),
                            "cannot take the saved data|like the saved object|recoverFinals = true",
                            "2",
                            durable(SIZED.formatted("1"))),
                    afterUpgrade(
                            "Counters",
                            durable(COUNTERS.formatted("final AtomicIntegerArray counts = new AtomicIntegerArray(1);")),
                            durable(COUNTERS.formatted("final AtomicIntegerArray counts = new AtomicIntegerArray(2);")),
                            "cannot take the saved data|like the saved object|recoverFinals = true",
                            "2",
                            durable(COUNTERS.formatted("final AtomicIntegerArray counts = new AtomicIntegerArray(1);")),
                            durable(COUNTERS.formatted("AtomicIntegerArray counts = new AtomicIntegerArray(2);"))),
                    afterUpgrade(
                            "Replaced",
                            durable(REPLACED.formatted("Cell")),
                            durable(REPLACED.formatted("Other")),
                            "cannot take the saved data|like the saved object|recoverFinals = true",
                            "2",
                            durable(REPLACED.formatted("Cell")),
                            durable(RECOVER_FINALS, REPLACED.formatted("Other") + DISCARDS)),
                    afterUpgrade(
                            "Flat",
                            durable(FLAT.formatted(
                                    "static final Rate FLAT = new Rate(7); static Rate first() { return FLAT; }")),
                            durable(FLAT.formatted(
                                    "static final Rate FIXED = new Rate(7); static Rate first() { return FIXED; }")),
                            "FLAT, which no longer exists|@FormerNames",
                            "9",
                            durable(FLAT.formatted(
                                    "static final Rate FLAT = new Rate(7); static Rate first() { return FLAT; }")),
                            durable(
                                    FLAT.formatted(
                                            "@FormerNames(\"FLAT\") static final Rate FIXED = new Rate(7); static Rate first() { return FIXED; }"))),
                    afterUpgrade(
                            "Aliased",
                            durable(ALIASED.formatted("a")),
                            durable(ALIASED.formatted("new Cell()")),
                            "cannot take the saved data|like the saved object|recoverFinals = true",
                            "2",
                            durable(ALIASED.formatted("a")),
                            durable(RECOVER_FINALS, ALIASED.formatted("new Cell()") + DISCARDS)),
                    afterUpgrade(
                            "Fixed",
                            durable(FIXED.formatted("final List<Cell> cells = List.of(new Cell());")),
                            durable(FIXED.formatted("final List<Cell> cells = List.of(new Cell(), new Cell());")),
                            "cannot take the saved data|like the saved object|recoverFinals = true",
                            "2",
                            durable(FIXED.formatted("List<Cell> cells = List.of(new Cell(), new Cell());")),
                            durable(
                                    RECOVER_FINALS,
                                    FIXED.formatted("final List<Cell> cells = List.of(new Cell(), new Cell());")
                                            + DISCARDS)),
                    afterUpgrade(
                            "Reshaped",
                            durable(RESHAPED.formatted("static class Part { int a; } Part part = new Part();")),
                            durable(RESHAPED.formatted("enum Part { A } Part part;")),
                            "Restore the former class, and give the new class another name",
                            "2",
                            durable(RESHAPED.formatted(
                                    "static class Part { int a; } Part part; enum Kind { A } Kind kind;"))),
                    afterUpgrade(
                            "Renamed",
                            durable(RENAMED.formatted("static class Old { } Old part = new Old();")),
                            durable(RENAMED.formatted("static class Part { } Part part;")),
                            "not among the allowed classes|@FormerNames|declare it",
                            "2",
                            durable(RENAMED.formatted(
                                    "@FormerNames(\"com.acme.Self$Old\") static class Part { } Part part;")),
                            durable(RENAMED.formatted("static class Old { } Object part; Old declared;"))),
                    afterUpgrade(
                            "Typed",
                            durable(TYPED.formatted("static class Old { } Class<?> type = Old.class;")),
                            durable(TYPED.formatted("static class Part { } Part part; Class<?> type;")),
                            "no longer exists. Restore it|@FormerNames",
                            "2",
                            durable(TYPED.formatted("static class Old { } Class<?> type;")),
                            durable(
                                    TYPED.formatted(
                                            "@FormerNames(\"com.acme.Self$Old\") static class Part { } Part part; Class<?> type;"))),
                    afterUpgrade(
                            "Unknown",
                            durable(STEP),
                            durable("int m; Object show() { return m; } @Journaled void step() { m++; }"),
                            "cannot be recovered|Self.n|@FormerNames",
                            "2",
                            durable(
                                    "@FormerNames(\"n\") int m; Object show() { return m; } @Journaled void step() { m++; }")),
                    afterUpgrade(
                            "Keyed",
                            durable(STEP),
                            durable(STEP + "@Key final String id = \"a\";"),
                            "has gained a @Key|Undo that change|acceptLoss",
                            "2",
                            durable(STEP)),
                    afterUpgrade(
                            "Unkeyed",
                            durable(STEP + "@Key final String id = \"a\";"),
                            durable(STEP + "final String id = \"a\";"),
                            "has lost its @Key|Undo that change|acceptLoss",
                            "2",
                            durable(STEP + "@Key final String id = \"a\";")),
                    afterUpgrade(
                            "Colliding",
                            durable(COLLIDING.formatted("")),
                            durable(
                                    COLLIDING.formatted(
                                            "public boolean equals(Object other) { return true; } public int hashCode() { return 0; }")),
                            "cannot be recovered|Self|Restore the former equals",
                            "4",
                            durable(COLLIDING.formatted(""))),
                    afterUpgrade(
                            "Copying",
                            durable(COPYING.formatted("")),
                            durable(COPYING.formatted("Team { members = List.copyOf(members); }")),
                            "keep its argument without copying",
                            "2 true",
                            durable(COPYING.formatted(""))),
                    afterUpgrade(
                            "Versioned",
                            Mistake.replayed(
                                    COUNT
                                            + "@Journaled void add(List<String> all) { n += all.size(); } void step() { add(List.of(\"a\")); }"),
                            Mistake.replayed(COUNT
                                    + "@Journaled void add(List<Integer> all) { n += all.get(0); } void step() { }"),
                            "give the new one the next version",
                            "6",
                            Mistake.replayed(
                                    COUNT
                                            + "@Journaled(name = \"add\") void addTexts(List<String> all) { n += all.size(); } @Journaled(version = 2) void add(List<Integer> all) { n += all.get(0); } void step() { add(List.of(5)); }")),
                    afterUpgrade(
                            "Subclassed",
                            plain(SUBCLASSES.formatted("First", "")),
                            plain(SUBCLASSES.formatted("Second", "")),
                            "Construct the former, or give|of its own",
                            "2",
                            plain(SUBCLASSES.formatted("First", ""))),
                    afterUpgrade(
                            "Unclaimed",
                            caller("data.step();", TALLY),
                            caller("data.step();", TALLY).replace("Data", "Info"),
                            "com.acme.Self$Data|that no class recovers|@FormerNames",
                            "2",
                            caller("data.step();", TALLY)
                                    .replace("Data", "Info")
                                    .replace("static class", "@FormerNames(\"com.acme.Self$Data\") static class")),
                    afterUpgrade(
                            "Rewritten",
                            caller("data.step();", TALLY.replace("tally", "before")),
                            caller("data.step();", TALLY.replace("tally", "after"))
                                    .replace("Data", "Info"),
                            "com.acme.Self$Data|that no class recovers|@FormerNames",
                            "2",
                            caller("data.step();", "@FormerNames(\"before\") " + TALLY.replace("tally", "after"))
                                    .replace("Data", "Info")
                                    .replace("static class", "@FormerNames(\"com.acme.Self$Data\") static class")),
                    afterUpgrade(
                            "OwnName",
                            plain(SUBCLASSES.formatted("First", "")),
                            plain(SUBCLASSES.formatted("Second", "")),
                            "@Checkpointed(name = ",
                            "1",
                            // The programs share a store, in which two others have given up a class.
                            Edits.option(
                                            "-Dreknit.store.default.acceptLoss=com.acme.FormerState0$Data,com.acme.OwnState0$Old,com.acme.AcceptedLoss0")
                                    + plain("final Data former = new First(); "
                                            + SUBCLASSES.formatted("Second", "@Checkpointed(name = \"second\")"))),
                    afterUpgrade(
                            "Handled",
                            durable(HANDLED.formatted("")),
                            durable(HANDLED.formatted("")),
                            "Register the handler before",
                            "mem:a 2",
                            durable(
                                    HANDLED.formatted(
                                            "java.net.URL.setURLStreamHandlerFactory(name -> name.equals(\"mem\") ? new Handler() : null);"))))
            .flatMap(List::stream)
            .toList();

    private UpgradeMistakes() {}
}
