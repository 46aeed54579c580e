package dev.reknit.libraries;

import static dev.reknit.libraries.Models.EXACT;
import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.launcher.SlowExcept;
import dev.reknit.libraries.Program.Way;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A commit writes only the changed keys of a table whose keys are entities. */
@Tag("integration")
class EntityKeysTest {
    /** Prints the bytes that a call allocates and writes, for each kind of table and of change. */
    private static final String COSTS = """
            @Checkpointed public class Costs {
                static class Id implements Comparable<Id> {
                    private int id;
                    Id(int id) { this.id = id; }
                    public boolean equals(Object other) { return other instanceof Id that && id == that.id; }
                    public int hashCode() { return id; }
                    public int compareTo(Id other) { return Integer.compare(id, other.id); }
                }
                @Key final int size;
                final List<Map<Id, Integer>> maps = new ArrayList<>();
                final List<Set<Id>> sets = new ArrayList<>();
                Costs(int size) {
                    this.size = size;
                    maps.add(new HashMap<>());
                    maps.add(new TreeMap<>());
                    maps.add(new LinkedHashMap<>());
                    sets.add(new HashSet<>());
                    sets.add(new TreeSet<>());
                    sets.add(new LinkedHashSet<>());
                    for (int i = 0; i < 6 * size; i++) add(i % 6, i / 6);
                }
                private void add(int table, int id) {
                    if (table < 3) maps.get(table).put(new Id(id), id); else sets.get(table - 3).add(new Id(id));
                }
                @Journaled(durability = Durability.ASYNC) void move(int table, int from) {
                    if (table < 3) {
                        maps.get(table).merge(new Id(from), 1, Integer::sum);
                        maps.get(table).computeIfPresent(new Id(from + 1), (key, value) -> value + 1);
                        maps.get(table).remove(new Id(from));
                    } else {
                        sets.get(table - 3).remove(new Id(from));
                    }
                    add(table, from + size);
                }
                @Atomic void moveAtomically(int table, int from) { move(table, from); }
                public static void main(String[] arguments) {
                    var threads = (com.sun.management.ThreadMXBean) java.lang.management.ManagementFactory.getThreadMXBean();
                    for (int size : new int[] {500, 5_000}) {
                        Costs costs = new Costs(size);
                        for (int kind = 0; kind < 7; kind++) {
                            long least = Long.MAX_VALUE;
                            for (int i = 0; i < 100; ) {
                                long before = threads.getCurrentThreadAllocatedBytes();
                                for (int end = i + 20; i < end; i++) {
                                    if (kind < 6) costs.move(kind, i); else costs.moveAtomically(0, 100 + i);
                                }
                                least = Math.min(least, (threads.getCurrentThreadAllocatedBytes() - before) / 20);
                            }
                            System.out.println(least);
                        }
                    }
                    Runtime.getRuntime().halt(0);
                }
            }""";

    /** The enclosing call undoes a removal that was already reported, and the next call changes that key in place. */
    private static final String UNDONE = """
            @Checkpointed public class Undone {
                static class Id { private int id; Id(int id) { this.id = id; } public int hashCode() { return id; } }
                final Id first = new Id(1);
                final Set<Id> ids = new HashSet<>();
                Object other;
                @Journaled void fill() { ids.add(first); ids.add(new Id(2)); }
                @Journaled void removeAndFailToCommit() { ids.remove(first); other = (Runnable) () -> {}; }
                @Journaled void renumber() { first.id += 10; }
                public static void main(String[] arguments) {
                    Undone undone = new Undone();
                    if (undone.ids.isEmpty()) {
                        undone.fill();
                        try { undone.removeAndFailToCommit(); } catch (StateCaptureException expected) { }
                        undone.renumber();
                    }
                    System.out.println(undone.ids.stream().map(each -> each.id).sorted().toList());
                    Runtime.getRuntime().halt(0);
                }
            }""";

    @TempDir
    Path folder;

    @ParameterizedTest
    @EnumSource
    @SlowExcept(1)
    void tablesWithKeysThatChange_matchATwin(Way way) throws Exception {
        DeclaringProgram program = new DeclaringProgram(way, folder).build(Models.behindFacade("Stock"), List.of());

        assertThat(program.run(true, "15", "checkpoint", "10", "checkpoint", "5"))
                .isEqualTo(EXACT);
        assertThat(program.run(false, "15", "checkpoint", "10", "checkpoint")).isEqualTo(EXACT);
        assertThat(program.run(true, "10")).isEqualTo(EXACT);
    }

    @Test
    void twoApplicationsOnASharedStore_matchATwin() throws Exception {
        DeclaringProgram program =
                new DeclaringProgram(Way.BUILD, folder).build(Models.behindFacade("Stock"), List.of());
        Models.addJdbc(folder);

        assertThat(program.run(false, "shared", "20")).isEqualTo(EXACT);
    }

    @Test
    void undoneRemoval_ofAKeyThatThenChanges_isNotSaved() throws Exception {
        DeclaringProgram program = new DeclaringProgram(Way.BUILD, folder).build(UNDONE, List.of());

        assertThat(program.run(false)).isEqualTo("[2, 11]");
        assertThat(program.run(false)).isEqualTo("[2, 11]");
    }

    @Test
    void tenTimesTheEntries_allocateAtMostTwiceAsMuch() throws Exception {
        String output =
                new DeclaringProgram(Way.BUILD, folder).build(COSTS, List.of()).run(false);
        List<Long> bytes = output.lines().map(Long::valueOf).toList();

        assertThat(bytes).hasSize(14);
        for (int kind = 0; kind < 7; kind++) {
            assertThat(bytes.get(7 + kind)).as("kind %d of %s", kind, bytes).isLessThanOrEqualTo(2 * bytes.get(kind));
        }
    }
}
