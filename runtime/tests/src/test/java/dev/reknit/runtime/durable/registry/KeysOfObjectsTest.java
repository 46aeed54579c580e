package dev.reknit.runtime.durable.registry;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.reknit.Checkpointed;
import dev.reknit.JournalMode;
import dev.reknit.Journaled;
import dev.reknit.OnDivergence;
import dev.reknit.StateRecoveryException;
import dev.reknit.runtime.durable.Checkpoints;
import dev.reknit.runtime.durable.World;
import dev.reknit.runtime.event.StoreCode;
import dev.reknit.testkit.crash.SimulatedDisk;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Recovered maps and sets find their keys, even if the hash code or order of a key depends on state that is recovered
 * later. Keys that have become equal are reported or rejected.
 */
class KeysOfObjectsTest {
    private static final int MANY = 20_000;

    private final SimulatedDisk disk = new SimulatedDisk();

    static final class Person {
        private final Set<Person> friends = new HashSet<>();
        private final Map<Person, Set<Person>> groups = new HashMap<>();
        private int id;

        Person(int id) {
            this.id = id;
        }

        @Override
        public boolean equals(Object other) {
            return other instanceof Person person && person.id == id;
        }

        @Override
        public int hashCode() {
            return id;
        }
    }

    @Checkpointed(name = "people", journal = JournalMode.CALLS, onDivergence = OnDivergence.REFUSE)
    static final class People {
        private final List<Person> all = new ArrayList<>();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    @org.junit.jupiter.api.Tag("integration")
    void longChainOfSets_isRecovered(boolean byMaps) {
        try (World ignored = new World(disk)) {
            People people = new People();
            people.all.add(new Person(0));
            for (int i = 1; i < MANY; i++) {
                Person before = people.all.get(i - 1);
                Person next = new Person(i);
                people.all.add(next);
                if (byMaps) {
                    before.groups.put(next, new HashSet<>(Set.of(before, next)));
                } else {
                    before.friends.add(next);
                    next.friends.add(before);
                }
            }
            Checkpoints.checkpoint(people);
        }
        try (World ignored = new World(disk)) {
            List<Person> all = new People().all;
            for (int i = 1; i < MANY; i++) {
                Person before = all.get(i - 1);
                assertThat((byMaps ? before.groups.get(all.get(i)) : before.friends).contains(all.get(i)))
                        .isTrue();
            }
        }
    }

    /** The elements are not otherwise reachable, so they are created when the map is filled. */
    @Test
    void setAsAMapValue_findsItsElementsAfterRecovery() {
        try (World ignored = new World(disk)) {
            People people = new People();
            people.all.add(new Person(1));
            people.all.get(0).groups.put(new Person(2), new HashSet<>(Set.of(new Person(3), new Person(4))));
            Checkpoints.checkpoint(people);
        }
        try (World ignored = new World(disk)) {
            Set<Person> group = new People().all.get(0).groups.get(new Person(2));
            assertThat(group.containsAll(List.of(new Person(3), new Person(4)))).isTrue();
        }
    }

    /** Its hash code depends on its last field, or on a set if that field is null. */
    static final class Node {
        private Object any = "";
        private Set<Node> parts = Set.of();
        private int id;

        Node(int id) {
            this.id = id;
        }

        @Override
        public boolean equals(Object other) {
            return other instanceof Node node && node.id == id && (id != 0 || node.parts.equals(parts));
        }

        @Override
        public int hashCode() {
            return id != 0 ? id : parts.hashCode();
        }
    }

    record Tagged(Set<Node> tags) {}

    /**
     * Where a node holds an immutable set or map of other nodes. Such a collection cannot be created empty and filled
     * later, so recovery needs its keys first.
     */
    enum Shape {
        FIELD,
        FINAL_FIELD,
        KEYS_OF_A_MAP,
        VALUE_OF_AN_OBJECT,
        WITHIN_KEYS,
        KEYS_THAT_LEAD_BACK,
        NEIGHBOURS;

        private static Set<Node> three(int id) {
            return Set.of(new Node(-id), new Node(-id - MANY), new Node(-id - 2 * MANY));
        }

        private static Set<Node> ofSets(int id) {
            return three(id).stream()
                    .map(each -> {
                        Node outer = new Node(0);
                        outer.parts = Set.of(each);
                        return outer;
                    })
                    .collect(Collectors.toUnmodifiableSet());
        }

        void make(Node node, List<Node> all) {
            switch (this) {
                case FIELD -> node.any = three(node.id);
                case FINAL_FIELD -> node.any = new Tagged(three(node.id));
                case KEYS_OF_A_MAP -> node.any = Map.of(new Node(-node.id), 1, new Node(node.id), 2);
                case VALUE_OF_AN_OBJECT -> node.any = new HashMap<>(Map.of(node, three(node.id)));
                case WITHIN_KEYS -> node.any = ofSets(node.id);
                case KEYS_THAT_LEAD_BACK -> {
                    node.parts = three(node.id);
                    node.parts.forEach(each -> each.any = all);
                }
                case NEIGHBOURS -> node.parts = Set.of(node, next(node, all), all.get((node.id + 1) % all.size()));
            }
        }

        private static Node next(Node node, List<Node> all) {
            return all.get(node.id % all.size());
        }

        boolean isWhole(Node node, List<Node> all) {
            return switch (this) {
                case FIELD -> three(node.id).equals(node.any) && ((Set<?>) node.any).containsAll(three(node.id));
                case FINAL_FIELD -> ((Tagged) node.any).tags().containsAll(three(node.id));
                case KEYS_OF_A_MAP -> ((Map<?, ?>) node.any).containsKey(new Node(-node.id));
                case VALUE_OF_AN_OBJECT -> ((Set<?>) ((Map<?, ?>) node.any).get(node)).containsAll(three(node.id));
                case WITHIN_KEYS -> ((Set<?>) node.any).containsAll(ofSets(node.id));
                case KEYS_THAT_LEAD_BACK -> node.parts.containsAll(three(node.id));
                case NEIGHBOURS -> node.parts.containsAll(List.of(node, next(node, all)));
            };
        }
    }

    @Checkpointed(name = "nodes", journal = JournalMode.CALLS, onDivergence = OnDivergence.REFUSE)
    static final class Nodes {
        private final List<Node> all = new ArrayList<>();
    }

    @ParameterizedTest
    @EnumSource
    void manySetsThatCannotBeFilledLater_areRecovered(Shape shape) {
        try (World ignored = new World(disk)) {
            Nodes nodes = new Nodes();
            IntStream.rangeClosed(1, 2_000).forEach(id -> nodes.all.add(new Node(id)));
            nodes.all.forEach(each -> shape.make(each, nodes.all));
            Checkpoints.checkpoint(nodes);
        }
        try (World ignored = new World(disk)) {
            List<Node> all = new Nodes().all;
            assertThat(all).hasSize(2_000).allMatch(each -> shape.isWhole(each, all));
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void keysThatHaveBecomeEqual_areRejected(boolean ofMap) {
        try (World ignored = new World(disk)) {
            People people = new People();
            Person first = new Person(1);
            people.all.add(first);
            for (Person each : List.of(first, new Person(2))) {
                if (ofMap) {
                    first.groups.put(each, Set.of());
                } else {
                    first.friends.add(each);
                }
            }
            first.id = 2;
            Checkpoints.checkpoint(people);
        }
        try (World ignored = new World(disk)) {
            assertThatThrownBy(People::new)
                    .isInstanceOf(StateRecoveryException.class)
                    .hasMessageContaining(ofMap ? "HashMap" : "HashSet")
                    .hasMessageContaining("keys are equal now");
        }
    }

    static final class Tag {
        private final Set<Article> articles = new HashSet<>();
        private int id;

        @Override
        public boolean equals(Object other) {
            return other instanceof Tag tag && tag.id == id;
        }

        @Override
        public int hashCode() {
            return id;
        }
    }

    /** Its hash code depends on its tags, each of which holds it in a set. */
    static final class Article {
        private final Set<Tag> tags = new HashSet<>();
        private final boolean keepsHash;
        private transient int hash;

        Article(boolean keepsHash, Collection<Tag> tags) {
            this.keepsHash = keepsHash;
            this.tags.addAll(tags);
        }

        @Override
        public boolean equals(Object other) {
            return other instanceof Article article && article.tags.equals(tags);
        }

        @Override
        public int hashCode() {
            hash = keepsHash && hash == 0 ? 31 + tags.hashCode() : hash;
            return keepsHash ? hash : 31 + tags.hashCode();
        }
    }

    @Checkpointed(name = "site", journal = JournalMode.CALLS, onDivergence = OnDivergence.REFUSE)
    static final class Site {
        private final List<Article> articles = new ArrayList<>();
        private Map<Tag, Integer> ranks = new HashMap<>();
        private Queue<Tag> best = new PriorityQueue<>(new ByRank(ranks));
    }

    record ByRank(Map<Tag, Integer> ranks) implements Comparator<Tag> {
        @Override
        public int compare(Tag one, Tag other) {
            return ranks.get(one) - ranks.get(other);
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void keysWhoseHashAndOrderNeedOtherTables_areFound(boolean keepsHash) {
        try (World ignored = new World(disk)) {
            Site site = new Site();
            List<Tag> tags = Stream.generate(Tag::new).limit(30).toList();
            IntStream.range(0, 30).forEach(i -> tags.get(i).id = 100 * i + 1);
            for (int i = 0; i < 28; i++) {
                Article article = new Article(keepsHash, tags.subList(i, i + 3));
                article.tags.forEach(each -> each.articles.add(article));
                site.articles.add(article);
                site.ranks.put(tags.get(i), -i);
                site.best.add(tags.get(i));
            }
            Checkpoints.checkpoint(site);
        }
        try (World ignored = new World(disk)) {
            Site site = new Site();
            assertThat(site.articles)
                    .hasSize(28)
                    .allMatch(each ->
                            each.tags.stream().allMatch(tag -> tag.articles.contains(new Article(false, each.tags))));
            assertThat(Stream.generate(site.best::remove).limit(28).map(each -> -each.id))
                    .isSorted();
        }
    }

    static final class Task implements Comparable<Task> {
        private int rank;

        @Override
        public int compareTo(Task other) {
            return rank - other.rank;
        }
    }

    @Checkpointed(name = "board")
    static final class Board {
        private final Set<Task> sorted = new TreeSet<>();
        private final Map<Task, Integer> numbers = new TreeMap<>();

        @Journaled
        void add(int rank) {
            Task task = new Task();
            task.rank = rank;
            sorted.add(task);
            numbers.put(task, rank);
        }

        @Journaled
        void moveAndFail(Task task, int rank) {
            task.rank = 0;
            sorted.remove(task);
            numbers.remove(task);
            task.rank = rank;
            sorted.add(task);
            numbers.put(task, rank);
            throw new IllegalStateException("failed");
        }
    }

    /** The fields of the key are rolled back after the trees. */
    @ParameterizedTest
    @ValueSource(ints = {2, 100})
    void treesWhoseKeyAFailedCallHasChanged_regainTheirOrder(int rank) {
        try (World ignored = new World(disk)) {
            Board board = new Board();
            IntStream.range(0, 5).forEach(board::add);
            Task first = board.sorted.iterator().next();
            assertThatThrownBy(() -> board.moveAndFail(first, rank))
                    .hasMessage("failed")
                    .hasNoSuppressedExceptions();
            assertThat(board.sorted.stream().map(each -> each.rank)).containsExactly(0, 1, 2, 3, 4);
            assertThat(board.numbers.values()).containsExactly(0, 1, 2, 3, 4);
        }
    }

    @Checkpointed(name = "words")
    static final class Words {
        private final Set<String> all;

        Words(boolean ignoresCase) {
            all = new TreeSet<>(ignoresCase ? String.CASE_INSENSITIVE_ORDER : null);
        }
    }

    @Test
    void keysThatANewComparatorConsidersEqual_areRejected_untilTheLossIsAccepted() {
        try (World ignored = new World(disk)) {
            Words words = new Words(false);
            words.all.addAll(List.of("a", "A"));
            Checkpoints.checkpoint(words);
        }
        try (World world = new World(disk)) {
            assertThatThrownBy(() -> new Words(true))
                    .isInstanceOf(StateRecoveryException.class)
                    .hasMessageContainingAll("java.util.TreeSet", "reknit.store.default.acceptLoss = words");
            assertThat(new Words(false).all).hasSize(2);
        }
        try (World world = new World(disk)) {
            world.environment().configuration().set("reknit.store.default.acceptLoss", "words");
            assertThat(new Words(true).all).hasSize(1);
            assertThat(world.value(StoreCode.RECOVERY_ENTRIES_DROPPED, "collections"))
                    .isEqualTo("java.util.TreeSet");
        }
    }

    /** Compares its names with or without case, like two versions of one class. */
    record Label(String name) {
        static volatile boolean ignoresCase;

        @Override
        public boolean equals(Object other) {
            return other instanceof Label label
                    && (ignoresCase ? name.equalsIgnoreCase(label.name) : name.equals(label.name));
        }

        @Override
        public int hashCode() {
            return name.length();
        }
    }

    @Checkpointed(name = "labels")
    static final class Labels {
        private Set<Label> set = Set.of();
        private Map<Label, Integer> map = Map.of();
    }

    @Test
    void recordsThatAnImmutableCollectionMerges_areRejected() {
        try (World ignored = new World(disk)) {
            Labels labels = new Labels();
            labels.set = Set.of(new Label("a"), new Label("A"));
            labels.map = Map.of(new Label("a"), 1, new Label("A"), 2);
            Checkpoints.checkpoint(labels);
        }
        Label.ignoresCase = true;
        try (World ignored = new World(disk)) {
            assertThatThrownBy(Labels::new).hasMessageContaining("java.util.Map.of, java.util.Set.of");
        } finally {
            Label.ignoresCase = false;
        }
    }
}
