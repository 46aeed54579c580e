package dev.reknit.libraries;

import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.libraries.LibraryProject.Way;
import dev.reknit.weaver.project.FileTrees;
import dev.reknit.weaver.project.NamedLibrary;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** A library that the user names gives the results of the unwoven one, or is refused. */
@Tag("integration")
class NamedLibrariesTest {
    /** Keeps its data in transient fields, as the maps of Guava do. */
    private static final String BAG = """
            public class Bag implements Serializable {
                private transient String[] items = new String[2];
                private transient int size;
                private transient List<String> history = new ArrayList<>();
                private transient AtomicInteger additions = new AtomicInteger();
                private transient InputStream source = new ByteArrayInputStream(new byte[1]);
                public void add(String item) {
                    if (size == items.length) items = Arrays.copyOf(items, 2 * size);
                    items[size++] = item;
                    history.add(item);
                    additions.incrementAndGet();
                    Objects.requireNonNull(source);
                }
                public void rename(String item) { items[0] = item; }
                public static Map<String, String> newMap() { return new HashMap<>(); }
                public String toString() { return Arrays.asList(items).subList(0, size) + "/" + history.size() + "/" + additions; }
                private void writeObject(ObjectOutputStream out) throws IOException { out.writeObject(Arrays.copyOf(items, size)); }
                private void readObject(ObjectInputStream in) throws Exception {
                    items = new String[2];
                    history = new ArrayList<>();
                    additions = new AtomicInteger();
                    source = new ByteArrayInputStream(new byte[1]);
                    for (String each : (String[]) in.readObject()) add(each);
                }
            }""";

    private static final String NODE = """
            public class Node implements Serializable {
                protected Node parent;
                final List<Node> children = new ArrayList<>();
                private String text = "";
                public Node add(Node child) { children.add(child); child.parent = this; return child; }
                public Node child(int index) { return children.get(index); }
                public void text(String now) { text = now; }
                public void clearSiblings() { parent.children.clear(); parent = null; }
                public String toString() { return text + (parent == null ? "^" : "") + children; }
            }""";

    /** Default serialization omits the link. */
    private static final String LINKED = """
            public class Linked implements Serializable {
                private final List<Linked> children = new ArrayList<>();
                private transient Linked parent;
                public Linked add() { Linked child = new Linked(); child.parent = this; children.add(child); return child; }
                public void removeFirst() { children.remove(0).parent = null; }
                public boolean isConsistent() { return children.stream().allMatch(each -> each.parent == this); }
            }""";

    private static final String SEALED = "Manifest-Version: 1.0\nSealed: true\n";

    private static final String LINKS = """
            public class Main {
                private final Linked root = new Linked();
                @Checkpointed void remove() { root.removeFirst(); }
                public static void main(String[] arguments) {
                    Main main = new Main();
                    main.root.add();
                    try {
                        dev.reknit.testkit.Rollbacks.assertRollsBack(main::remove);
                    } catch (AssertionError difference) {
                        System.out.println(difference.getMessage());
                    }
                    System.out.println(main.root.isConsistent());
                }
            }""";

    private static final String USES = """
            public class Main {
                private final Bag state = new Bag();
                private final Node tree = new Node();
                private final Node own = new Own();
                private final Map<String, String> created = Bag.newMap();
                private final List<Bag> list = new ArrayList<>(List.of(new Bag()));
                @Ephemeral private final Bag ephemeral = new Bag();
                @Ephemeral private final Bag alias = state;
                @Ephemeral private final Map<String, String> seen = Bag.newMap();
                @Ephemeral private final Service service = new Service();
                private transient Bag cache = new Bag();
                private static final Bag STATIC = new Bag();

                @Checkpointed void attempt(Runnable body) { body.run(); throw new IllegalStateException(); }
                @Checkpointed void fill(Bag given) { given.add("x"); throw new IllegalStateException(); }
                @Checkpointed(arguments = true) void fillState(Bag given) { given.add("x"); throw new IllegalStateException(); }

                void show(String name, Runnable call, Object... shown) {
                    try { call.run(); } catch (IllegalStateException e) {
                        System.out.println(name + " " + Arrays.toString(shown) + (e.getSuppressed().length == 0 ? "" : e.getSuppressed()[0]));
                    }
                }
                void check(String name, Runnable body, Object... shown) { show(name, () -> attempt(body), shown); }

                void run() throws Exception {
                    List.of(state, ephemeral, cache, STATIC, list.get(0)).forEach(each -> each.add("a"));
                    check("state", () -> { state.add("b"); state.add("c"); state.rename("z"); }, state);
                    check("alias", () -> alias.add("b"), state);
                    check("element", () -> list.get(0).add("b"), list);
                    check("ephemeral", () -> { state.add("b"); ephemeral.add("b"); ephemeral.add("c"); }, state, ephemeral);
                    check("array", () -> ephemeral.rename("z"), ephemeral);
                    check("transient", () -> cache.add("b"), cache);
                    check("static", () -> STATIC.add("b"), STATIC);
                    check("service", () -> service.record("b"), service);
                    check("factory", () -> { created.put("k", "v"); seen.put("k", "v"); }, created, seen);
                    Bag given = new Bag();
                    show("argument", () -> fill(given), given);
                    show("arguments", () -> fillState(given), given);
                    Node handle = tree.add(new Node()).add(new Node());
                    check("handle", () -> { handle.text("new"); handle.clearSiblings(); }, tree);
                    check("subclass", () -> { own.text("new"); ((Own) own).adopt(); }, own);
                    check("thread", () -> {
                        STATIC.add("c");
                        Thread other = new Thread(() -> STATIC.add("d"));
                        other.start();
                        try { other.join(); } catch (InterruptedException e) { throw new AssertionError(e); }
                    }, STATIC);
                    check("long", () -> { for (int i = 0; i < 20_000; i++) { tree.child(0).child(0); } state.add("b"); ephemeral.rename("y"); }, state, ephemeral);
                    System.err.println("UID " + ObjectStreamClass.lookup(Bag.class).getSerialVersionUID() + " woven "
                            + (Bag.class.getInterfaces().length > 1));
                }
                public static void main(String[] arguments) throws Exception { new Main().run(); }
            }
            class Own extends Node { void adopt() { parent = new Node(); } }
            class Service {
                private final Bag all = new Bag();
                void record(String item) { all.add(item); }
                public String toString() { return all.toString(); }
            }""";

    private static final String LARGE = """
            public class Main {
                private final TYPE state;
                Main(TYPE given) { state = given; }
                @Checkpointed void add(String item) { state.add(item); }
                public static void main(String[] arguments) { Loader.run(); }
            }
            class Loader {
                static void run() {
                    TYPE given = new TYPE();
                    for (int i = 0; i < 20_000; i++) given.add("item");
                    new Main(given).add("more");
                }
            }""";

    /** The class {@code Undoable} has the only rolled-back state. */
    private static final String DURABLE = """
            @Checkpointed public class Main {
                private TYPE state;
                @Journaled void add(String item) { if (state == null) state = CREATE; ((CLASS) state).add(item); }
                public static void main(String[] arguments) {
                    new Undoable().add();
                    try {
                        Main main = new Main();
                        main.add("a");
                        main.add("b");
                        System.out.println(main.state);
                    } catch (RuntimeException refused) {
                        for (Throwable each = refused; each != null; each = each.getCause()) System.out.print(each.getMessage());
                    }
                    System.out.flush();
                    if (!Boolean.getBoolean("exits")) Runtime.getRuntime().halt(0);
                }
            }
            class Undoable {
                private final Bag bag = new Bag();
                @Checkpointed void add() { bag.add("x"); }
            }""";

    private static final String PILE = """
            public class Pile {
                protected String[] items = new String[4];
                protected int size;
                int mark;
                public void push(String item) { items[size++] = item; }
                public String toString() { return Arrays.toString(items) + size + "/" + mark; }
            }""";

    /** Belongs to a second jar with the package of the first. */
    private static final String MARKER = """
            public class Marker {
                private int count;
                public void mark(Pile pile) { pile.mark = ++count; }
                public String toString() { return "" + count; }
            }""";

    private static final String FAILS = """
            public class Main {
                FIELDS
                @Checkpointed void fail() { BODY; throw new IllegalStateException(); }
                public static void main(String[] arguments) {
                    Main main = new Main();
                    main.pile.push("a");
                    try { main.fail(); } catch (IllegalStateException e) {
                        System.out.println(main.pile + " " + e.getSuppressed().length);
                    }
                }
            }""";

    private static final String RESTORED = "[a, null, null, null]1/0 0";

    @TempDir
    Path folder;

    private LibraryProject project(String application) throws IOException {
        return new LibraryProject(folder, BAG, NODE, LINKED).application(application);
    }

    @Test
    void objectsWithinAndOutsideTheState_haveTheResultsOfTheUnwovenLibrary() throws Exception {
        LibraryProject project = project(USES);

        List<String> copied = project.run(Way.COPIED);
        String version = project.log()
                .lines()
                .filter(each -> each.startsWith("UID"))
                .findFirst()
                .orElseThrow();

        assertThat(copied)
                .containsExactly(
                        "state [[a]/1/1]",
                        "alias [[a]/1/1]",
                        "element [[[a]/1/1]]",
                        "ephemeral [[a]/1/1, [a, b, c]/3/3]",
                        "array [[z, b, c]/3/3]",
                        "transient [[a]/1/1]",
                        "static [[a, b]/2/2]",
                        "service [[b]/1/1]",
                        "factory [{}, {k=v}]",
                        "argument [[x]/1/1]",
                        "arguments [[x]/1/1]",
                        "handle [^[[[]]]]",
                        "subclass [^[]]",
                        "thread [[a, b, c, d]/4/4]",
                        "long [[a]/1/1, [y, b, c]/3/3]");
        for (Way way : List.of(Way.BUILD, Way.AGENT)) {
            assertThat(project.run(way)).as("%s", way).isEqualTo(copied);
            assertThat(project.log()).contains(version.replace("woven false", "woven true"));
        }
        assertThat(project.run(List.of(project.build(project.library())), LibraryProject.agent("log=on")))
                .as("the output of a build, under the agent")
                .isEqualTo(copied);
    }

    @Test
    void transientLinkThatSerializationOmits_isRolledBack() throws Exception {
        LibraryProject project = project(LINKS);

        assertThat(project.run(Way.COPIED)).containsExactly("true");
        assertThat(project.run(Way.BUILD)).containsExactly("true");
    }

    @ParameterizedTest
    @EnumSource(Way.class)
    void subclassThatWritesInheritedFields_isRolledBack(Way way) throws Exception {
        LibraryProject project = new LibraryProject(folder, PILE)
                .application(FAILS.replace("FIELDS", "private final Own pile = new Own();")
                                .replace("BODY", "pile.pop(); pile.push(\"b\")")
                        + "class Own extends Pile { void pop() { items[--size] = null; } }");

        assertThat(project.run(way)).containsExactly(RESTORED);
    }

    @Test
    void packageInTwoJars_isRolledBackWithAnyCopyOfEach_andTheAgentReportsIt() throws Exception {
        LibraryProject project = new LibraryProject(folder, PILE);
        Path second = folder.resolve("second.jar");
        LibraryProject.pack(second, FileTrees.classes(project.compile("package org.parts; ", MARKER)));
        project.otherJars.add(second);
        project.application(FAILS.replace(
                        "FIELDS", "private final Pile pile = new Pile(); private final Marker marker = new Marker();")
                .replace("BODY", "marker.mark(pile); pile.push(\"b\")"));
        Path both = project.build(project.library(), new NamedLibrary("org.parts:second", List.of(second)));

        assertThat(project.problems).isEmpty();
        assertThat(project.run(List.of(both))).containsExactly(RESTORED);
        assertThat(project.run(List.of(project.jar, both))).containsExactly(RESTORED);
        assertThat(project.run(List.of(second, both))).containsExactly(RESTORED);
        assertThat(project.run(Way.BUILD)).containsExactly(RESTORED);

        project.run(Way.AGENT);
        assertThat(project.log()).contains("LIBRARY_UNWOVEN", "apart from the rest of its package");
    }

    @Test
    void agentsOptionLibrary_reportsTheAnnotatedClassesThatItSelects() throws Exception {
        LibraryProject project = project(LARGE.replace("TYPE", "Bag"));

        project.runByAgent("library=shop");

        assertThat(project.log()).contains("shop.Main", "gets no policies, because the option library selects it");
    }

    @Test
    void report_listsTheFieldOfANamedLibraryAsTracked() throws Exception {
        LibraryProject project = project(LARGE.replace("TYPE", "Bag"));

        project.build();
        assertThat(project.report).contains("copied: state");

        project.build(project.library());
        assertThat(project.report).contains("tracked: state").doesNotContain("copied: state");
    }

    @Test
    void largeCopy_isLoggedWithTheRemedyForItsCause() throws Exception {
        LibraryProject project = project(LARGE.replace("TYPE", "Bag"));

        project.run(Way.COPIED);
        assertThat(project.log())
                .contains("STATE_COPIED", "weave the dependency org.parts:parts", "library=org.parts.*");

        project.run(Way.BUILD);
        assertThat(project.log()).doesNotContain("STATE_COPIED");

        project.run(List.of(project.jar, project.build(project.library())));
        assertThat(project.log()).contains("STATE_COPIED", "the unwoven org.parts.Bag precedes");

        project.application(LARGE.replace("TYPE", "ArrayList<String>")).run(Way.COPIED);
        assertThat(project.log()).contains("STATE_COPIED", "new ArrayList<>(given)");
    }

    @ParameterizedTest
    @EnumSource(names = {"BUILD", "AGENT"})
    void durableStateThatDeclaresTheLibrary_leavesItUnwoven_andContinuesItsStore(Way way) throws Exception {
        LibraryProject project = project(
                DURABLE.replace("TYPE", "Bag").replace("CREATE", "new Bag()").replace("CLASS", "Bag"));

        assertThat(project.run(Way.COPIED)).containsExactly("[a, b]/2/2");
        assertThat(project.run(way, "-Dexits=true")).containsExactly("[a, b, a, b]/4/4");

        assertThat(way == Way.BUILD ? project.problems.toString() : project.log())
                .contains("is not woven: durable state may hold its org.parts.Bag");
    }

    @Test
    void durableStateThatHidesAWovenObject_isRefused_andStoresNothing() throws Exception {
        LibraryProject project = project(
                DURABLE.replace("TYPE", "Object").replace("CREATE", "new Bag()").replace("CLASS", "Bag"));

        assertThat(project.run(Way.BUILD))
                .singleElement()
                .asString()
                .contains("org.parts.Bag, which belongs to a woven library");

        project.application(DURABLE.replace("TYPE", "Object")
                .replace("CREATE", "new ArrayList<String>()")
                .replace("CLASS", "List<String>"));
        assertThat(project.run(Way.BUILD)).containsExactly("[a, b]");
    }

    @Test
    void wovenObjectsInsideTheSerializedFormOfAnotherLibrary_areSaved() throws Exception {
        LibraryProject project = new LibraryProject(folder, BAG);
        Path other = folder.resolve("other.jar");
        LibraryProject.pack(other, FileTrees.classes(project.compile("package org.other; import org.parts.*;", """
                public class Notes implements Serializable {
                    private transient Bag bag = new Bag();
                    private transient Map<String, String> map = Bag.newMap();
                    public void add(String item) { if (item.equals("a")) bag.add(item); else map.put(item + map.size(), ""); }
                    public String toString() { return bag + " " + new TreeSet<>(map.keySet()); }
                    private void writeObject(ObjectOutputStream out) throws IOException {
                        out.writeInt(bag.toString().split("a", -1).length - 1);
                        out.writeInt(map.size());
                    }
                    private void readObject(ObjectInputStream in) throws IOException {
                        bag = new Bag();
                        map = Bag.newMap();
                        for (int i = in.readInt(); i > 0; i--) add("a");
                        for (int i = in.readInt(); i > 0; i--) add("b");
                    }
                }""")));
        project.otherJars.add(other);
        project.application(DURABLE.replace("TYPE", "org.other.Notes")
                .replace("CREATE", "new org.other.Notes()")
                .replace("CLASS", "org.other.Notes"));
        List<Path> output = List.of(project.build(project.library()));

        assertThat(project.problems).noneMatch(each -> each.contains("is not woven"));
        assertThat(project.run(output)).containsExactly("[a]/1/1 [b0]");
        assertThat(project.run(output)).containsExactly("[a, a]/2/2 [b0, b1]");
        assertThat(project.run(Way.COPIED)).containsExactly("[a, a, a]/3/3 [b0, b1, b2]");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            META-INF/versions/21/org/parts/More.class | META-INF/MANIFEST.MF | its packages are sealed
            META-INF/services/java.security.Provider  | META-INF/A.SF | its jar is signed
            META-INF/versions/21/org/parts/More.class | META-INF/A.SF | its jar is signed
            """)
    void jarThatCannotBeShadowed_isRefusedWithTheReason(String entry, String second, String reason) throws Exception {
        LibraryProject project = project(LARGE.replace("TYPE", "Bag"))
                .addToJar(entry, "")
                .addToJar(second, second.endsWith(".MF") ? SEALED : "");

        Path output = project.build(project.library());

        assertThat(project.problems)
                .singleElement()
                .asString()
                .contains("ERROR org.parts:parts: cannot be woven", reason, "agent's option library");
        assertThat(output.resolve("org")).doesNotExist();
    }

    @Test
    void jarThatPrecedesTheWovenCopies_isRolledBackAllTheSame() throws Exception {
        LibraryProject project = project(LINKS);

        assertThat(project.run(List.of(project.jar, project.build(project.library()))))
                .containsExactly("true");
    }

    @Test
    void sealedJar_isWoven() throws Exception {
        LibraryProject project = project(LINKS).addToJar("META-INF/MANIFEST.MF", SEALED);

        Path output = project.build(project.library());

        assertThat(output.resolve("org/parts/Linked.class")).exists();
        assertThat(project.run(List.of(output))).containsExactly("true");
    }

    @Test
    void multiReleaseJar_isWoven_andTheJvmStillChoosesTheVersion() throws Exception {
        String version = "public class Version { public static class Of { public int get() { return NUMBER; } } }";
        LibraryProject project = new LibraryProject(folder, LINKED, version.replace("NUMBER", "8"))
                .addToJar("META-INF/MANIFEST.MF", "Manifest-Version: 1.0\nMulti-Release: true\n");
        String path = "org/parts/Version$Of.class";
        Path newer = project.compile("package org.parts; ", version.replace("NUMBER", "11"));
        LibraryProject.pack(
                project.jar, Map.of("META-INF/versions/11/" + path, Files.readAllBytes(newer.resolve(path))));
        project.application(LINKS.replace("isConsistent()", "isConsistent() + \" \" + new Version.Of().get()"));

        Path output = project.build(project.library());

        assertThat(output.resolve("org/parts/Linked.class")).exists();
        assertThat(output.resolve("org/parts/Version.class")).doesNotExist();
        assertThat(project.run(List.of(output))).containsExactly("true 11");
    }

    @Test
    void signedJar_isWoven_unlessAnotherJarHasOneOfItsPackages() throws Exception {
        LibraryProject project = project(LARGE.replace("TYPE", "Bag")).addToJar("META-INF/A.SF", "");

        assertThat(project.build(project.library()).resolve("org/parts/Bag.class"))
                .exists();

        project.otherJars.add(folder.resolve("other.jar"));
        LibraryProject.pack(project.otherJars.get(0), Map.of("org/parts/More.class", new byte[0]));
        project.build(project.library());
        assertThat(project.problems).singleElement().asString().contains("its jar is signed");
    }

    @Test
    void nameWithoutEffect_isReported() throws Exception {
        LibraryProject project = project(LARGE.replace("TYPE", "ArrayList<String>"));

        Path output = project.build(
                project.library(),
                new NamedLibrary("org.parts:prats", List.of()),
                new NamedLibrary("shop:domain", List.of(Files.createDirectory(folder.resolve("domain")))));

        assertThat(project.problems)
                .hasSize(3)
                .anyMatch(each -> each.startsWith("WARNING org.parts:parts: is not woven: no checkpointed state"))
                .anyMatch(each -> each.startsWith("WARNING org.parts:prats: is not woven: this module has no such"))
                .anyMatch(each -> each.startsWith("ERROR shop:domain: cannot be woven, because it is a module"));
        assertThat(output.resolve("org")).doesNotExist();
    }
}
