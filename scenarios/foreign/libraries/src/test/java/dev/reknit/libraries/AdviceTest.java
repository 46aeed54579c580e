package dev.reknit.libraries;

import static dev.reknit.libraries.Program.Way.AGENT;
import static dev.reknit.libraries.Program.Way.BUILD;
import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.launcher.SlowExcept;
import dev.reknit.libraries.Program.Way;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Provokes each error and warning about the types of a state, and then follows its advice. Each case is a durable class
 * whose journaled method {@code step} adds to the data, and whose {@code show} returns the data.
 */
@Tag("integration")
class AdviceTest {
    /**
     * The members of a class with a mistake ({@code wrong}), and after following the advice ({@code right}).
     *
     * @param advice words of the message, separated by {@code |}
     * @param shown the data after two steps with a kill in between
     */
    private record Case(String name, String wrong, String advice, String right, String shown) {}

    private static final String COUNT = "int n; Object show() { return n; } @Journaled void step() { n++; } ";
    private static final String LRU = """
            Object show() { return map; }
            @Journaled void step() { map.put(map.keySet().stream().reduce(0, Math::max) + 1, 0); %s }
            """;
    private static final String PLAIN_LRU = "final Map<Integer, Integer> map = new LinkedHashMap<>(16, 0.75f, true);"
            + LRU.formatted("if (map.size() > 1) { map.remove(map.keySet().iterator().next()); }");
    private static final String ELDEST =
            "protected boolean removeEldestEntry(Map.Entry<Integer, Integer> e) { return size() > 1; }";
    private static final String RULE =
            "interface Rule { int add(); } int n; Object show() { return n; } @Journaled void step() { n += rule.add(); } ";
    private static final String FORMED = """
            static class Part implements java.io.Serializable {
                transient int t;
                private void writeObject(java.io.ObjectOutputStream out) throws Exception { out.writeInt(t); }
            }
            Part part = new Part(); Object show() { return part.t; } @Journaled void step() { part.t++; }
            """;
    private static final String LIST =
            "final List<Object> all = new ArrayList<>(); Object show() { return all.size(); } ";

    /** The mistakes that the weaver reports. */
    private static final List<Case> OF_BUILD = List.of(
            new Case(
                    "Failure",
                    COUNT + "Throwable last;",
                    "WARNING|Failure.last is a java.lang.Throwable|keep its data in supported types",
                    "String last = \"\"; Object show() { return last; } @Journaled void step() { last += new Exception(\"x\").getMessage(); }",
                    "xx"),
            new Case(
                    "Listeners",
                    COUNT
                            + "final java.beans.PropertyChangeSupport support = new java.beans.PropertyChangeSupport(this);",
                    "ERROR|Listeners.support|if it holds no data, make Listeners.support @Ephemeral",
                    COUNT
                            + "@Ephemeral final java.beans.PropertyChangeSupport support = new java.beans.PropertyChangeSupport(this);",
                    "2"),
            new Case(
                    "Worker",
                    COUNT + "Thread worker = new Thread();",
                    "ERROR|make Worker.worker @Ephemeral",
                    COUNT + "transient Thread worker = new Thread();",
                    "2"),
            new Case(
                    "Anonymous",
                    "final Map<Integer, Integer> map = new LinkedHashMap<>() { " + ELDEST + " };" + LRU.formatted(""),
                    "ERROR|Anonymous.map|use LinkedHashMap itself, and remove the eldest entry",
                    PLAIN_LRU,
                    "{2=0}"),
            new Case(
                    "Named",
                    "static class Lru extends LinkedHashMap<Integer, Integer> { " + ELDEST + " } Lru map;"
                            + LRU.formatted(""),
                    "ERROR|Named.map|use LinkedHashMap itself",
                    PLAIN_LRU,
                    "{2=0}"),
            new Case(
                    "Extending",
                    COUNT + "static class Tags extends Vector<String> { } final List<String> tags = new Tags();",
                    "ERROR|Extending.tags|fields of a class that does not extend it",
                    "static class Tags { final List<String> all = new ArrayList<>(); } final Tags tags = new Tags(); Object show() { return tags.all; } @Journaled void step() { tags.all.add(\"a\"); }",
                    "[a, a]"),
            new Case(
                    "Unnamed",
                    RULE + "Rule rule = new Rule() { public int add() { return 2; } };",
                    "ERROR|Unnamed.rule|make it a static nested class",
                    RULE + "static class Two implements Rule { public int add() { return 2; } } Rule rule = new Two();",
                    "4"),
            new Case(
                    "Function",
                    COUNT + "java.util.function.IntSupplier source;",
                    "WARNING|Function.source|have a class of your own implement it",
                    "record Two() implements java.util.function.IntSupplier { public int getAsInt() { return 2; } } Two source; int n; Object show() { return n; } @Journaled void step() { source = new Two(); n += source.getAsInt(); }",
                    "4"),
            new Case(
                    "Buffered",
                    COUNT + "java.nio.ByteBuffer bytes;",
                    "WARNING|Buffered.bytes|keep its data in supported types",
                    "final byte[] bytes = {0}; Object show() { return bytes[0]; } @Journaled void step() { java.nio.ByteBuffer.wrap(bytes).put((byte) (bytes[0] + 1)); }",
                    "2"),
            new Case(
                    "Unset",
                    COUNT
                            + "static class Piece { transient String owner; Piece(String by) { owner = by; } } final List<Piece> pieces = new ArrayList<>();",
                    "WARNING|without owner|@AfterRecovery",
                    "static class Piece { transient String owner; Piece(String by) { owner = by; } @AfterRecovery private void link() { owner = \"ann\"; } public String toString() { return owner; } }"
                            + " final List<Piece> pieces = new ArrayList<>(); Object show() { return pieces; } @Journaled void step() { pieces.add(new Piece(\"ann\")); }",
                    "[ann, ann]"),
            new Case(
                    "Dispensable",
                    COUNT
                            + "static class Piece { transient String owner; Piece(String by) { owner = by; } } final List<Piece> pieces = new ArrayList<>();",
                    "WARNING|without owner|make them @Ephemeral if null or 0 will do",
                    "static class Piece { @Ephemeral transient String owner; Piece(String by) { owner = by; } public String toString() { return owner; } }"
                            + " final List<Piece> pieces = new ArrayList<>(); Object show() { return pieces; } @Journaled void step() { pieces.add(new Piece(\"ann\")); }",
                    "[null, ann]"),
            new Case(
                    "Coded",
                    RULE + "final Rule rule = () -> 2;",
                    "ERROR|Coded.rule is set to a lambda|use an object of a named class",
                    RULE
                            + "record Two() implements Rule { public int add() { return 2; } } final Rule rule = new Two();",
                    "4"),
            new Case(
                    "Formed",
                    FORMED,
                    "WARNING|Formed$Part|are lost (t)|remove transient",
                    FORMED.replace("transient", ""),
                    "2"),
            new Case(
                    "Copied",
                    COUNT
                            + "static class Cell { static final Cell NONE = new Cell(); int value; } Cell cell = Cell.NONE;",
                    "WARNING|Cell.NONE|use null",
                    COUNT + "static class Cell { int value; } Cell cell;",
                    "2"),
            new Case(
                    "Mutable",
                    "enum Kind { A; int uses; } Kind kind = Kind.A; Object show() { return kind.uses; } @Journaled void step() { kind.uses++; }",
                    "WARNING|changes of uses|keep that in the durable object",
                    "enum Kind { A } final Map<Kind, Integer> uses = new EnumMap<>(Kind.class); Object show() { return uses; } @Journaled void step() { uses.merge(Kind.A, 1, Integer::sum); }",
                    "{A=2}"));

    /** The mistakes that show only when a call stores the value. */
    private static final List<Case> OF_CALLS = List.of(
            new Case(
                    "Sorted",
                    LIST
                            + "@Journaled void step() { all.add(new TreeSet<String>(Comparator.comparingInt(String::length).reversed())); }",
                    "keep the comparator in a static final field",
                    LIST
                            + "static final Comparator<String> LONGEST = Comparator.comparingInt(String::length).reversed(); @Journaled void step() { all.add(new TreeSet<>(LONGEST)); }",
                    "2"),
            new Case(
                    "Lambda",
                    LIST + "@Journaled void step() { all.add((Runnable) () -> { }); }",
                    "use an enum constant",
                    LIST
                            + "enum Task implements Runnable { NOTHING; public void run() { } } @Journaled void step() { all.add(Task.NOTHING); }",
                    "2"),
            new Case(
                    "Thrown",
                    LIST + "@Journaled void step() { all.add(new IllegalStateException()); }",
                    "keep its data in supported types",
                    LIST + "@Journaled void step() { all.add(IllegalStateException.class); }",
                    "2"),
            new Case(
                    "Limited",
                    LIST + "@Journaled void step() { all.add(new LinkedHashMap<Integer, Integer>() { " + ELDEST
                            + " }); }",
                    "use LinkedHashMap itself",
                    PLAIN_LRU,
                    "{2=0}"),
            new Case(
                    "Local",
                    LIST + "@Journaled void step() { all.add(new Object() { int n; }); }",
                    "make it a static nested class",
                    LIST + "static class Part { int n; } @Journaled void step() { all.add(new Part()); }",
                    "2"),
            new Case(
                    "Undeclared",
                    LIST + "@Journaled void step() { all.add(new org.parts.Part()); }",
                    "declare a field as that class",
                    "final List<org.parts.Part> all = new ArrayList<>(); Object show() { return all.size(); } @Journaled void step() { all.add(new org.parts.Part()); }",
                    "2"),
            new Case(
                    "View",
                    LIST
                            + "@Journaled void step() { all.add(com.google.common.collect.HashMultimap.create().keySet()); }",
                    "keep its data in supported types",
                    LIST
                            + "@Journaled void step() { all.add(Set.copyOf(com.google.common.collect.HashMultimap.create().keySet())); }",
                    "2"),
            new Case(
                    "Zone",
                    LIST
                            + "@Journaled void step() { all.add(new GregorianCalendar(new SimpleTimeZone(5, \"mine\"))); }",
                    "use one from TimeZone.getTimeZone",
                    LIST
                            + "@Journaled void step() { all.add(new GregorianCalendar(TimeZone.getTimeZone(\"GMT+05:00\"))); }",
                    "2"));

    private static final String PART = "package org.parts; public class Part { int n; }";

    @TempDir
    Path folder;

    @Test
    void build_reportsEachMistakeWithItsAdvice() throws Exception {
        List<String> problems = project(BUILD, OF_BUILD, Case::wrong).problems();

        OF_BUILD.forEach(each -> assertThat(problems)
                .as(each.name())
                .anySatisfy(line -> assertThat(line).contains(each.advice().split("\\|"))));
    }

    @Test
    void agent_reportsTheErrorsOfTheBuild() throws Exception {
        List<Case> errors = OF_BUILD.stream()
                .filter(each -> each.advice().startsWith("ERROR"))
                .toList();
        Project project = project(AGENT, errors, Case::wrong);
        List<String> output = project.runDespiteErrors("com.acme.Main");

        assertThat(output)
                .zipSatisfy(
                        errors,
                        (line, each) -> assertThat(line)
                                .contains(each.advice()
                                        .substring("ERROR|".length())
                                        .split("\\|")));
    }

    @ParameterizedTest
    @EnumSource
    @SlowExcept(1)
    void call_reportsEachUnsupportedValueWithItsAdvice(Way way) throws Exception {
        List<String> output = project(way, OF_CALLS, Case::wrong).runDespiteErrors("com.acme.Main");

        assertThat(output)
                .zipSatisfy(
                        OF_CALLS,
                        (line, each) -> assertThat(line).contains("StateCaptureException", each.name(), each.advice()));
    }

    @ParameterizedTest
    @EnumSource
    @SlowExcept(1)
    void followingTheAdvice_keepsTheDataWithoutAWarning(Way way) throws Exception {
        List<Case> cases = Stream.concat(OF_BUILD.stream(), OF_CALLS.stream()).toList();
        Project project = project(way, cases, Case::right);

        assertThat(project.problems()).isEmpty();
        project.run("com.acme.Main");
        assertThat(project.run("com.acme.Main"))
                .isEqualTo(cases.stream().map(Case::shown).toList());
        assertThat(project.log()).doesNotContain("WARN");
    }

    @ParameterizedTest
    @EnumSource
    @SlowExcept(2)
    void largeLibraryMap_isReportedByItsField_andAHashMapIsNot(Way way) throws Exception {
        String body = "final Map<Integer, Integer> prices = new %s(); Object show() { step(); return prices.size(); }"
                + " @Journaled void step() { for (int i = prices.size(); i <= 10_000; i++) { prices.put(i, i); } prices.put(0, 1); }";
        String moved =
                body.formatted("HashMap<>").replace("prices", "cents").replace("int i = cents.size()", "int i = 10_001")
                        + " final Map<Integer, Integer> prices = new it.unimi.dsi.fastutil.ints.Int2IntOpenHashMap();"
                        + " @AfterRecovery private void move() { cents.putAll(prices); prices.clear(); }";
        List<Case> large = List.of(
                new Case("Large", body.formatted("it.unimi.dsi.fastutil.ints.Int2IntOpenHashMap"), "", moved, ""));
        Project wrong = project(way, large, Case::wrong);
        wrong.run("com.acme.Main");
        assertThat(wrong.log().lines().filter(each -> each.contains("STATE_COPIED")))
                .isNotEmpty()
                .allSatisfy(each -> assertThat(each)
                        .contains("part=Large.prices", "use a JDK collection such as HashMap", "new field"));

        Project right = project(way, large, Case::right);
        assertThat(right.run("com.acme.Main")).containsExactly("10001");
        assertThat(right.log()).doesNotContain("WARN");
    }

    @Test
    void largeCacheThatIsUsedByKey_isNotCopied() throws Exception {
        Project project = new Project(Way.BUILD, folder).unverified().module("""
            package com.acme;
            public class Main {
                final transient com.google.common.cache.Cache<Integer, Integer> prices =
                        com.google.common.cache.CacheBuilder.newBuilder().build();
                @Checkpointed void read() { prices.getIfPresent(1); }
                public static void main(String[] arguments) {
                    Main main = new Main();
                    for (int i = 0; i < 10_000; i++) main.prices.put(i, i);
                    main.read();
                }
            }
            """);
        project.run("com.acme.Main");

        assertThat(project.log()).doesNotContain("STATE_COPIED");
    }

    @ParameterizedTest
    @EnumSource
    @SlowExcept(1)
    void codec_savesAnUnsupportedType_andPrecedesANewerSerializer(Way way) throws Exception {
        String codec = """
                package com.acme;
                public class %1$sCodec implements dev.reknit.runtime.encoding.StateCodec<%2$s> {
                    public Class<%2$s> type() { return %2$s.class; }
                    public String name() { return "%1$s"; }
                    public int version() { return 1; }
                    public List<Object> parts(%2$s value) { System.err.println("by %1$sCodec"); return List.of(value.%3$s()); }
                    public %2$s value(List<Object> parts, int version) { return new %2$s(%4$s); }
                }
                """;
        String main = """
                package com.acme;
                @Checkpointed
                public class Main {
                    Throwable last;
                    java.math.MathContext precision;
                    @Journaled void step() { last = new Throwable("x"); precision = new java.math.MathContext(1); }
                    public static void main(String[] arguments) {
                        Main it = new Main();
                        System.out.println(it.last + " " + (it.precision == null ? 0 : it.precision.getPrecision()));
                        it.step();
                        Runtime.getRuntime().halt(0);
                    }
                }
                """;
        Project project = new Project(way, folder)
                .codec("com.acme.FailureCodec")
                .codec("com.acme.PrecisionCodec")
                .module(
                        main,
                        codec.formatted("Failure", "Throwable", "getMessage", "(String) parts.get(0)"),
                        codec.formatted(
                                "Precision", "java.math.MathContext", "getPrecision", "(Integer) parts.get(0)"));

        assertThat(project.problems()).isEmpty();
        assertThat(project.run("com.acme.Main")).containsExactly("null 0");
        assertThat(project.run("com.acme.Main")).containsExactly("java.lang.Throwable: x 1");
        assertThat(project.log()).contains("by PrecisionCodec");
    }

    @Test
    void renamedComparatorConstant_isRejectedUntilItHasItsFormerName() throws Exception {
        List<Case> sorted = OF_CALLS.subList(0, 1);
        project(BUILD, sorted, Case::right).run("com.acme.Main");
        Function<Case, String> renamed = each -> each.right().replace("LONGEST", "WIDEST");

        assertThat(project(BUILD, sorted, renamed).runDespiteErrors("com.acme.Main"))
                .singleElement()
                .asString()
                .contains("Sorted.LONGEST, which no longer exists", "@FormerNames");
        assertThat(project(
                                BUILD,
                                sorted,
                                renamed.andThen(
                                        each -> each.replace("static final", "@FormerNames(\"LONGEST\") static final")))
                        .run("com.acme.Main"))
                .containsExactly("2");
    }

    /** Builds a program that takes one step in each case, prints its data or its failure, and halts. */
    private Project project(Way way, List<Case> cases, Function<Case, String> body) throws Exception {
        String steps = cases.stream()
                .map(each ->
                        "try { var it = new %s(); it.step(); System.out.println(it.show()); }".formatted(each.name())
                                + " catch (RuntimeException e) { System.out.println(e); }\n")
                .collect(Collectors.joining());
        String classes = cases.stream()
                .map(each -> "@Checkpointed class %s { %s }\n".formatted(each.name(), body.apply(each)))
                .collect(Collectors.joining());
        return new Project(way, folder)
                .module(PART)
                .module("package com.acme; public class Main { public static void main(String[] arguments) { " + steps
                        + " Runtime.getRuntime().halt(0); } } " + classes);
    }
}
