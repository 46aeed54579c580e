package dev.reknit.cli.console;

import dev.reknit.cli.exit.CannotException;
import dev.reknit.cli.state.State;
import dev.reknit.cli.state.StatePaths;
import dev.reknit.console.Secrets;
import dev.reknit.runtime.encoding.compare.StateNode;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Presents a state one level at a time, with its secrets masked. */
public final class ConsoleTree {
    private static final int PAGE = 100;
    private static final StateNode HIDDEN = new StateNode.Value("", Secrets.MASK);

    private ConsoleTree() {}

    /**
     * Returns a page of a node's children.
     *
     * @param path the index of a child on each level, such as {@code /2/0}; empty for the root
     */
    static ConsoleJson children(State stored, String path, long offset) {
        State state = masked(stored, stored.root());
        StateNode node = state.root();
        for (String index : path.isEmpty() ? new String[0] : path.substring(1).split("/", -1)) {
            node = state.resolved(state.parts(node).values().stream()
                    .skip(index.matches("\\d{1,9}") ? Integer.parseInt(index) : Integer.MAX_VALUE)
                    .findFirst()
                    .orElseThrow(() -> new CannotException("The state has no node " + path + ".")));
        }
        Map<String, StateNode> parts = state.parts(node);
        List<ConsoleJson> children = parts.entrySet().stream()
                .skip(offset)
                .limit(PAGE)
                .map(each -> child(state, each.getKey(), state.resolved(each.getValue())))
                .toList();
        return new ConsoleJson().with("count", parts.size()).verbatim("children", children);
    }

    private static ConsoleJson child(State state, String label, StateNode node) {
        ConsoleJson child = new ConsoleJson().verbatim("label", StatePaths.name(label));
        return node instanceof StateNode.Value
                ? child.verbatim("value", state.brief(node))
                : child.verbatim("type", State.described(node));
    }

    /** Returns a part of a state in which no secret can be reached. */
    public static State masked(State state, StateNode root) {
        return new State(number -> mask(state.resolved(new StateNode.Reference(number))), mask(state.resolved(root)));
    }

    private static StateNode mask(StateNode node) {
        return switch (node) {
            case StateNode.Value plain
            when plain.value() instanceof String text -> new StateNode.Value(plain.type(), Secrets.mask(text));
            case StateNode.Fields object -> new StateNode.Fields(object.number(), object.type(), mask(object.fields()));
            case StateNode.Elements list
            when !State.isOfPrimitives(list) -> {
                // The serialized form of a library's map does not show which value belongs to which key.
                boolean hidesAll = !list.type().startsWith("java.")
                        && !list.type().endsWith("[]")
                        && list.elements().stream().anyMatch(ConsoleTree::isSecret);
                List<StateNode> elements = list.elements().stream()
                        .map(each -> hidesAll ? HIDDEN : mask(each))
                        .toList();
                yield new StateNode.Elements(list.number(), list.type(), mask(list.fields()), elements);
            }
            case StateNode.Entries map ->
                new StateNode.Entries(map.number(), map.type(), mask(map.fields()), maskEntries(map.entries()));
            case StateNode.Value _, StateNode.Reference _, StateNode.Elements _ -> node;
        };
    }

    private static Map<String, StateNode> mask(Map<String, StateNode> fields) {
        Map<String, StateNode> masked = new LinkedHashMap<>();
        fields.forEach((name, value) -> masked.put(name, Secrets.isSecret(name) ? HIDDEN : mask(value)));
        return masked;
    }

    /**
     * Masks the entries of a map. Keys that differ only in their secrets become equal when masked, but must remain
     * separate entries.
     */
    private static Map<StateNode, StateNode> maskEntries(Map<StateNode, StateNode> entries) {
        Map<StateNode, StateNode> masked = new LinkedHashMap<>();
        entries.forEach((key, value) -> {
            StateNode shown = mask(key);
            masked.put(
                    masked.containsKey(shown) ? new StateNode.Value("", Secrets.MASK + masked.size()) : shown,
                    isSecret(key) ? HIDDEN : mask(value));
        });
        return masked;
    }

    /** Returns whether a map's key names a secret. */
    static boolean isSecret(StateNode key) {
        return key instanceof StateNode.Value name && name.value() instanceof String text && Secrets.isSecret(text);
    }
}
