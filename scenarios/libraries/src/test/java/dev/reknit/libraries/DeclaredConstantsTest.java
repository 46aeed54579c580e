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

    /** Each argument puts a key, or with a minus removes it. A final field holds a key, and keeps its stored copy. */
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
                    System.out.println(rates.byZone.keySet().stream().map(each -> each == Known.HOME).toList() + " "
                            + rates.byZone.values() + " " + rates.byRate.size());
                    for (String each : steps) rates.step(each);
                    Runtime.getRuntime().halt(0);
                }
            }""";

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
        List<String> lines = new ArrayList<>();
        program.problems().forEach(each -> lines.addAll(linesIn(each.line())));

        assertThat(program.problems()).allMatch(each -> each.code() == WeaveCode.STATE_CONSTANT_UNEQUAL);
        assertThat(linesIn(program.run(false, "1")))
                .containsExactlyInAnyOrder(
                        "reknit/constants = com.acme.Policy.FEW_BOOKS",
                        "reknit/constants = com.acme.Policy.EVEN_BOOKS",
                        "reknit/constants = com.acme.Patron.IS_RARE");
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
        assertThat(program.run(true, "swap", "home")).isEqualTo("[false] [2] 1");
        assertThat(program.run(true)).isEqualTo("[true] [3] 1");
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
