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

/** Named subclasses of the JDK's collections are durable. */
@Tag("integration")
class CollectionSubclassesTest {
    /** Reports whether recovery has run an override, and whether it has run a constructor of the subclass. */
    private static final String WATCHED = """
            @Checkpointed public class Watched {
                static int overrides;
                static class Key { int id; Key(int id) { this.id = id; } public int hashCode() { return id; } }
                static class Names extends HashSet<Key> {
                    String note = "new"; // OLD
                    transient boolean isRecovered;
                    Names() { overrides++; }
                    @AfterRecovery private void recovered() { isRecovered = true; }
                    public boolean add(Key key) { overrides++; return super.add(key); }
                    public boolean contains(Object key) { overrides++; return super.contains(key); }
                    public int size() { overrides++; return super.size(); }
                    public void clear() { overrides++; super.clear(); }
                    public Iterator<Key> iterator() { overrides++; return super.iterator(); }
                    public Object[] toArray() { overrides++; return super.toArray(); }
                    public Spliterator<Key> spliterator() { overrides++; return super.spliterator(); }
                }
                static class Ages extends HashMap<Key, Integer> {
                    public Integer put(Key key, Integer age) { overrides++; return super.put(key, age); }
                    public boolean containsKey(Object key) { overrides++; return super.containsKey(key); }
                    public int size() { overrides++; return super.size(); }
                    public void clear() { overrides++; super.clear(); }
                    public Set<Key> keySet() { overrides++; return super.keySet(); }
                    public Set<Map.Entry<Key, Integer>> entrySet() { overrides++; return super.entrySet(); }
                }
                Set<Key> names;
                final Map<Key, Integer> ages = new Ages();
                @Journaled void add() {
                    names = names == null ? new Names() : names;
                    ((Names) names).note += "+"; // OLD
                    Key key = new Key(names.size());
                    names.add(key);
                    ages.put(key, 1);
                }
                public static void main(String[] arguments) {
                    Watched watched = new Watched();
                    System.out.print(overrides);
                    watched.add();
                    Names names = (Names) watched.names;
                    System.out.print(" " + names.size() + " " + watched.ages.size() + " " + names.isRecovered);
                    System.out.print(" " + names.note); // OLD
                    Runtime.getRuntime().halt(0);
                }
            }""";

    @TempDir
    Path folder;

    @ParameterizedTest
    @EnumSource
    @SlowExcept(1)
    void fieldsOverridesAndKeysInCycles_matchATwin(Way way) throws Exception {
        DeclaringProgram program =
                new DeclaringProgram(way, folder).build(Models.behindFacade("Subclasses"), List.of());

        assertThat(program.problems()).isEmpty();
        assertThat(program.run(true, "4", "checkpoint", "2")).isEqualTo(EXACT);
        assertThat(program.run(true, "check", "4"))
                .doesNotContain("rejected", "unread")
                .endsWith(EXACT);
        assertThat(program.log()).doesNotContain("WARN");
    }

    @Test
    void graphOfJGraphT_needsOnlyAFacadeAndThePrintedLine() throws Exception {
        String source = Models.behindFacade("Graph");
        String line = "reknit/constants = org.jgrapht.util.SupplierUtil.DEFAULT_WEIGHTED_EDGE_SUPPLIER";
        DeclaringProgram program = new DeclaringProgram(Way.BUILD, folder).build(source, List.of());
        assertThat(program.run(false, "1")).contains(line + System.lineSeparator());

        program.build(source, List.of(line));
        assertThat(program.run(true, "4", "checkpoint", "3")).isEqualTo(EXACT);
        assertThat(program.run(false, "4")).isEqualTo(EXACT);
        assertThat(program.run(true, "2")).isEqualTo(EXACT);
    }

    @Test
    void twoApplicationsOnASharedStore_matchATwin() throws Exception {
        DeclaringProgram program =
                new DeclaringProgram(Way.BUILD, folder).build(Models.behindFacade("Subclasses"), List.of());
        Models.addJdbc(folder);

        assertThat(program.run(true, "shared", "10")).isEqualTo(EXACT);
    }

    @Test
    void recovery_runsNoOverride_andPreservesAFieldOfAnotherVersion() throws Exception {
        DeclaringProgram program = new DeclaringProgram(Way.BUILD, folder);

        assertThat(program.build(WATCHED, List.of()).run(false)).isEqualTo("0 1 1 false new+");
        assertThat(program.build(WATCHED.replaceAll(".*// OLD", ""), List.of()).run(false))
                .isEqualTo("0 2 2 true");
        assertThat(program.build(WATCHED, List.of()).run(false)).isEqualTo("0 3 3 true new++");
    }

    @ParameterizedTest
    @EnumSource
    @SlowExcept(2)
    void rollback_runsNoOverride_soThatAcknowledgedContentsStay(Way way) throws Exception {
        DeclaringProgram program = new DeclaringProgram(way, folder).build("""
                @Checkpointed(recoverFinals = true) public class Till {
                    static class Cents extends HashMap<String, Integer> {
                        public Integer put(String key, Integer euros) { return super.put(key, 100 * euros); }
                    }
                    static class Items extends ArrayList<String> {
                        final List<String> trash = new ArrayList<>();
                        public void clear() { trash.addAll(this); super.clear(); }
                    }
                    static class Seen extends LinkedHashSet<String> {
                        public void clear() { throw new UnsupportedOperationException(); }
                    }
                    final Cents prices = new Cents();
                    final Items items = new Items();
                    final Seen seen = new Seen();
                    Till() { prices.put("a", 1); items.add("a"); seen.add("a"); }
                    @Journaled void add(String key, boolean fails) {
                        prices.put(key, 1);
                        items.add(key);
                        seen.add(key);
                        if (fails) throw new IllegalStateException();
                    }
                    public static void main(String[] arguments) {
                        Till till = new Till();
                        try {
                            till.add("x", true);
                        } catch (IllegalStateException e) {
                            System.out.print(e.getSuppressed().length + " ");
                        }
                        till.add("" + till.items.size(), false);
                        System.out.print(new TreeMap<>(till.prices) + " " + till.items + till.items.trash + till.seen);
                        Runtime.getRuntime().halt(0);
                    }
                }""", List.of());

        assertThat(program.run(false)).isEqualTo("0 {1=100, a=100} [a, 1][][a, 1]");
        assertThat(program.run(false)).isEqualTo("0 {1=100, 2=100, a=100} [a, 1, 2][][a, 1, 2]");
    }

    @Test
    void otherSubclasses_areRejectedWithARemedy() throws Exception {
        String output =
                new DeclaringProgram(Way.BUILD, folder).build("""
                @Checkpointed public class Others {
                    static class Sorted extends TreeSet<String> {}
                    static class Recent extends LinkedHashMap<String, String> {}
                    static class Indexed extends ArrayList<String> {
                        transient Set<String> index;
                        private void readObject(java.io.ObjectInputStream in) { index = new HashSet<>(this); }
                    }
                    static class Tasks extends ArrayList<Object> {}
                    Object anonymous, sorted, recent, indexed, tasks;
                    @Journaled void fill() {
                        anonymous = new ArrayList<String>() {};
                        sorted = new Sorted();
                        recent = new Recent();
                        indexed = new Indexed();
                        Tasks all = new Tasks();
                        all.add(new java.io.StringReader(""));
                        tasks = all;
                    }
                    public static void main(String[] arguments) { new Others().fill(); }
                }""", List.of()).run(false);

        assertThat(output)
                .containsPattern("Others.anonymous .*make it a static nested class")
                .containsPattern("Others.sorted .*extends java.util.TreeSet")
                .containsPattern("Others.recent .*use LinkedHashMap itself")
                .containsPattern("Others.indexed .*serialized form.*@AfterRecovery")
                .containsPattern("Others.tasks\\[0] .*drops all contents of tasks");
    }

    @Test
    void transientFieldWithAnInitializer_isReportedByTheBuild() throws Exception {
        DeclaringProgram program = new DeclaringProgram(Way.BUILD, folder).build("""
                @Checkpointed public class Holder {
                    interface Named {}
                    static class Tags extends ArrayList<String> implements Named {
                        final transient List<String> recent = new ArrayList<>();
                    }
                    Named tags;
                }""", List.of());

        assertThat(program.problems())
                .singleElement()
                .satisfies(each -> assertThat(each.message()).contains("without recent", "@AfterRecovery"));
    }
}
