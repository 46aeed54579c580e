package dev.reknit.cli.state;

import dev.reknit.runtime.encoding.compare.StateNode;
import java.io.PrintWriter;
import java.util.HashMap;
import java.util.Iterator;
import java.util.Map;

/**
 * Prints a state as a tree. An object with several references is printed once, with a label that the other references
 * cite.
 */
public final class StateText {
    /** The number of elements of a primitive array that are printed; JSON output has all. */
    private static final int MAX_PRIMITIVES = 32;

    private final State state;
    private final PrintWriter out;
    private final int depth;
    private final Map<Long, Integer> references;
    private final Map<Long, Integer> marks = new HashMap<>();

    /**
     * Creates a printer.
     *
     * @param depth the number of levels to print
     */
    public StateText(State state, PrintWriter out, int depth) {
        this.state = state;
        this.out = out;
        this.depth = depth;
        this.references = state.references();
    }

    public void print() {
        StateNode root = state.root();
        out.println(described(root));
        parts(root, "", 1);
    }

    private void parts(StateNode node, String indent, int level) {
        Iterator<Map.Entry<String, StateNode>> parts =
                state.parts(node).entrySet().iterator();
        while (parts.hasNext()) {
            Map.Entry<String, StateNode> each = parts.next();
            boolean last = !parts.hasNext();
            part(each.getKey(), each.getValue(), indent, last, level);
        }
    }

    private void part(String label, StateNode node, String indent, boolean last, int level) {
        String name = label.startsWith(".") ? label.substring(1) : label;
        String line = indent + (last ? "└─ " : "├─ ") + name + " = ";
        if (node instanceof StateNode.Reference reference && marks.containsKey(reference.number())) {
            out.println(line + "→ #" + marks.get(reference.number()));
            return;
        }
        StateNode shown = state.resolved(node);
        if (State.isOfPrimitives(shown)) {
            out.println(line + state.brief((StateNode.Elements) shown, MAX_PRIMITIVES) + mark(shown));
            return;
        }
        boolean cut = level >= depth && !state.parts(shown).isEmpty();
        out.println(line + described(shown) + (cut ? " …" : ""));
        if (!cut) {
            parts(shown, indent + (last ? "   " : "│  "), level + 1);
        }
    }

    private String described(StateNode node) {
        return node instanceof StateNode.Value ? state.brief(node) : State.described(node) + mark(node);
    }

    private String mark(StateNode node) {
        long number = State.number(node);
        if (references.getOrDefault(number, 0) < 2) {
            return "";
        }
        marks.put(number, marks.size() + 1);
        return " #" + marks.get(number);
    }
}
