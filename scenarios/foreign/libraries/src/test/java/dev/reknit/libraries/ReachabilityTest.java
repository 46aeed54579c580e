package dev.reknit.libraries;

import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.libraries.Program.Way;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Generates classes whose failing method changes nodes by several routes. The oracle is a walk over the links of the
 * generated graph: exactly the nodes that the roots lead to are restored. The property {@code reknit.seed} sets the seed.
 */
@Tag("integration")
class ReachabilityTest {
    private static final int CLASSES = 120;
    private static final int NODES = 8;

    private static final String VENDOR = """
        package org.vendor;
        public class Maker {
            public static List<Integer> list() { return new ArrayList<>(); }
            public static int[] array() { return new int[1]; }
            public static <T> T create(Class<T> type) throws Exception {
                return type.getConstructor(List.class, int[].class).newInstance(list(), array());
            }
        }
        """;

    private static final String NODE = """
        package com.acme;
        public class Node {
            private final List<Integer> list;
            private final int[] cells;
            private int value;
            private Node next;
            public Node(List<Integer> list, int[] cells) { this.list = list; this.cells = cells; }
            Node() { this(new ArrayList<>(), new int[1]); }
            void link(Node node) { next = node; }
            void change(int steps) {
                if (steps > 0) { next.change(steps - 1); } else { value++; list.add(1); cells[0]++; }
            }
            @Override public String toString() { return "" + value + list.size() + cells[0]; }
        }
        class Finder {
            private final Node[] nodes;
            Finder(Node[] nodes) { this.nodes = nodes; }
            Node find(int index) { return nodes[index]; }
        }
        """;

    /** A way in which a method reaches a node. In the texts, {@code #} is a serial number. */
    private enum Route {
        FIELD(true, "private Node f#;", "f# = @;", "f#"),
        LIST(true, "private final List<Node> f# = new ArrayList<>();", "f#.add(@);", "f#.get(0)"),
        ARRAY(true, "private final Node[] f# = new Node[1];", "f#[0] = @;", "f#[0]"),
        UNWOVEN_MAP(true, "private Map<Integer, Node> f#;", "f# = Map.of(1, @);", "f#.get(1)"),
        EPHEMERAL(false, "@Ephemeral private Node f#;", "f# = @;", "f#"),
        EPHEMERAL_ARRAY(false, "@Ephemeral private final Node[] f# = new Node[1];", "f#[0] = @;", "f#[0]"),
        STATIC(false, "private static Node f#;", "f# = @;", "f#"),
        ARGUMENT(true, "", "", "a#"),
        RESULT(true, "@Ephemeral private Finder f#;", "f# = new Finder(new Node[] {@});", "f#.find(0)"),
        CALLBACK(false, "", "", "");

        private final boolean isRoot;
        private final String field;
        private final String assignment;
        private final String expression;

        Route(boolean isRoot, String field, String assignment, String expression) {
            this.isRoot = isRoot;
            this.field = field;
            this.assignment = assignment;
            this.expression = expression;
        }
    }

    private record Generated(String source, String expected) {}

    @ParameterizedTest
    @EnumSource(Way.class)
    void failedCall_restoresExactlyTheNodesThatItsRootsLeadTo(Way way, @TempDir Path folder) throws Exception {
        long seed = Long.getLong("reknit.seed", 1);
        Random random = new Random(seed);
        List<Generated> classes = IntStream.range(0, CLASSES)
                .mapToObj(each -> generate("Case" + each, random))
                .toList();
        String main = IntStream.range(0, CLASSES)
                .mapToObj(each -> "Case" + each + ".run();")
                .collect(Collectors.joining(
                        "\n",
                        "package com.acme; public class Main { public static void main(String[] none) throws Exception {",
                        "}}"));
        String[] sources = Stream.concat(Stream.of(NODE, main), classes.stream().map(Generated::source))
                .toArray(String[]::new);

        assertThat(new Project(way, folder).module(VENDOR).module(sources).run("com.acme.Main"))
                .as("seed %d", seed)
                .containsExactlyElementsOf(
                        classes.stream().map(Generated::expected).toList());
    }

    private static Generated generate(String name, Random random) {
        StringBuilder fields = new StringBuilder();
        StringBuilder setUp = new StringBuilder();
        StringBuilder body = new StringBuilder();
        List<String> parameters = new ArrayList<>();
        List<String> arguments = new ArrayList<>();
        int[] next = new int[NODES];
        for (int node = 0; node < NODES; node++) {
            next[node] = random.nextBoolean() ? node : random.nextInt(NODES);
            setUp.append("n[%d] = %s;"
                    .formatted(node, random.nextBoolean() ? "new Node()" : "org.vendor.Maker.create(Node.class)"));
        }
        for (int node = 0; node < NODES; node++) {
            setUp.append("n[%d].link(n[%d]);".formatted(node, next[node]));
        }
        int[] changes = new int[NODES];
        Set<Integer> reached = new HashSet<>();
        for (int serial = 0; serial < 6; serial++) {
            Route route = Route.values()[random.nextInt(Route.values().length)];
            int start = random.nextInt(NODES);
            int steps = random.nextInt(3);
            String number = String.valueOf(serial);
            String node = "n[" + start + "]";
            fields.append(route.field.replace("#", number));
            setUp.append(route.assignment.replace("#", number).replace("@", node));
            if (route == Route.CALLBACK) {
                parameters.add("Runnable a" + serial);
                arguments.add("() -> %s.change(%d)".formatted(node, steps));
                body.append("a%d.run();".formatted(serial));
            } else {
                body.append("%s.change(%d);".formatted(route.expression.replace("#", number), steps));
            }
            if (route == Route.ARGUMENT) {
                parameters.add("Node a" + serial);
                arguments.add(node);
            }
            List<Integer> path =
                    Stream.iterate(start, each -> next[each]).limit(NODES).toList();
            changes[path.get(steps)]++;
            if (route.isRoot) {
                reached.addAll(path);
            }
        }
        String source = """
            package com.acme;
            public class %s {
                private Node unused; %s
                void setUp(Node[] n) throws Exception { %s }
                @Checkpointed void call(%s) { %s throw new IllegalStateException(); }
                static void run() throws Exception {
                    Node[] n = new Node[%d];
                    var it = new %1$s();
                    it.setUp(n);
                    try { it.call(%s); } catch (IllegalStateException expected) { System.out.println("%1$s " + List.of(n)); }
                }
            }
            """.formatted(
                        name, fields, setUp, String.join(", ", parameters), body, NODES, String.join(", ", arguments));
        List<String> values = IntStream.range(0, NODES)
                .mapToObj(each -> String.valueOf(reached.contains(each) ? 0 : changes[each])
                        .repeat(3))
                .toList();
        return new Generated(source, name + " " + values);
    }
}
