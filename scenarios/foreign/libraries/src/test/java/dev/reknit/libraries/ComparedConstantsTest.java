package dev.reknit.libraries;

import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.libraries.Program.Way;
import dev.reknit.weaver.check.Problem;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** A constant that code compares by {@code ==} is itself after a restart, or the build fails. */
@Tag("integration")
class ComparedConstantsTest {
    /** The placeholders are the classes, the type of the field, and the constant. */
    private static final String PROGRAM = """
            @Checkpointed public class Ticket {
                %1$s
                private %2$s status;
                @Journaled void open() { status = %3$s; }
                public static void main(String[] unused) {
                    Ticket ticket = new Ticket();
                    if (ticket.status == null) ticket.open();
                    System.out.println(Rules.isOpen(ticket.status));
                }
            }
            class Rules { static boolean isOpen(Object status) { Object open = Ticket.%3$s; return status == open; } }
            """;

    private static final String EQUALS =
            "@Override public boolean equals(Object o) { return o instanceof Role r && r.name.equals(name); }"
                    + " @Override public int hashCode() { return name.hashCode(); }";

    @TempDir
    Path folder;

    static Stream<Arguments> constants() {
        String role = "static final class Role { %s String name; Role(String name) { this.name = name; } %s }";
        String own = "static final Role ADMIN = new Role(\"admin\");";
        String holder = "static class Roles { " + own + " }";
        return Stream.of(
                Arguments.of("record Role(String name) { " + own + " }", "Role.ADMIN", true),
                Arguments.of("record Role(String name) {}" + holder, "Roles.ADMIN", true),
                Arguments.of(role.formatted("final", EQUALS) + holder, "Roles.ADMIN", true),
                Arguments.of(role.formatted("", own), "Role.ADMIN", true),
                Arguments.of(role.formatted("final", own), "Role.ADMIN", false),
                Arguments.of(role.formatted("final", own + EQUALS), "Role.ADMIN", false),
                Arguments.of(role.formatted("final", "") + holder, "Roles.ADMIN", false),
                Arguments.of("enum Role { ADMIN }", "Role.ADMIN", false));
    }

    @ParameterizedTest
    @MethodSource("constants")
    void comparedConstant_isItself_orIsRefusedWithTheLineThatMakesItSo(
            String classes, String constant, boolean isCopied) throws Exception {
        String source = PROGRAM.formatted(classes, "Role", constant);
        DeclaringProgram program = new DeclaringProgram(Way.BUILD, folder).build(source, List.of());
        List<String> errors = errors(program);
        assertThat(errors).hasSize(isCopied ? 1 : 0).allMatch(each -> each.contains("Rules.isOpen compares by =="));

        program.build(
                source,
                errors.stream()
                        .map(each -> each.substring(each.indexOf("reknit/constants = ")))
                        .toList());

        assertThat(errors(program)).isEmpty();
        assertThat(List.of(program.run(true), program.run(true))).containsOnly("true");
    }

    @Test
    void equals_andAPrivateMarkerThatIsNeverStored_needNothing() throws Exception {
        DeclaringProgram program = new DeclaringProgram(Way.BUILD, folder).build("""
                @Checkpointed public class Till {
                    record Money(long cents) { static final Money ZERO = new Money(0); }
                    private static final Money MISSING = new Money(-1);
                    private Map<String, Money> byName = new HashMap<>();
                    private Money find(String name) { return byName.getOrDefault(name, MISSING); }
                    @Journaled boolean open(String name) {
                        if (find(name) == MISSING) byName.put(name, Money.ZERO);
                        return byName.get(name).equals(Money.ZERO);
                    }
                    public static void main(String[] unused) { System.out.println(new Till().open("ann")); }
                }""", List.of());

        assertThat(errors(program)).isEmpty();
        assertThat(List.of(program.run(true), program.run(true))).containsOnly("true");
    }

    @Test
    void innerClass_isRefusedOnlyIfItKeepsItsOuterInstance() throws Exception {
        String source = """
                public class Shop {
                    int price = 1;
                    @Checkpointed class Cart { int total; @Journaled int add() { return total += price; } }
                    void main() { System.out.println(new Cart().add()); }
                }""";
        DeclaringProgram program = new DeclaringProgram(Way.BUILD, folder).build(source, List.of());
        assertThat(errors(program)).singleElement().asString().contains("declare it static");

        program.build(source.replace("+= price", "+= 1"), List.of());

        assertThat(List.of(program.run(true), program.run(true))).containsExactly("1", "2");
    }

    private static List<String> errors(DeclaringProgram program) {
        return program.problems().stream()
                .filter(each -> each.severity() == Problem.Severity.ERROR)
                .map(Problem::line)
                .toList();
    }
}
