package dev.reknit.manual;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.reknit.StateRecoveryException;
import dev.reknit.samples.postgres.PostgresDatabase;
import dev.reknit.testkit.SavedStore;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.api.io.TempDir;

/**
 * A field that changes between a list and a set keeps its elements and their order. It is rejected if a list has
 * duplicates, or another object refers to the collection too. The former version supplies the expected elements. In the
 * sources, {@code [[a|b]]} is {@code a} in the first version, and {@code b} in the second.
 */
@Tag("integration")
class ConvertedFieldsTest {
    private static final long SEED = Long.getLong("reknit.seed", 1);
    private static final int COUNT = Integer.getInteger("programs", Boolean.getBoolean("reknit.slow") ? 100 : 36);
    private static final List<String> LISTS = List.of(
            "new ArrayList<>(c)",
            "new LinkedList<>(c)",
            "new CopyOnWriteArrayList<>(c)",
            "new Vector<>(c)",
            "List.copyOf(c)",
            "Arrays.asList(c.toArray())",
            "Collections.synchronizedList(new ArrayList<>(c))",
            "Collections.unmodifiableList(new ArrayList<>(c))",
            "Collections.emptyList()");
    private static final List<String> SETS = List.of(
            "new HashSet<>(c)",
            "new LinkedHashSet<>(c)",
            "new TreeSet<>(c)",
            "new CopyOnWriteArraySet<>(c)",
            "Set.copyOf(c.subList(0, 1))",
            "ConcurrentHashMap.newKeySet()",
            "Collections.synchronizedSet(new TreeSet<>(c))",
            "Collections.unmodifiableSet(new LinkedHashSet<>(c))",
            "Set.of()");
    private static final List<String> HOLDERS = List.of(
            "class Part { TYPE all; Part(TYPE a) { all = a; } }",
            "class Part { final TYPE all; Part(TYPE a) { all = a; } }",
            "record Part(TYPE all) { }",
            "record Part(TYPE all) { Part { all = [[OLD|NEW]](all); } }");
    private static final String ITEM = """
            class Item implements Comparable<Item> {
                String name;
                Item(String name) { this.name = name; }
                public int compareTo(Item other) { return name.compareTo(other.name); }
                public boolean equals(Object other) { return compareTo((Item) other) == 0; }
                public int hashCode() { return name.hashCode(); }
                public String toString() { return name; }
            }
            """;
    private static final String CASE = """
            @Checkpointed class SELF {
                static HOLDER
                @Key final String id;
                Part part;
                Item declared;
                List<Object> alias;
                int count;
                SELF(String id) { this.id = id; }
                @Journaled void fill() {[[
                    List<Object> c = List.of(ELEMENT("m"), ELEMENT("z"), ELEMENT(THIRD));
                    part = new Part(CREATION);
                    ALIAS|]]
                }
                @Journaled void change() {
                    try {
                        part.all.add(ELEMENT("a" + count));
                        part.all.remove(ELEMENT("z"));
                        part.all.add(ELEMENT("z"));
                    } catch (UnsupportedOperationException unmodifiable) { }
                    count++;
                }
                @Checkpointed(readOnly = true) String text() { return count + " " + new ArrayList<>(part.all); }
                static SELF get() { return Checkpoints.get(SELF.class, "a", SELF::new); }
                static Object create() { get().fill(); return step(); }
                static Object step() { get().change(); return show(); }
                static Object show() { return get().text(); }
            }
            """;

    private static final List<Case> CASES = new ArrayList<>();
    private static Build first;
    private static Build second;

    @TempDir
    static Path folder;

    private record Case(String name, String source, boolean isRejected) {}

    @BeforeAll
    static void generate() throws IOException {
        System.out.println("-Dreknit.seed=" + SEED);
        Random random = new Random(SEED);
        IntStream.range(0, COUNT).forEach(each -> CASES.add(draw(each, random)));
        String source = ITEM + CASES.stream().map(Case::source).collect(Collectors.joining());
        first = RunningBuild.version(folder, source, 1);
        second = RunningBuild.version(folder, source, 2);
    }

    private static Case draw(int number, Random random) {
        boolean toSet = number % 2 == 0;
        int kind = number / 2 % LISTS.size();
        int holder = random.nextInt(HOLDERS.size());
        // The last kind of list is empty, and so cannot have a duplicate.
        boolean hasDuplicate = toSet && kind < 8 && number % 5 == 0;
        boolean hasAlias = kind < 4 && holder < 3 && number % 7 < 2;
        String source = CASE.replace("HOLDER", HOLDERS.get(holder))
                .replace("TYPE", toSet ? "[[List|Set]]<Object>" : "[[Set|List]]<Object>")
                .replace(toSet ? "OLD" : "NEW", "new ArrayList<>")
                .replace(toSet ? "NEW" : "OLD", "new LinkedHashSet<>")
                .replace("CREATION", (toSet ? LISTS : SETS).get(kind))
                .replace("ELEMENT", random.nextBoolean() ? "new Item" : "")
                .replace("THIRD", hasDuplicate ? "\"m\"" : "\"c\"")
                .replace("ALIAS", hasAlias ? "alias = new ArrayList<>(); alias.add(part.all);" : "")
                .replace("SELF", "Case" + number);
        return new Case("Case" + number, source, hasDuplicate || hasAlias);
    }

    @Test
    void folder_keepsElementsAndOrder_orIsRejectedAsTheCheckSays() throws Exception {
        Path store = folder.resolve("store");
        Map<Case, Object> expected = new HashMap<>();
        try (RunningBuild old = new RunningBuild(first, store)) {
            for (Case each : CASES) {
                expected.put(each, old.call(each.name, "create"));
            }
        }
        try (RunningBuild next = new RunningBuild(second, store)) {
            Class<?>[] classes = next.classes(CASES.stream().map(Case::name).toArray(String[]::new));
            SavedStore saved = SavedStore.in(store);
            for (String report : List.of(
                    RunningBuild.report(() -> saved.assertRecoverableBy(classes)),
                    RunningBuild.report(() -> saved.assertRecovers(classes)))) {
                assertThat(RunningBuild.failures(report))
                        .as(report)
                        .containsExactlyInAnyOrderElementsOf(CASES.stream()
                                .filter(Case::isRejected)
                                .map(each -> "rejected:" + each.name)
                                .toList());
            }
            for (Case each : CASES) {
                expected.put(each, continueIn(next, each, expected.get(each)));
            }
        }
        try (RunningBuild old = new RunningBuild(first, store)) {
            for (Case each : CASES) {
                assertThat(old.call(each.name, "show")).as(each.source).isEqualTo(expected.get(each));
            }
        }
    }

    @Test
    @EnabledIf("dev.reknit.samples.postgres.PostgresServer#isExpected")
    void rollingUpdate_convertsInBothDirections() throws Exception {
        try (PostgresDatabase database = new PostgresDatabase()) {
            Map<String, String> shared = Map.of("type", "jdbc", "url", database.url(), "shared", "on");
            try (RunningBuild old = new RunningBuild(first, shared);
                    RunningBuild next = new RunningBuild(second, shared)) {
                for (Case each : CASES) {
                    Object changed = continueIn(next, each, old.call(each.name, "create"));
                    assertThat(old.call(each.name, "show")).as(each.source).isEqualTo(changed);
                    continueIn(next, each, old.call(each.name, "step"));
                }
            }
        }
    }

    /** Returns the state after one more call. */
    private static Object continueIn(RunningBuild next, Case tested, Object expected) throws Exception {
        if (tested.isRejected) {
            assertThatThrownBy(() -> next.call(tested.name, "show"), "%s", tested.source)
                    .isInstanceOf(StateRecoveryException.class)
                    .hasMessageContainingAll("Part.all", "old type");
            return expected;
        }
        assertThat(next.call(tested.name, "show")).as(tested.source).isEqualTo(expected);
        return next.call(tested.name, "step");
    }

    @Test
    void sortedSetWhoseComparatorIsGone_isRejectedByCheckAndRecovery(@TempDir Path store) throws Exception {
        String source = """
                @Checkpointed class Ranks {
                    [[Set|List]]<Integer> all = [[new TreeSet<>((a, b) -> b - a)|new ArrayList<>()]];
                    @Journaled void add() { all.add(1); }
                    static void create() { new Ranks().add(); }
                }
                """;
        try (RunningBuild old = new RunningBuild(RunningBuild.version(folder, source, 1), store)) {
            old.call("Ranks", "create");
        }
        try (RunningBuild next = new RunningBuild(RunningBuild.version(folder, source, 2), store)) {
            assertThatThrownBy(() -> SavedStore.in(store).assertRecoverableBy(next.classes("Ranks")))
                    .hasMessageContainingAll("rejected:Ranks", "Ranks.all");
            assertThatThrownBy(() -> next.call("Ranks", "create")).isInstanceOf(StateRecoveryException.class);
        }
    }

    @Test
    void aliasesViewsAndHashCodes_surviveIfAllHoldersChange() throws Exception {
        String source = ITEM + """
                class Group {
                    [[List|Set]]<Item> items = new [[ArrayList|HashSet]]<>(List.of(new Item("b"), new Item("a")));
                    [[Set|List]]<Item> others = new [[LinkedHashSet|ArrayList]]<>(items);
                    final [[List|Set]]<Item> view = Collections.[[unmodifiableList|unmodifiableSet]](items);
                    public int hashCode() { return items.hashCode() + others.hashCode(); }
                }
                @Checkpointed class Club {
                    final Set<Group> groups = new HashSet<>();
                    final [[Set|List]]<String> tags = new [[HashSet|ArrayList]]<>();
                    [[Collection|Set]]<Item> same;
                    @Journaled void add() { Group g = new Group(); groups.add(g); same = g.items; }
                    @Journaled void tag(String tag) { tags.remove(tag); tags.add(tag); }
                    static void create() { Club c = new Club(); c.add(); for (int i = 0; i < 60; i++) c.tag("t" + i % 50); }
                    static Object show() {
                        Club club = new Club();
                        Group group = club.groups.iterator().next();
                        boolean isFound = club.groups.contains(group);
                        club.same.add(new Item("c"));
                        return isFound + " " + group.view + group.others + club.tags.size();
                    }
                }
                """;
        try (RunningBuild old = new RunningBuild(RunningBuild.version(folder, source, 1), folder.resolve("club"))) {
            old.call("Club", "create");
        }
        try (RunningBuild next = new RunningBuild(RunningBuild.version(folder, source, 2), folder.resolve("club"))) {
            assertThat(next.call("Club", "show")).isEqualTo("true [b, a, c][b, a]50");
        }
    }
}
