package dev.reknit.libraries;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.reknit.launcher.SlowExcept;
import dev.reknit.libraries.Program.Way;
import dev.reknit.samples.postgres.PostgresDatabase;
import dev.reknit.samples.postgres.PostgresServer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Constants keep their identity without a declaration, and an edit of a constant changes no stored object. */
@Tag("integration")
class ConstantsTest {
    private static final String SHOP = """
            final class Rate {
                static final Rate STANDARD = new Rate(19);
                static final Rate ZERO = new Rate(0);
                final int percent;
                Rate(int percent) { this.percent = percent; }
                @Override public boolean equals(Object other) { return other instanceof Rate r && r.percent == percent; }
                @Override public int hashCode() { return percent; }
            }
            final class Status {
                static final Status SHUT = new Status("shut", Set.of());
                static final Status HELD = new Status("held", Set.of());
                static final Status LOST = new Status("lost", Set.of());
                static final Status OPEN = new Status("open", Set.of(SHUT, HELD, LOST));
                final String label;
                final Set<Status> next;
                Status(String label, Set<Status> next) { this.label = label; this.next = next; }
            }
            final class Role { final String name; Role(String name) { this.name = name; } }
            class Roles { static final Role ADMIN = new Role("admin"); static final Role GUEST = new Role("guest"); }
            final class Unit implements java.io.Serializable {
                static final Map<Object, Unit> ALL = new HashMap<>();
                final List<String> names;
                Unit(List<String> names) { this.names = names; }
                static Unit of(String... names) { return ALL.computeIfAbsent(List.of(names), any -> new Unit(new ArrayList<>(List.of(names)))); }
                private Object readResolve() { return of(names.toArray(String[]::new)); }
            }
            final class Copied implements java.io.Serializable {
                final int size;
                Copied(int size) { this.size = size; }
                private Object readResolve() { return new Copied(size); }
            }
            @Checkpointed public class Shop {
                Rate rate; Rate free; Status status; Role own; Role first; Copied copied; int calls;
                final Set<Role> roles = new HashSet<>();
                final Map<Unit, Integer> stock = new HashMap<>();
                @Journaled void open() {
                    rate = Rate.STANDARD; free = Rate.ZERO; status = Status.OPEN; copied = new Copied(7);
                    roles.add(first = Roles.ADMIN); roles.add(own = new Role("admin"));
                }
                @Journaled void count() { calls++; stock.merge(Unit.of("kg"), 1, Integer::sum); }
                public static void main(String[] arguments) {
                    Shop shop = new Shop();
                    if (shop.rate == null) shop.open();
                    shop.count();
                    System.out.println(shop.rate.percent + " " + (shop.rate == Rate.STANDARD) + " " + (shop.free == Rate.ZERO)
                            + " | " + shop.status.label + " " + (shop.status == Status.OPEN)
                            + " | " + shop.first.name + " " + shop.roles.contains(Roles.ADMIN) + " " + shop.roles.contains(shop.first)
                            + " " + (shop.own == Roles.ADMIN) + " " + shop.roles.size()
                            + " | " + (shop.stock.get(Unit.of("kg")) == shop.calls) + " " + shop.copied.size);
                    if (arguments.length == 0) Runtime.getRuntime().halt(0);
                }
            }""";

    private static final String SAME = "19 true true | open true | admin true true false 2 | true 7";

    @TempDir
    Path folder;

    private DeclaringProgram started(Way way) throws Exception {
        DeclaringProgram program = new DeclaringProgram(way, folder).build(SHOP, List.of());
        assertThat(program.problems()).noneMatch(each -> each.message().contains("copy"));
        assertThat(program.run(false)).isEqualTo(SAME);
        return program;
    }

    @ParameterizedTest
    @EnumSource
    @SlowExcept(1)
    void unchangedData_keepsTheIdentity_alsoBesideAnAddedFieldOrAFormerName(Way way) throws Exception {
        DeclaringProgram program = started(way);
        assertThat(program.run(true, "checkpoint")).isEqualTo(SAME);

        program.build(
                SHOP.replace("final String label;", "final String label; final long added = System.nanoTime();")
                        .replace("ADMIN", "OWNER")
                        .replace("static final Role OWNER", "@FormerNames(\"ADMIN\") static final Role OWNER"),
                List.of());
        assertThat(program.run(false)).isEqualTo(SAME);
    }

    @Test
    void inPostgres_editedConstants_leaveTheStoredData() throws Exception {
        assumeTrue(PostgresServer.isExpected());
        Models.addJdbc(folder);
        Files.delete(folder.resolve("classes/module-info.class"));
        try (PostgresDatabase database = new PostgresDatabase()) {
            Files.write(
                    folder.resolve("reknit.properties"),
                    List.of(
                            "reknit.store.default.type = jdbc",
                            "reknit.store.default.url = " + database.url(),
                            "reknit.store.default.shared = on"));
            editedConstants_leaveTheStoredData();
        }
    }

    @Test
    void editedConstants_leaveTheStoredData() throws Exception {
        DeclaringProgram program = started(Way.BUILD)
                .build(
                        SHOP.replace("Rate(19)", "Rate(21)")
                                .replace("= new Role(\"admin\"); static", "= new Role(\"root\"); static"),
                        List.of());

        String kept = "19 false true | open true | admin false true false 2 | true 7";
        assertThat(program.run(false)).isEqualTo(kept);
        assertThat(program.run(true)).isEqualTo(kept);
    }

    @Test
    void editedConstantWithoutEquals_isRejected_untilItIsDeclared() throws Exception {
        String edited = SHOP.replace("\"open\"", "\"Open\"");
        String line = "reknit/constants = com.acme.Status.OPEN";
        DeclaringProgram program = started(Way.BUILD);

        assertThat(program.build(edited, List.of()).run(false)).contains("StateRecoveryException", line);
        assertThat(program.build(edited, List.of(line)).run(false)).isEqualTo(SAME.replace("open", "Open"));
    }

    @Test
    void holderWhoseInitializerHasEffects_isNotInitialized_andIsReported() throws Exception {
        DeclaringProgram program = new DeclaringProgram(Way.BUILD, folder)
                .build(
                        SHOP
                                + "class Tool { static final Role CLERK = new Role(\"clerk\"); static { System.out.println(\"tool\"); } }",
                        List.of());

        assertThat(program.problems())
                .anyMatch(each -> each.message().contains("reknit/constants = com.acme.Tool.CLERK"));
        assertThat(program.run(false)).isEqualTo(SAME);
    }
}
