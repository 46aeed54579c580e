package dev.reknit.manual;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.reknit.StateRecoveryException;
import dev.reknit.samples.postgres.PostgresDatabase;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.api.io.TempDir;

/**
 * An edit that may mean two things is rejected until it is declared, and its harmless neighbours start. In the sources,
 * {@code [[a|b]]} is {@code a} in the first version, and {@code b} in the second.
 */
@Tag("integration")
class EditedDeclarationsTest {
    private static final String SHARED = """
            class Limit { final int max; int used; Limit(int max) { this.max = max; } }
            class Page { final int size = [[8|9]]; int read; }
            class Session { final UUID id; int hits; Session(UUID id) { this.id = id; } }
            class Ids { static String next() { return UUID.randomUUID().toString(); } }
            abstract class Entity { final UUID id = UUID.randomUUID(); }
            @Checkpointed abstract class Base { }
            enum Region { [[EU|@FormerNames("EU") EUROPE]], US }
            """;

    private static final String RATE = "final java.math.BigDecimal rate = new java.math.BigDecimal(\"[[0.19|0.21]]\");";

    private static final List<Case> CASES = List.of(
            rejected("Rate", RATE, "Rate.rate"),
            rejected("BesideAnId", "final UUID id = UUID.randomUUID();" + RATE, "field BesideAnId.rate another"),
            rejected("Part", "final Limit limit = new Limit([[3|4]]);", "Limit.max"),
            rejected("Choices", "final Set<String> all = Set.of(\"a\"[[|, \"b\"]]);", "Choices.all"),
            rejected("Loaded", "final String url = List.of(\"[[a|b]]\").get(0);", "@Ephemeral if it is a setting"),
            new Case("Setting", "", "", "[[|@Ephemeral]] " + RATE, "rate", "0.21", null),
            new Case("Data", "[[|(recoverFinals = true)]]", "", RATE, "rate", "0.19", null),
            new Case(
                    "Inlined",
                    "",
                    "",
                    "final int max = [[3|4]]; final Page page = new Page();",
                    "max + page.size",
                    "13",
                    null),
            kept(
                    "Unchanged",
                    "",
                    "final Limit limit = new Limit(3); final Set<String> all = Set.of(\"a\");",
                    "limit.max"),
            kept("Timed", "", "final long at = System.nanoTime(); final String text = \"at \" + at;", "text"),
            kept("Helped", "", "final String id = Ids.next();", "id"),
            kept("Given", "", "final Session session = new Session(UUID.randomUUID());", "session.id"),
            kept("Inherited", "extends Entity", "final String text = \"of \" + id;", "text + id"),
            kept("Derived", "extends Base", "final UUID id = UUID.randomUUID();", "id"),
            kept(
                    "Streamed",
                    "",
                    "final List<UUID> ids = java.util.stream.Stream.generate(UUID::randomUUID).limit(2).toList();",
                    "ids"),
            kept("Token", "", """
                    final String token;
                    { byte[] bytes = new byte[16]; new Random().nextBytes(bytes); token = Arrays.toString(bytes); }
                    """, "token"),
            rejected("Money", "[[long cents = 5|java.math.BigDecimal amount]];", "needs a conversion"),
            rejected("Time", "[[Date due = new Date(5)|java.time.Instant deadline]];", "Time.due"),
            rejected("Unrelated", "[[long cents = 5|String note]];", "Unrelated.cents"));

    @TempDir
    static Path folder;

    private static Build first;
    private static Build second;

    /**
     * @param expected what the second version shows; null for that of the first
     * @param rejection a part of the message; null if the second version starts
     */
    private record Case(
            String name,
            String attributes,
            String parent,
            String fields,
            String shown,
            String expected,
            String rejection) {
        String source() {
            return """
                    %2$s class %1$s %3$s {
                        %4$s
                        int calls;
                        @Journaled String call() { calls++; return String.valueOf(%5$s); }
                        static String use() { return Checkpoints.singleton(%1$s.class).call(); }
                    }
                    """.formatted(
                    name, parent.equals("extends Base") ? "" : "@Checkpointed" + attributes, parent, fields, shown);
        }
    }

    private static Case rejected(String name, String fields, String message) {
        return new Case(name, "", "", fields, "0", null, message);
    }

    private static Case kept(String name, String parent, String fields, String shown) {
        return new Case(name, "", parent, fields, shown, null, null);
    }

    @BeforeAll
    static void build() throws IOException {
        String source = SHARED
                + CASES.stream().map(Case::source).collect(Collectors.joining())
                + keyed("Renamed", "Region.values()[0]")
                + keyed("Untouched", "Region.US");
        first = RunningBuild.version(folder, source, 1);
        second = RunningBuild.version(folder, source, 2);
    }

    private static String keyed(String name, String key) {
        return """
                @Checkpointed class %1$s {
                    @Key final Region region;
                    int calls;
                    %1$s(Region region) { this.region = region; }
                    @Journaled int call() { return ++calls; }
                    static int use() { return Checkpoints.get(%1$s.class, %2$s).call(); }
                }
                """.formatted(name, key);
    }

    @Test
    void inAFolder() throws Exception {
        upgrade(Map.of("folder", folder.resolve("store").toString()));
    }

    @Test
    @EnabledIf("dev.reknit.samples.postgres.PostgresServer#isExpected")
    void inASharedStore() throws Exception {
        try (PostgresDatabase database = new PostgresDatabase()) {
            upgrade(Map.of("type", "jdbc", "url", database.url(), "shared", "on"));
        }
    }

    private static void upgrade(Map<String, String> store) throws Exception {
        Map<String, Object> before = new HashMap<>();
        try (RunningBuild old = new RunningBuild(first, store)) {
            for (Case each : CASES) {
                before.put(each.name, old.call(each.name, "use"));
            }
            old.call("Renamed", "use");
            old.call("Untouched", "use");
        }
        try (RunningBuild next = new RunningBuild(second, store)) {
            for (Case each : CASES) {
                if (each.rejection == null) {
                    assertThat(next.call(each.name, "use"))
                            .as(each.name)
                            .isEqualTo(each.expected == null ? before.get(each.name) : each.expected);
                } else {
                    assertRejected(next, each.name, each.rejection);
                }
            }
            assertRejected(next, "Renamed", "Restore the former name");
            assertThat(next.call("Untouched", "use")).isEqualTo(2);
        }
    }

    private static void assertRejected(RunningBuild build, String name, String message) {
        assertThatThrownBy(() -> build.call(name, "use"), name)
                .isInstanceOf(StateRecoveryException.class)
                .hasMessageContaining(message);
    }
}
