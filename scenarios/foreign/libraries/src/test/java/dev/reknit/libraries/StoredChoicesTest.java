package dev.reknit.libraries;

import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.libraries.Program.Way;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Stored data stays valid when the journal mode of a class changes, or its comparators are edited or renamed. An
 * unpacked store was written by the release in its name, which ran the program once.
 */
@Tag("integration")
class StoredChoicesTest {
    private static final String MAIN = "com.acme.Main";

    private static final String ACCOUNTS = """
            package com.acme;
            public class Main {
                public static void main(String[] arguments) {
                    System.out.println(new Accounts().register("password of " + arguments[0]));
                    try {
                        System.out.println(new Failures().add());
                    } catch (StateRecoveryException rejected) {
                        System.out.println(rejected.getMessage());
                    }
                    Runtime.getRuntime().halt(0);
                }
            }
            class Account { Map<String, Object> labels = new HashMap<>(); TimeZone zone; int hash; int credit; }
            @Checkpointed class Accounts {
                final List<Account> all = new ArrayList<>();
                @Journaled String register(String password) {
                    Account account = new Account();
                    account.hash = password.hashCode();
                    account.credit = 100;
                    all.add(account);
                    return all.stream().map(each -> each.credit).toList().toString();
                }
            }
            @Checkpointed class Failures {
                Class<?> last;
                final Map<String, Object> all = new HashMap<>();
                @Journaled int add() { all.put("" + all.size(), new Exception()); return all.size(); }
            }
            """;

    private static final String SCORES = """
            package com.acme;
            public class Main {
                public static void main(String[] arguments) {
                    for (String each : arguments) System.out.println(new Game(each).add());
                    System.out.println(new Groups().add());
                    Runtime.getRuntime().halt(0);
                }
            }
            @Checkpointed class Game {
                static final Comparator<Integer> BY = Comparator.comparingInt(Math::abs);
                @Key final String name;
                TreeSet<Integer> scores, inline;
                Game(String name) {
                    this.name = name;
                    Comparator<Integer> by = (a, b) -> a - b;
                    scores = new TreeSet<>(name.equals("golf") ? BY : BY.reversed());
                    inline = new TreeSet<>(name.equals("golf") ? by : by.reversed());
                }
                @Journaled String add() {
                    scores.add(scores.size() + 1);
                    inline.add(inline.size() + 1);
                    return scores.first() + " " + inline.first();
                }
            }
            @Checkpointed class Groups {
                static final Comparator<Integer> ORDER = Comparator.comparingInt(Math::abs);
                TreeSet<Integer> own = new TreeSet<>(ORDER /* EDIT */);
                final Map<String, TreeSet<Integer>> others = new TreeMap<>();
                @Journaled String add() {
                    own.add(own.size() + 1);
                    others.computeIfAbsent("a", any -> new TreeSet<>(ORDER)).add(own.size());
                    others.computeIfAbsent("b", any -> new TreeSet<>(ORDER.reversed())).add(own.size());
                    return own.first() + " " + others.get("a").first() + " " + others.get("b").first();
                }
            }
            """;

    @TempDir
    Path folder;

    @Test
    void untypedValues_logEffects_afterTheCallsOfTheReleaseAreReplayed() throws Exception {
        EarlierStoresTest.unpack("cbcd321e-accounts", folder);

        List<String> output = project(ACCOUNTS).unverified().runDespiteErrors(MAIN, "bob");

        assertThat(output.get(0)).isEqualTo("[100, 100]");
        StringBuilder stored = new StringBuilder();
        for (Path each : Program.files(folder.resolve("reknit-store"))) {
            stored.append(Files.readString(each, StandardCharsets.ISO_8859_1));
        }
        assertThat(stored.indexOf("password of ann")).isPositive();
        assertThat(stored.indexOf("password of bob")).isNegative();
        assertThat(output.get(1)).contains("java.lang.Exception", "journal = CALLS");
        String edited = ACCOUNTS.replace("100", "10")
                .replace(" class Failures", "(journal = JournalMode.CALLS) class Failures");
        assertThat(project(edited).unverified().runDespiteErrors(MAIN, "cy")).containsExactly("[100, 100, 10]", "2");
    }

    @ParameterizedTest
    @ValueSource(strings = {"5b2a88de", "cbcd321e"})
    void sortedSets_keepTheirOrder_unlessTheirOwnFieldIsEdited(String release) throws Exception {
        EarlierStoresTest.unpack(release + "-scores", folder);

        assertThat(project(SCORES).run(MAIN, "golf", "darts")).containsExactly("1 1", "2 2", "1 1 2");
        assertThat(project(SCORES.replace("/* EDIT */", ".reversed()")).run(MAIN, "darts", "golf"))
                .containsExactly("3 3", "1 1", "3 1 3");
    }

    @Test
    void constantThatIsGone_leavesItsSetsToTheField() throws Exception {
        project(SCORES).run(MAIN, "darts", "golf");

        assertThat(project(SCORES.replace("ORDER", "RENAMED")).run(MAIN, "golf", "darts"))
                .containsExactly("1 1", "2 2", "1 1 2");
    }

    @Test
    void setsThatCallsAssign_followTheirField_andLibraryCollectionsAreNotConverted() throws Exception {
        String source = """
                package com.acme;
                import com.google.common.collect.*;
                public class Main {
                    public static void main(String[] arguments) {
                        Board board = new Board();
                        board.add();
                        board.select();
                        System.out.println(board.add());
                        try {
                            new Tags().set();
                        } catch (StateRecoveryException rejected) {
                            System.out.println(rejected.getMessage());
                        }
                        Runtime.getRuntime().halt(0);
                    }
                }
                class Round {
                    static final Comparator<Integer> BY = (a, b) -> a - b;
                    SortedSet<Integer> view = Collections.unmodifiableSortedSet(new TreeSet<>(BY /* EDIT */));
                }
                @Checkpointed class Board {
                    static final Comparator<Integer> BY = (a, b) -> a - b, OTHER = (a, b) -> a - b;
                    TreeSet<Integer> scores = new TreeSet<>(BY /* EDIT */);
                    TreeSet<Integer> selected = new TreeSet<>(OTHER);
                    final List<TreeSet<Integer>> all = new ArrayList<>();
                    Round round = new Round();
                    @Journaled String add() {
                        scores = new TreeSet<>(scores);
                        scores.add(scores.size() + 1);
                        TreeSet<Integer> next = new TreeSet<>(round.view);
                        next.addAll(scores);
                        round.view = Collections.unmodifiableSortedSet(next);
                        all.add(new TreeSet<>(OTHER));
                        return scores + " " + round.view;
                    }
                    @Journaled void select() { selected = all.get(all.size() - 1); }
                }
                @Checkpointed class Tags {
                    Set<String> tags;
                    @Journaled void set() { tags = ImmutableSet.of("a", "b"); }
                }
                """;
        assertThat(project(source).run(MAIN)).containsExactly("[1, 2] [1, 2]");

        List<String> output = project(source.replace("/* EDIT */", ".reversed()")
                        .replace("Set<String>", "List<String>")
                        .replace("ImmutableSet", "ImmutableList"))
                .runDespiteErrors(MAIN);

        assertThat(output.get(0)).isEqualTo("[4, 3, 2, 1] [4, 3, 2, 1]");
        assertThat(output.get(1)).contains("Tags.tags", "a collection of the JDK");
    }

    private Project project(String source) throws IOException {
        return new Project(Way.BUILD, folder).module(source);
    }
}
