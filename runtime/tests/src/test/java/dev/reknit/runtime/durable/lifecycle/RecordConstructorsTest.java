package dev.reknit.runtime.durable.lifecycle;

import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.Checkpointed;
import dev.reknit.JournalMode;
import dev.reknit.Journaled;
import dev.reknit.OnDivergence;
import dev.reknit.runtime.durable.Checkpoints;
import dev.reknit.runtime.durable.World;
import dev.reknit.testkit.crash.SimulatedDisk;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Records whose constructors copy or validate their components receive them fully populated. */
class RecordConstructorsTest {
    /** The seed of a crash that loses everything that was not fsynced. */
    private static final long NOTHING_UNSAFE_KEPT = 0;

    private final SimulatedDisk disk = new SimulatedDisk();

    static final class Member {
        private int id;
        private @Nullable Object team;

        Member(int id) {
            this.id = id;
        }

        @Override
        public boolean equals(Object other) {
            return other instanceof Member member && member.id == id;
        }

        @Override
        public int hashCode() {
            return id;
        }

        @Override
        public String toString() {
            return id + (team == null ? "" : " in a team");
        }
    }

    record Team(Set<Member> members) {
        Team {
            members = new HashSet<>(members);
        }
    }

    record FixedTeam(Set<Member> members) {}

    record Words(List<String> all) {
        Words {
            all = new ArrayList<>(all);
        }
    }

    record Sorted(Map<String, Member> all) {
        Sorted {
            all = Collections.unmodifiableMap(new TreeMap<>(all));
        }
    }

    @SuppressWarnings("ArrayRecordComponent")
    record Numbers(long[] all) {
        Numbers {
            all = all.clone();
        }

        @Override
        public String toString() {
            return Arrays.toString(all);
        }
    }

    record Checked(Member member, List<String> words) {
        Checked {
            if (member.id == 0 || words.isEmpty()) {
                throw new IllegalArgumentException("empty");
            }
        }
    }

    record Counted(List<String> words, int count) {
        Counted {
            count = words.size();
        }
    }

    record Tree(List<Tree> children) {
        Tree {
            children = new ArrayList<>(children);
        }
    }

    @Checkpointed(name = "holder", journal = JournalMode.CALLS, onDivergence = OnDivergence.REFUSE)
    static final class Holder {
        private final List<Object> all = new ArrayList<>();

        @Journaled
        void add(Object one) {
            all.add(one);
        }

        @Journaled
        void extend(String word) {
            ((Words) all.get(0)).all().add(word);
        }
    }

    private static Team joined(int id) {
        Team team = new Team(Set.of(new Member(id)));
        team.members().forEach(each -> each.team = team);
        return team;
    }

    static Stream<Supplier<Object>> records() {
        return Stream.of(
                () -> new Team(Set.of(new Member(1), new Member(2))),
                () -> joined(1),
                () -> new Words(List.of("a", "b")),
                () -> new Sorted(Map.of("a", new Member(1))),
                () -> new Numbers(new long[] {1, 2}),
                () -> new Checked(new Member(1), new ArrayList<>(List.of("a"))),
                () -> new Counted(new ArrayList<>(List.of("a")), 0),
                () -> new Tree(List.of(new Tree(List.of(new Tree(List.of()))), new Tree(List.of()))));
    }

    /** Recovers from an argument, from a checkpoint, and from a checkpoint that is written after those. */
    @ParameterizedTest
    @MethodSource("records")
    void components_areRecovered(Supplier<Object> record) {
        List<Object> twin = new ArrayList<>();
        for (int run = 0; run < 4; run++) {
            World world = new World(disk);
            Holder holder = new Holder();
            assertThat(holder.all).hasToString(twin.toString());
            holder.add(record.get());
            twin.add(record.get());
            if (run == 0) {
                world.crash(disk, NOTHING_UNSAFE_KEPT);
            } else {
                world.close();
            }
        }
    }

    @Test
    void defensiveCopyOfTheConstructor_isSavedWhenChanged() {
        try (World ignored = new World(disk)) {
            new Holder().add(new Words(List.of("a")));
        }
        try (World ignored = new World(disk)) {
            new Holder().extend("b");
        }
        try (World ignored = new World(disk)) {
            assertThat(new Holder().all).containsExactly(new Words(List.of("a", "b")));
        }
    }

    @Test
    void membersThatReferBackToTheirRecord_areRecovered() {
        try (World ignored = new World(disk)) {
            Holder holder = new Holder();
            for (int i = 1; i <= 1_000; i++) {
                FixedTeam fixed = new FixedTeam(Set.of(new Member(i), new Member(-i), new Member(0)));
                fixed.members().forEach(each -> each.team = fixed);
                holder.all.addAll(List.of(fixed, joined(i)));
            }
            Checkpoints.checkpoint(holder);
        }
        try (World ignored = new World(disk)) {
            assertThat(new Holder().all).hasSize(2_000).allSatisfy(team -> {
                Set<Member> members = team instanceof Team copied ? copied.members() : ((FixedTeam) team).members();
                assertThat(members).isNotEmpty().allMatch(each -> each.team == team && members.contains(each));
            });
        }
    }

    record Folder(List<Page> pages) {
        Folder {
            pages = new ArrayList<>(pages);
        }
    }

    static final class Page {
        private final Folder folder;

        Page(Folder folder) {
            this.folder = folder;
        }
    }

    @Test
    void elementsThatNeedTheirRecordFirst_areAddedToTheCopy() {
        try (World ignored = new World(disk)) {
            Holder holder = new Holder();
            Folder folder = new Folder(List.of());
            folder.pages().addAll(List.of(new Page(folder), new Page(folder)));
            holder.all.add(folder);
            Checkpoints.checkpoint(holder);
        }
        try (World ignored = new World(disk)) {
            Folder folder = (Folder) new Holder().all.get(0);
            assertThat(folder.pages()).hasSize(2).allMatch(each -> each.folder == folder);
        }
    }

    @SuppressWarnings("ArrayRecordComponent")
    record Message(String text, Object... arguments) {}

    @SuppressWarnings("ArrayRecordComponent")
    record Tags(String... names) {}

    @SuppressWarnings("ArrayRecordComponent")
    record Scores(int... points) {}

    @Test
    void varargsConstructor_receivesTheSavedArray() {
        List<Object> records = List.of(new Message("hello", "ann", 5), new Tags("a", "b"), new Tags(), new Scores(7));
        try (World ignored = new World(disk)) {
            new Holder().all.addAll(records);
        }
        try (World ignored = new World(disk)) {
            assertThat(new Holder().all).usingRecursiveComparison().isEqualTo(records);
        }
    }

    @Test
    void deepTree_isRecovered() {
        try (World ignored = new World(disk)) {
            Holder holder = new Holder();
            holder.all.add(Stream.iterate(new Tree(List.of()), each -> new Tree(List.of(each)))
                    .skip(5_000)
                    .findFirst()
                    .orElseThrow());
            Checkpoints.checkpoint(holder);
        }
        try (World ignored = new World(disk)) {
            Tree root = (Tree) new Holder().all.get(0);
            assertThat(Stream.iterate(
                                    root,
                                    each -> !each.children().isEmpty(),
                                    each -> each.children().get(0))
                            .count())
                    .isEqualTo(5_000);
        }
    }
}
