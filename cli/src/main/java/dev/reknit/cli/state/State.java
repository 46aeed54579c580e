package dev.reknit.cli.state;

import dev.reknit.runtime.encoding.compare.StateChanges;
import dev.reknit.runtime.encoding.compare.StateNode;
import dev.reknit.runtime.encoding.compare.StateTree;
import dev.reknit.runtime.view.Json;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.function.LongFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The state of one object at one position, or the arguments of one call, read without their classes. Not thread-safe.
 */
public final class State {
    private static final Set<String> PRIMITIVES =
            Set.of("boolean[]", "byte[]", "short[]", "char[]", "int[]", "long[]", "float[]", "double[]");

    private final LongFunction<StateNode> objects;
    private final StateNode root;

    /** Creates the state that is reachable from a node of a tree. */
    public State(StateTree tree, StateNode root) {
        this(tree::node, root);
    }

    /** Creates a state that resolves object numbers with a function. */
    public State(LongFunction<StateNode> objects, StateNode root) {
        this.objects = objects;
        this.root = root;
    }

    public StateNode root() {
        return root;
    }

    /** Resolves a reference. Returns any other node unchanged. */
    public StateNode resolved(StateNode node) {
        return node instanceof StateNode.Reference reference ? objects.apply(reference.number()) : node;
    }

    /** Counts the references to each object, by its number. The root has one additional reference, from the store. */
    Map<Long, Integer> references() {
        Map<Long, Integer> counts = new HashMap<>(Map.of(number(root), 1));
        count(root, counts);
        return counts;
    }

    private void count(StateNode node, Map<Long, Integer> counts) {
        for (StateNode each : inner(node)) {
            if (each instanceof StateNode.Reference reference) {
                if (counts.merge(reference.number(), 1, Integer::sum) == 1) {
                    count(objects.apply(reference.number()), counts);
                }
            } else {
                count(each, counts);
            }
        }
    }

    private static Collection<StateNode> inner(StateNode node) {
        List<StateNode> inner = new ArrayList<>();
        if (node instanceof StateNode.Fields object) {
            inner.addAll(object.fields().values());
        } else if (node instanceof StateNode.Elements list) {
            inner.addAll(list.fields().values());
            inner.addAll(list.elements());
        } else if (node instanceof StateNode.Entries map) {
            inner.addAll(map.fields().values());
            map.entries().forEach((key, value) -> {
                inner.add(key);
                inner.add(value);
            });
        }
        return inner;
    }

    /** Returns the number of an object, or 0 for an inline value. */
    public static long number(StateNode node) {
        if (node instanceof StateNode.Fields object) {
            return object.number();
        }
        if (node instanceof StateNode.Elements list) {
            return list.number();
        }
        return node instanceof StateNode.Entries map ? map.number() : 0;
    }

    /**
     * Returns the children of a node by label: its fields, then its elements or entries. A label is appended to the
     * parent's path.
     */
    public Map<String, StateNode> parts(StateNode node) {
        Map<String, StateNode> parts = new LinkedHashMap<>();
        if (node instanceof StateNode.Fields object) {
            object.fields().forEach((name, value) -> parts.put("." + name, value));
        } else if (node instanceof StateNode.Elements list) {
            list.fields().forEach((name, value) -> parts.put("." + name, value));
            elements(list, parts);
        } else if (node instanceof StateNode.Entries map) {
            map.fields().forEach((name, value) -> parts.put("." + name, value));
            Map<String, Integer> uses = new HashMap<>();
            sorted(map).forEach(each -> put(parts, uses, label(each.getKey()), each.getValue()));
        }
        return parts;
    }

    /**
     * Adds the elements of a collection. The elements of a set are labelled by their values, since they have no index.
     */
    private void elements(StateNode.Elements list, Map<String, StateNode> parts) {
        boolean isSet = StateChanges.isSet(list.type());
        Map<String, Integer> uses = new HashMap<>();
        int index = 0;
        for (StateNode each : list.elements()) {
            put(parts, uses, isSet ? label(each) : "[" + index++ + "]", each);
        }
    }

    /**
     * Adds a part, and appends a number to its label if the label is already in use. {@code uses} counts the uses of
     * each label.
     */
    private static void put(Map<String, StateNode> parts, Map<String, Integer> uses, String label, StateNode part) {
        if (parts.putIfAbsent(label, part) != null) {
            parts.put(label + "#" + (uses.merge(label, 1, Integer::sum) + 1), part);
        }
    }

    /**
     * Returns the entries in the map's own order if it has one, and otherwise sorted by key, so that equal maps look
     * equal.
     */
    private Stream<Map.Entry<StateNode, StateNode>> sorted(StateNode.Entries map) {
        Stream<Map.Entry<StateNode, StateNode>> entries = map.entries().entrySet().stream();
        boolean ordered =
                map.type().startsWith("java.util.Linked") || map.type().contains("Tree");
        return ordered ? entries : entries.sorted(Map.Entry.comparingByKey(byValue()));
    }

    private static Comparator<StateNode> byValue() {
        Function<StateNode, Object> value =
                each -> each instanceof StateNode.Value plain ? String.valueOf(plain.value()) : "";
        return (one, other) -> one instanceof StateNode.Value left
                        && other instanceof StateNode.Value right
                        && left.value() instanceof Number first
                        && right.value() instanceof Number second
                ? Double.compare(first.doubleValue(), second.doubleValue())
                : value.apply(one).toString().compareTo(value.apply(other).toString());
    }

    public String label(StateNode key) {
        return "[" + brief(resolved(key)) + "]";
    }

    /**
     * Formats a node on one line. A plain value is shown as it is; any other node is shown as its type and the values
     * that it contains.
     */
    public String brief(StateNode node) {
        if (node instanceof StateNode.Value plain) {
            boolean quoted = plain.value() instanceof String && plain.type().equals("String");
            return quoted ? Json.of(plain.value()) : String.valueOf(plain.value());
        }
        StringBuilder text = new StringBuilder(type(node)).append('(');
        String comma = "";
        for (StateNode each : inner(node)) {
            text.append(comma).append(each instanceof StateNode.Value ? brief(each) : "…");
            comma = ", ";
        }
        return text.append(')').toString();
    }

    public static String type(StateNode node) {
        String type = node instanceof StateNode.Fields object
                ? object.type()
                : node instanceof StateNode.Elements list
                        ? list.type()
                        : node instanceof StateNode.Entries map ? map.type() : "";
        return type.startsWith("java.util.") ? type.substring(type.lastIndexOf('.') + 1) : type;
    }

    /** Returns the number of elements or entries, as a suffix; empty for other nodes. */
    static String size(StateNode node) {
        if (node instanceof StateNode.Elements list) {
            return " (" + list.elements().size() + ")";
        }
        return node instanceof StateNode.Entries map ? " (" + map.entries().size() + ")" : "";
    }

    /** Returns the type and size of an object, such as {@code HashMap (3)} or {@code byte[1000]}. */
    public static String described(StateNode node) {
        String type = type(node);
        return node instanceof StateNode.Elements array && type.endsWith("[]")
                ? type.substring(0, type.length() - 1) + array.elements().size() + "]"
                : type + size(node);
    }

    /** Returns whether a node is an array of primitives. */
    public static boolean isOfPrimitives(StateNode node) {
        return node instanceof StateNode.Elements array && PRIMITIVES.contains(array.type());
    }

    /** Formats the first elements of a primitive array on one line. */
    public String brief(StateNode.Elements array, int most) {
        String elements = array.elements().stream().limit(most).map(this::brief).collect(Collectors.joining(", "));
        int more = array.elements().size() - most;
        return described(array) + " {" + elements + (more > 0 ? ", … " + more + " more}" : "}");
    }
}
