package dev.reknit.libraries;

import static dev.reknit.libraries.Models.EXACT;
import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.libraries.Program.Way;
import dev.reknit.runtime.event.WeaveCode;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The constants that {@code reknit/constants} declares keep their identity. */
@Tag("integration")
class DeclaredConstantsTest {
    private static final Pattern LINE = Pattern.compile("(?m)reknit/constants = [\\w.$]+$");

    static final List<String> LINES = List.of(
            "reknit/constants = com.acme.Discount.NONE",
            "reknit/constants = com.acme.Policy",
            "reknit/constants = com.acme.Roles",
            "reknit/constants = com.acme.Patron.IS_RARE");

    /** Each argument puts a key, or with a minus removes it. A final field holds the constant that is also a key. */
    private static final String RATES = """
            @Checkpointed public class Rates {
                record Zone(String name) {}
                static final class Rate { final int percent; Rate(int percent) { this.percent = percent; } }
                static class Known {
                    static final Zone HOME = new Zone("home");
                    static final Rate STANDARD = new Rate(19);
                }
                final Rate usual = Known.STANDARD;
                final Map<Zone, Integer> byZone = new HashMap<>();
                final Map<Rate, Integer> byRate = new HashMap<>();
                @Journaled void step(String step) {
                    switch (step) {
                        case "HOME" -> byZone.merge(Known.HOME, 1, Integer::sum);
                        case "home" -> byZone.merge(new Zone("home"), 1, Integer::sum);
                        case "swap" -> byZone.put(Known.HOME, byZone.remove(new Zone("home")));
                        case "STANDARD" -> byRate.put(Known.STANDARD, 1);
                        default -> byRate.remove(Known.STANDARD);
                    }
                }
                public static void main(String[] steps) {
                    Rates rates = new Rates();
                    System.out.println(rates.byZone.keySet().stream().map(each -> new IdentityHashMap<>(Map.of(Known.HOME, 1)).containsKey(each)).toList() + " "
                            + rates.byZone.values() + " " + rates.byRate.size());
                    for (String each : steps) rates.step(each);
                    Runtime.getRuntime().halt(0);
                }
            }""";

    /** Counts its runs under each object of a final field. The call in the initializer makes the constants data. */
    private static final String TARIFFS = """
            @Checkpointed(recoverFinals = true) public class Tariffs {
                static final class Rate { final int percent; Rate(int percent) { this.percent = percent; } }
                static final class Plan { final List<Rate> rates; Plan(List<Rate> rates) { this.rates = rates; } }
                record Offer(Rate rate, List<String> notes) {}
                static class Known {
                    static final Rate STANDARD = new Rate(Math.abs(19)), REDUCED = new Rate(7), LOW = new Rate(5);
                    static final Rate ZERO = new Rate(0), LUXURY = new Rate(30);
                    static final Plan BASIC = new Plan(List.of(ZERO));
                }
                final Rate usual = Known.STANDARD;
                final Set<Rate> reduced = Set.of(Known.REDUCED, Known.LOW);
                final Plan plan = Known.BASIC;
                final Offer offer = new Offer(Known.LUXURY, new ArrayList<>());
                final Map<Object, Integer> runs = new LinkedHashMap<>();
                @Journaled void count() {
                    for (Object each : List.of(Known.STANDARD, Known.REDUCED, Known.BASIC, Known.ZERO, Known.LUXURY)) {
                        runs.merge(each, 1, Integer::sum);
                    }
                    runs.putIfAbsent(usual, 0);
                }
                public static void main(String[] unused) {
                    Tariffs tariffs = new Tariffs();
                    tariffs.count();
                    System.out.println(tariffs.usual.percent + " " + tariffs.runs.values() + " "
                            + tariffs.reduced.contains(Known.LOW));
                    Runtime.getRuntime().halt(0);
                }
            }""";

    private static final List<String> KNOWN = List.of("reknit/constants = com.acme.Tariffs$Known");

    @TempDir
    Path folder;

    private static List<String> linesIn(String messages) {
        return LINE.matcher(messages).results().map(MatchResult::group).toList();
    }

    @Test
    void policiesAsLambdas_needOnlyThePrintedLines() throws Exception {
        String source = Models.behindFacade("Lending")
                .replace("private java.util.function.IntPredicate isReserved", "private Object isReserved")
                .replace("isReserved.test", "((java.util.function.IntPredicate) isReserved).test");
        DeclaringProgram program = new DeclaringProgram(Way.BUILD, folder).build(source, List.of());
        List<String> lines = program.problems().stream()
                .flatMap(each -> linesIn(each.line()).stream())
                .distinct()
                .collect(Collectors.toCollection(ArrayList::new));

        assertThat(program.problems())
                .allMatch(each -> each.code() == WeaveCode.STATE_CONSTANT_UNEQUAL
                        || each.message().contains("compares by =="));
        // The comparison by == is an error, so the program runs only with that line.
        assertThat(linesIn(program.build(source, List.of(LINES.getFirst())).run(false, "1")))
                .containsExactlyInAnyOrder(
                        "reknit/constants = com.acme.Policy.FEW_BOOKS",
                        "reknit/constants = com.acme.Policy.EVEN_BOOKS",
                        "reknit/constants = com.acme.Patron.IS_RARE");
        program.problems().forEach(each -> lines.addAll(linesIn(each.line())));
        lines.addAll(linesIn(program.build(source, lines).run(false, "1")));
        assertThat(lines)
                .isEqualTo(
                        LINES.stream().filter(each -> !each.endsWith("Roles")).toList());
        assertThat(program.build(source, lines).problems()).isEmpty();
        assertThat(program.run(true, "4", "checkpoint", "2")).isEqualTo(EXACT);
        assertThat(program.run(true, "3")).isEqualTo(EXACT);
    }

    @Test
    void wovenByTheAgent_matchesATwin_inAFolderAndInASharedStore() throws Exception {
        DeclaringProgram program = new DeclaringProgram(Way.AGENT, folder).build(Models.behindFacade("Lending"), LINES);
        Models.addJdbc(folder);

        assertThat(program.run(true, "5")).isEqualTo(EXACT);
        assertThat(program.run(true, "3", "shared", "8")).isEqualTo(EXACT);
    }

    @Test
    void storedName_mustStayDeclared_orBecomeAFormerName() throws Exception {
        String source = Models.behindFacade("Lending");
        String renamed = source.replace("ADMIN", "OWNER");
        DeclaringProgram program = new DeclaringProgram(Way.BUILD, folder).build(source, LINES);
        assertThat(program.problems())
                .as("a declared lambda ends the warning about its field")
                .isEmpty();
        assertThat(program.run(false, "4")).isEqualTo(EXACT);

        List<String> undeclared =
                LINES.stream().filter(each -> !each.endsWith("Roles")).toList();
        assertThat(program.build(source, undeclared).run(false, "1"))
                .contains("StateRecoveryException", "com.acme.Roles.", "reknit/constants does not declare");
        assertThat(program.build(renamed, LINES).run(false, "check"))
                .contains("FAIL  rejected:com.acme.Facade", "com.acme.Roles.ADMIN, which no longer exists");

        // Neither the later name of an object nor a value of the JDK was stored.
        String migrated = renamed.replace("static final Role OWNER", "@FormerNames(\"ADMIN\") static final Role OWNER")
                .replace("DEFAULT", "USUAL")
                .replace("FEE = java.math.BigDecimal.ONE", "FEE = java.math.BigDecimal.TEN");
        assertThat(program.build(migrated, LINES).run(true, "check", "4"))
                .contains("com.acme.Roles.GUEST")
                .endsWith(EXACT);
        assertThat(program.run(true, "1")).isEqualTo(EXACT);
    }

    @Test
    void storeWithCopies_isContinued_andEqualKeysAreToldApart() throws Exception {
        DeclaringProgram program = new DeclaringProgram(Way.BUILD, folder).build(RATES, List.of());
        assertThat(program.run(true, "HOME", "STANDARD")).isEqualTo("[] [] 0");

        program.build(RATES, List.of("reknit/constants = com.acme.Rates$Known"));
        assertThat(program.run(true, "-STANDARD", "HOME")).isEqualTo("[false] [1] 1");
        assertThat(program.run(true, "swap", "home")).isEqualTo("[false] [2] 0");
        assertThat(program.run(true)).isEqualTo("[true] [3] 0");
    }

    @Test
    void copiesThatFinalFieldsLeadTo_areTheConstants_beforeAndAfterTheirDeclaration() throws Exception {
        DeclaringProgram program = new DeclaringProgram(Way.BUILD, folder).build(TARIFFS, List.of());
        assertThat(program.run(true)).isEqualTo("19 [1, 1, 1, 1, 1] true");
        assertThat(program.run(true)).isEqualTo("19 [2, 2, 2, 2, 2] true");

        assertThat(program.build(TARIFFS, KNOWN).run(true)).isEqualTo("19 [3, 3, 3, 3, 3] true");
        assertThat(program.run(true)).isEqualTo("19 [4, 4, 4, 4, 4] true");
    }

    @Test
    void copyOfAnEditedConstant_keepsItsData() throws Exception {
        DeclaringProgram program = new DeclaringProgram(Way.BUILD, folder).build(TARIFFS, List.of());
        assertThat(program.run(true)).isEqualTo("19 [1, 1, 1, 1, 1] true");

        String edited = TARIFFS.replace("abs(19)", "abs(21)").replace("Rate(0)", "Rate(1)");
        assertThat(program.build(edited, KNOWN).run(true)).isEqualTo("19 [1, 2, 1, 1, 2, 1, 1, 1] true");
    }

    @Test
    void objectThatTheStoreTellsFromAConstant_staysDistinct() throws Exception {
        String distinct = TARIFFS.replace("usual = Known.STANDARD", "usual = new Rate(19)");
        DeclaringProgram program = new DeclaringProgram(Way.BUILD, folder).build(distinct, KNOWN);
        assertThat(program.run(true)).isEqualTo("19 [1, 1, 1, 1, 1, 0] true");

        assertThat(program.build(TARIFFS, KNOWN).run(true)).isEqualTo("19 [2, 2, 2, 2, 2, 0] true");
    }

    @Test
    void constantAssignedAfterTheDurableObject_isNamed() throws Exception {
        DeclaringProgram program =
                new DeclaringProgram(Way.BUILD, folder).build("""
                public class Application {
                    @Checkpointed static class Slot {
                        Object held;
                        @Journaled void hold(Object value) { held = value; }
                    }
                    static final Slot SLOT = new Slot();
                    static final Runnable LATE = () -> {};
                    public static void main(String[] arguments) {
                        SLOT.hold(LATE);
                        System.out.println("saved");
                        Runtime.getRuntime().halt(0);
                    }
                }""", List.of("reknit/constants = com.acme.Application"));

        assertThat(program.run(true)).isEqualTo("saved");
        assertThat(program.run(true)).contains("Application.LATE, which is null. Assign it before");
    }

    @Test
    void internedObjectsWithoutEquals_areReported() throws Exception {
        DeclaringProgram program = new DeclaringProgram(Way.BUILD, folder).build("""
                @Checkpointed public class Board {
                    static final class Point { static Point[][] all; final int x = 0; }
                    static final class Tag { static final Map<String, Tag> BY_NAME = new HashMap<>(); final String name = ""; }
                    static final class Side { static final Side LEFT = new Side(); static final Side[] ALL = {LEFT}; }
                    record Size(int value) { static final Size[] SMALL = {new Size(0)}; }
                    static final class Stone { static final Comparator<Stone> ORDER = (a, b) -> 0; int age; }
                    enum Color { BLACK }
                    Point point;
                    Tag tag;
                    Side side;
                    Size size;
                    Stone stone;
                    Color color;
                }""", List.of());

        assertThat(program.problems())
                .allMatch(each -> each.code() == WeaveCode.STATE_CONSTANT_UNEQUAL)
                .satisfiesExactly(
                        each -> assertThat(each.message()).contains("Point.all", "StateCodec"),
                        each -> assertThat(each.message()).contains("Tag.BY_NAME"));
    }

    @Test
    void declarationsWithoutEffect_andMutableConstants_areReported() throws Exception {
        DeclaringProgram program = new DeclaringProgram(Way.BUILD, folder)
                .build(
                        """
                @Checkpointed public class Bank {
                    static class Account { int balance; }
                    static final Account FEES = new Account();
                    static final String NAME = "bank";
                    Account last = FEES;
                    @Journaled void charge() { last.balance++; }
                }""",
                        List.of(
                                "reknit/constants = com.acme.Bank.FEES, com.acme.Bank.NAME, com.acme.Bank.last, com.acme.Gone"));

        assertThat(program.problems().stream().filter(each -> each.code() == WeaveCode.CONSTANT_UNMATCHED))
                .hasSize(3);
        assertThat(program.problems().stream().filter(each -> each.code() != WeaveCode.CONSTANT_UNMATCHED))
                .singleElement()
                .satisfies(each -> assertThat(each.message()).contains("changes of balance are lost"));
    }
}
