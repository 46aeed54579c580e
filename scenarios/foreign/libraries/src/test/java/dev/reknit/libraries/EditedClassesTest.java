package dev.reknit.libraries;

import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.libraries.Program.Way;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Stored data survives edits of its classes, or the problem is reported. The tests run two versions of a project on one
 * store. In the sources, {@code [[a|b]]} is {@code a} in the first version, and {@code b} in the second.
 */
@Tag("integration")
class EditedClassesTest {
    private static final String MAIN = "com.acme.app.Main";
    private static final String EVENT = "package com.acme.domain; public interface Event { }";
    private static final String PAID = """
            package com.acme.domain;
            [[|@FormerNames("com.acme.domain.Paid")]]
            public class [[Paid|Settled]] implements Event {
                int cents = 7;
                public String toString() { return "paid " + cents; }
            }
            """;
    private static final String REFACTORED = """
            package com.acme.app;
            public class Main {
                static void print(java.util.function.Supplier<Object> call) {
                    try { System.out.println(call.get()); } catch (RuntimeException e) { System.out.println(e); }
                }
                public static void main(String[] arguments) {
                    print(() -> new Events().step());
                    print(() -> new Ids().step());
                    print(() -> new Users().step());
                    print(() -> new Tasks().step());
                    print(() -> new Doubts().step());
                    print(() -> new Dice().step());
                    print(() -> new Untyped().step());
                    print(() -> new Refused().[[step()|count]]);
                    print(() -> new Bags().step());
                    print(() -> new Cursor().step());
                    Runtime.getRuntime().halt(0);
                }
            }
            @Checkpointed class Events {
                final List<com.acme.domain.Event> all = new ArrayList<>();
                @Journaled String step() { [[all.add(new com.acme.domain.Paid());|]] return "" + all; }
            }
            [[class Id { int n; final List<String> tags; Id(int n, List<String> t) { this.n = n; tags = t; } }|
            record Id(List<String> tags, long n) { Id(int n, List<String> t) { this(List.copyOf(t), n); } }]]
            [[class Code { final String text; Code(String t) { text = t; } }|record Code(String text) { }]]
            [[class Bag { final List<String> all; Bag(List<String> a) { all = a; } }|record Bag(List<String> all) { }]]
            @Checkpointed class Bags {
                final Bag bag = new Bag(new ArrayList<>());
                @Journaled int step() { bag.[[all|all()]].add("a"); return bag.[[all|all()]].size(); }
            }
            @Checkpointed class Cursor {
                final Id id = new Id(0, List.of());
                @Journaled int step() { [[id.n++;|]] return 1; }
            }
            @Checkpointed(recoverFinals = true) class Ids {
                final Id first = new Id(0, List.of());
                final Map<Code, Id> all = new HashMap<>();
                @Journaled String step() {
                    [[first.n++; all.put(new Code("a"), new Id(5, new ArrayList<>(List.of("t"))));|]]
                    return first + " " + all.get(new Code("a"));
                }
            }
            class User {
                [[|@Ephemeral]] String password;
                [[|boolean visible = true; String note; Set<String> watchers = new HashSet<>(); int rank = 1;]]
                [[|@AfterRecovery private void rank() { rank = 1; visible = true; watchers = new HashSet<>(); }]]
            }
            @Checkpointed class Users {
                User user = new User();
                int count;
                @Journaled String step() { [[if (count == 0) user.password = "secret";|]] count++; return user.password; }
            }
            @Checkpointed class Tasks {
                [[Set<String> open = new HashSet<>()|List<String> open = new ArrayList<>()]];
                @Journaled boolean step() { return open.add("a"); }
            }
            @Checkpointed class Doubts {
                private Exception lastFailure;
                final List<Exception> failures = new ArrayList<>();
                int count;
                @Journaled int step() { return ++count; }
            }
            @Checkpointed class Dice {
                private java.security.SecureRandom optional, reset = new java.security.SecureRandom();
                int count;
                Dice() { if (count > 0) optional = new java.security.SecureRandom(); reset = null; }
                @Journaled int step() { return ++count; }
            }
            @Checkpointed(journal = JournalMode.CALLS) class Untyped {
                final Map<Class<?>, Integer> counts = new HashMap<>();
                final Map<String, Object> values = new HashMap<>();
                @Journaled int step() { values.put("" + values.size(), new Exception()); return values.size(); }
            }
            @Checkpointed class Refused {
                [[|final Exception failure = new Exception();]]
                int count;
                @Journaled int step() { return ++count; }
            }
            """;
    private static final String SORTED = """
            package com.acme.app;
            @Checkpointed
            public class Main {
                record Job(int due) { }
                record Flip(Comparator<Job> order) implements Comparator<Job> {
                    public int compare(Job a, Job b) { return order.compare(b, a); }
                }
                static final Comparator<Job> LATEST = Comparator.comparingInt(Job::due).reversed()[[|TIE]];
                static class Part {
                    final Set<Job> constant = new TreeSet<>(LATEST);
                    final Queue<Job> queue = new PriorityQueue<>(Comparator.comparingInt(Job::due).reversed()[[|TIE]]);
                    final Set<Job> shorter = new TreeSet<>(Comparator.comparingInt(Job::due).reversed()[[TIE|]]);
                    // MORE
                }
                final Set<Job> own = new TreeSet<>(Comparator.comparingInt(Job::due).reversed()[[|TIE]]);
                Part part;
                final List<Collection<Job>> all = new ArrayList<>();
                @Journaled void add() {
                    if (part == null) {
                        part = new Part();
                        all.addAll(List.of(own, part.constant, part.queue, part.shorter /* ALL */));
                    }
                    all.forEach(each -> each.addAll(List.of(new Job(each.size() + 1), new Job(each.size() + 2))));
                }
                public static void main(String[] arguments) {
                    Main main = new Main();
                    if (arguments.length == 0) main.add();
                    System.out.println(main.all.stream().map(each -> each.iterator().next().due()).distinct().toList());
                    Runtime.getRuntime().halt(0);
                }
            }
            """.replace("TIE", ".thenComparing(Job::toString)");

    @TempDir
    Path folder;

    static Stream<Way> ways() {
        return Stream.of(Way.values()).limit(Boolean.getBoolean("reknit.slow") ? 2 : 1);
    }

    @ParameterizedTest
    @MethodSource("ways")
    void refactorings_keepTheData_orAreReported(Way way) throws Exception {
        Project first = refactored(way, 1);
        assertThat(first.problems()).noneMatch(each -> each.startsWith("ERROR"));
        assertThat(first.runDespiteErrors(MAIN)).endsWith("secret", "true", "1", "1", "1", "1", "1", "1");

        Project second = refactored(way, 2);
        List<String> output = second.runDespiteErrors(MAIN);

        assertThat(output).startsWith("[paid 7]", "Id[tags=[], n=1] Id[tags=[t], n=5]", "null");
        assertThat(output.get(3)).as("added again to the converted list").isEqualTo("true");
        assertThat(output.subList(4, 7)).containsOnly("2");
        assertThat(output.get(7)).contains("Refused was not constructed", "Refused.failure");
        assertThat(output.get(8)).isEqualTo("2");
        assertThat(output.get(9)).isEqualTo("1");
        assertThat(second.log()).doesNotContain("RECOVERY_FIELDS_UNSET");
        first.options("-Dreknit.store.default.acceptLoss="
                + "#note,#visible,#watchers,#rank".replace("#", "com.acme.app.User."));
        assertThat(first.runDespiteErrors(MAIN).get(2))
                .as("the erased password")
                .isEqualTo("null");
    }

    @ParameterizedTest
    @MethodSource("ways")
    void editedComparators_keepTheirDirection(Way way) throws Exception {
        String source = SORTED.replace("/* ALL */", ", part.flipped, part.nulls, new TreeSet<>(LATEST)")
                .replace("// MORE", """
            final Set<Job> flipped = new TreeSet<>(new Flip((a, b) -> a.due() - b.due())[[|.thenComparing(Job::due)]]);
            final Set<Job> nulls = new TreeSet<>(Comparator.nullsFirst(
                    Collections.<Job>reverseOrder((a, b) -> a.due() - b.due()))[[|.thenComparing(Job::due)]]);
            """);
        Project first = new Project(way, folder).module(version(source, 1));
        Project second = new Project(way, folder).module(version(source, 2));

        assertThat(first.run(MAIN)).containsExactly("[2]");
        assertThat(second.run(MAIN)).containsExactly("[4]");
        assertThat(first.run(MAIN)).containsExactly("[6]");
        assertThat(first.log() + second.log()).doesNotContain("WARN");
    }

    @ParameterizedTest
    @MethodSource("ways")
    void wrapper_isSavedAgainAfterRecovery_andAsDataInStateThatIsNotExclusive(Way way) throws Exception {
        Project project = new Project(way, folder).module("""
            package com.acme.app;
            import dev.reknit.runtime.encoding.types.*;
            import dev.reknit.runtime.encoding.write.*;
            @Checkpointed public class Main {
                record Flip(Comparator<Integer> order) implements Comparator<Integer> {
                    public int compare(Integer a, Integer b) { return order.compare(b, a); }
                }
                static final Comparator<Integer> DOWN = new Flip((a, b) -> a - b);
                static class Part { final Set<Integer> one = new TreeSet<>(DOWN), other = new TreeSet<>(DOWN); }
                Part part;
                @Journaled Object add() { if (part == null) part = new Part(); part.one.add(part.one.size()); return part.one; }
                public static void main(String[] arguments) {
                    System.out.println(new Main().add());
                    if (arguments.length > 0) {
                        ClassTable shared = new ClassTable();
                        shared.allow(StateTypes.ofDurable(Main.class, List.of(Part.class.getName(), Flip.class.getName())));
                        CallEncoding encoding = new CallEncoding(shared);
                        encoding.begin().putReference(DOWN);
                        encoding.end((object, number) -> false);
                        System.out.println(new String(shared.describe(0)).contains("Main$Flip"));
                        // Merged checkpoints list added elements last, which does not mean that the order was edited.
                        Set<Integer> read = new TreeSet<>(new Flip(((Flip) DOWN).order()));
                        read.add(1);
                        new dev.reknit.runtime.encoding.types.SavedOrders().check(read, 2);
                    }
                }
            }
            """);

        assertThat(project.run(MAIN, "share")).containsExactly("[0]", "true");
        assertThat(project.log()).doesNotContain("WARN");
        assertThat(project.run(MAIN)).containsExactly("[1, 0]");
    }

    /** The release ran the first version once. */
    @ParameterizedTest
    @MethodSource("ways")
    void comparatorNamesOfTheRelease_areRewrittenByACommit_andAnEarlierEditIsReported(Way way) throws Exception {
        EarlierStoresTest.unpack("5b2a88de-comparators", folder);
        Project first = new Project(way, folder).module(version(SORTED, 1));
        Project second = new Project(way, folder).module(version(SORTED, 2));

        second.run(MAIN, "read");
        assertThat(second.log()).contains("RECOVERY_ORDER_CHANGED");

        assertThat(first.run(MAIN)).containsExactly("[4]");
        assertThat(second.run(MAIN)).containsExactly("[6]");
        assertThat(first.log() + second.log()).doesNotContain("WARN");
    }

    /** A build indexes the module of the renamed class. In a nested jar, recovery searches beside its interface. */
    private Project refactored(Way way, int version) throws Exception {
        Project project = new Project(way, folder);
        return (way == Way.BUILD
                        ? project.module(EVENT).module(version(PAID, version))
                        : project.asBootJar().module(true, EVENT, version(PAID, version)))
                .module(version(REFACTORED, version));
    }

    private static String version(String source, int number) {
        return source.replaceAll("(?s)\\[\\[(.*?)\\|(.*?)]]", "$" + number);
    }
}
