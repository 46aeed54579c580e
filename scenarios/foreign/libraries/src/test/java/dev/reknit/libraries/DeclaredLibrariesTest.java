package dev.reknit.libraries;

import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.libraries.Program.Way;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** The objects of libraries become state by the lines that the messages print. */
@Tag("integration")
class DeclaredLibrariesTest {
    /** Compares the facade with a twin that has made only the successful steps, also those of earlier runs. */
    private static final String FACADE = """
            @Checkpointed public class Facade {
                private final TYPE state = Steps.create();
                @Journaled void step(int n, boolean fails) { Steps.edit(state, n, fails); }
                public static void main(String[] arguments) {
                    int from = Integer.parseInt(arguments[0]);
                    TYPE twin = Steps.create();
                    Facade facade = new Facade();
                    int failures = 0;
                    for (int n = 0; n < from + 3; n++) {
                        Steps.edit(twin, n, false);
                        if (n >= from) {
                            facade.step(n, false);
                            try {
                                facade.step(n + 1, true);
                            } catch (RuntimeException failure) {
                                failures += failure.getSuppressed().length == 0 ? 1 : 0;
                            }
                        }
                    }
                    System.out.println(failures + " " + Steps.show(facade.state).equals(Steps.show(twin)));
                    Runtime.getRuntime().halt(0);
                }
            }
            """;

    private static final String WORKBOOK =
            "import org.apache.poi.hssf.usermodel.*;" + FACADE.replace("TYPE", "HSSFWorkbook") + """
            class Steps {
                static HSSFWorkbook create() { return new HSSFWorkbook(); }
                static String show(HSSFWorkbook book) { return Arrays.toString(book.getBytes()); }
                static void edit(HSSFWorkbook book, int n, boolean fails) {
                    HSSFRow row = (n % 2 == 0 ? book.createSheet("s" + n) : book.getSheetAt(0)).createRow(n);
                    row.createCell(0).setCellValue("text " + n + fails);
                    row.createCell(1).setCellStyle(book.createCellStyle());
                    row.createCell(2).setCellFormula(fails ? "SUM(" : "SUM(B1:B9)+" + n);
                }
            }""";

    private static final String ENFORCER = "import org.casbin.jcasbin.main.*; import org.casbin.jcasbin.model.*;"
            + FACADE.replace("TYPE", "Enforcer") + """
            class Steps {
                static Enforcer create() {
                    Model model = new Model();
                    model.addDef("r", "r", "sub, obj");
                    model.addDef("p", "p", "sub, obj");
                    model.addDef("g", "g", "_, _");
                    model.addDef("e", "e", "some(where (p.eft == allow))");
                    model.addDef("m", "m", "g(r.sub, p.sub) && r.obj == p.obj");
                    return new Enforcer(model);
                }
                static String show(Enforcer access) {
                    String all = access.getPolicy() + " " + access.getGroupingPolicy();
                    for (int i = 0; i < 25; i++) all += access.enforce("user" + i / 5, "file" + i % 5);
                    return all;
                }
                static void edit(Enforcer access, int n, boolean fails) {
                    access.addPolicy("role" + n % 2, "file" + n);
                    access.addRoleForUser("user" + n, "role" + n % 2);
                    if (fails) access.deleteUser("user0");
                    if (access.enforce("user" + n, "file" + n) && fails) throw new IllegalStateException();
                }
            }""";

    private static final String METER = """
            public class Meter {
                private final StringBuilder trace = new StringBuilder("new");
                private final List<Object> values = new ArrayList<>();
                public void add(Object value) { values.add(value); trace.append('+'); }
                public String toString() { return values + " " + trace; }
            }""";

    private static final String METERS = """
            import dev.reknit.runtime.durable.check.*;
            import org.parts.Meter;
            @Checkpointed(recoverFinals = true) public class Meters {
                private final Meter main = new Meter();
                private final List<Meter> others = new ArrayList<>();
                @Journaled void step(String step) {
                    if (step.equals("other")) others.add(new Meter());
                    main.add(step.equals("lambda") ? (Runnable) () -> {} : step);
                }
                public static void main(String[] steps) throws Exception {
                    if (steps[0].equals("check")) {
                        CheckReport report = new CheckReport(List.of());
                        new RecoveryCheck(List.of(Meters.class), any -> null, "default", report)
                                .check(RecoveryCheck.pin(java.nio.file.Path.of("reknit-store")), null);
                        report.lines("").forEach(System.out::println);
                    }
                    Meters meters = new Meters();
                    for (String each : steps) {
                        try { meters.step(each); } catch (StateCaptureException e) { System.out.println(e.getMessage()); }
                    }
                    System.out.println(meters.main + " " + meters.others);
                    Runtime.getRuntime().halt(0);
                }
            }""";

    private static final List<String> TRACE = List.of("reknit/ephemeral = org.parts.Meter.trace");

    @TempDir
    Path folder;

    static Stream<Way> ways() {
        return Boolean.getBoolean("reknit.slow") ? Stream.of(Way.values()) : Stream.of(Way.BUILD);
    }

    @ParameterizedTest
    @MethodSource("ways")
    void guide_printsItsLinesAtOnce_andTheJobsSurviveHalts(Way way) throws Exception {
        String page = Files.readString(Path.of("../../../docs/state/library-state.md"));
        String source = page.split("```java quartz", -1)[1].split("```", -1)[0];
        DeclaringProgram program = new DeclaringProgram(way, folder).build(source, List.of());

        List<String> lines = DeclaringProgram.linesIn(program.run(false, "a"));
        // The agent weaves the store, which then saves its lock object.
        assertThat(lines).hasSize(way == Way.BUILD ? 2 : 1).isSubsetOf(DeclaringProgram.linesIn(page));
        assertThat(program.build(source, lines).problems()).isEmpty();
        assertThat(program.run(false, "a", "b")).isEqualTo("2");
        assertThat(program.run(false, "c", "a")).isEqualTo("2");

        // Verification also asks about the key that each job caches in a transient field.
        List<String> verified = new ArrayList<>(lines);
        verified.add("reknit/ephemeral = org.quartz.impl.JobDetailImpl.key");
        assertThat(program.build(source, verified).run(true, "c")).isEqualTo("3");
    }

    @ParameterizedTest
    @MethodSource("ways")
    @EnabledIfSystemProperty(named = "reknit.slow", matches = "true")
    void workbook_equalsItsTwinAfterFailuresAndAHalt(Way way) throws Exception {
        assertThat(followMessages(way, WORKBOOK).run(false, "3")).isEqualTo("3 true");
    }

    @ParameterizedTest
    @MethodSource("ways")
    void enforcer_equalsItsTwinAfterFailures(Way way) throws Exception {
        String source = ENFORCER.replace("@Checkpointed", "").replace("@Journaled", "@Checkpointed");
        assertThat(followMessages(way, source).problems()).isEmpty();
    }

    private DeclaringProgram followMessages(Way way, String source) throws Exception {
        DeclaringProgram program = new DeclaringProgram(way, folder);
        List<String> lines = new ArrayList<>();
        String output;
        do {
            output = program.build(source, lines).run(false, "0");
            assertThat(DeclaringProgram.linesIn(output)).noneMatch(lines::contains);
        } while (lines.addAll(DeclaringProgram.linesIn(output)));
        assertThat(output).isEqualTo("3 true");
        return program;
    }

    @Test
    void fieldsWithData_areNotOffered_andABoundLambdaIsRejected() throws Exception {
        DeclaringProgram program = new DeclaringProgram(Way.BUILD, folder)
                .library("""
                public class Tree {
                    static class Nodes extends Vector<String> {}
                    static List<String> nodes() { return new Nodes(); }
                    final List<String> children = nodes();
                    final List<Object> mixed = new ArrayList<>(List.of("data", new Object()));
                    final Object lock = new Object();
                    final Sink sink = new Sink();
                }
                class Sink {
                    List<String> lines = new ArrayList<>();
                    final java.util.function.Consumer<String> add = lines::add;
                }""")
                .build("""
                @Checkpointed public class Forest {
                    final org.parts.Tree tree = new org.parts.Tree();
                    int calls;
                    @Journaled void call() { calls++; }
                    public static void main(String[] arguments) { new Forest().call(); }
                }""", List.of("reknit/ephemeral = org.parts.Sink.add"));

        String output = program.run(false);
        assertThat(output).contains("Forest.tree.children", "Forest.tree.mixed[1]", "add is bound");
        assertThat(DeclaringProgram.linesIn(output)).containsExactly("reknit/ephemeral = org.parts.Tree.lock");
    }

    @Test
    void newDeclaration_isReportedByTheCheck_andNeverLeavesNull() throws Exception {
        DeclaringProgram program = new DeclaringProgram(Way.BUILD, folder).library(METER);
        assertThat(program.build(METERS, List.of()).run(true, "a", "lambda"))
                .as("a field with saved data is not offered")
                .contains("Meters.main.values[1]")
                .doesNotContain("reknit/ephemeral =", "@Ephemeral")
                .endsWith("[a] new+ []");

        assertThat(program.build(METERS, TRACE).run(true, "check", "other"))
                .contains(
                        "org.parts.Meter.trace",
                        "no longer saved",
                        "Meters.others[0]",
                        "without its ephemeral field trace")
                .doesNotContain("rejected")
                .endsWith("[a, check] new++ []");

        assertThat(program.build(METERS, List.of()).run(true, "other")).endsWith("[[] new]");
        assertThat(program.build(METERS, TRACE).run(true, "b"))
                .contains("StateRecoveryException", "Remove that declaration");
    }
}
