package dev.reknit.cli.state;

import dev.reknit.runtime.encoding.compare.StateNode;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;

/**
 * Flattens a state into values by path, such as {@code .orders[7].price}. A repeated reference is shown as the object's
 * first path.
 */
public final class StatePaths {
    private final State state;
    private final int depth;
    private final Map<String, Shown> values = new LinkedHashMap<>();
    private final Map<Long, String> paths = new HashMap<>();

    /**
     * The value at a path.
     *
     * @param text its description
     * @param inner the children by path, if they get no entries of their own because they are too deep or in a
     *     primitive array
     */
    public record Shown(String text, Map<String, String> inner) {
        /** Returns the number of children that differ. */
        public long differences(Shown other) {
            long more = other.inner.keySet().stream()
                    .filter(each -> !inner.containsKey(each))
                    .count();
            return more
                    + inner.entrySet().stream()
                            .filter(each -> !Objects.equals(each.getValue(), other.inner.get(each.getKey())))
                            .count();
        }
    }

    private StatePaths(State state, int depth) {
        this.state = state;
        this.depth = depth;
    }

    /**
     * Returns the values of a state by path.
     *
     * @param depth the number of levels that get their own entries
     */
    public static Map<String, Shown> of(State state, int depth) {
        StatePaths paths = new StatePaths(state, depth);
        paths.add("", state.root(), 0, paths.values);
        return paths.values;
    }

    private void add(String path, StateNode node, int level, Map<String, Shown> to) {
        if (node instanceof StateNode.Value) {
            to.put(path, new Shown(state.brief(node), Map.of()));
            return;
        }
        StateNode resolved = state.resolved(node);
        long number = State.number(resolved);
        String first = number == 0 ? null : paths.putIfAbsent(number, path);
        if (first != null) {
            to.put(path, new Shown("→ " + (first.isEmpty() ? "the object itself" : name(first)), Map.of()));
            return;
        }
        Map<String, StateNode> parts = state.parts(resolved);
        if (to == values && (State.isOfPrimitives(resolved) || level == depth && !parts.isEmpty())) {
            Map<String, Shown> below = new LinkedHashMap<>();
            parts.forEach((label, part) -> add(path + label, part, level + 1, below));
            Map<String, String> inner = new LinkedHashMap<>();
            below.forEach((each, shown) -> inner.put(each, shown.text));
            to.put(path, new Shown(State.described(resolved), inner));
            return;
        }
        if (!path.isEmpty()) {
            to.put(path, new Shown(State.type(resolved), Map.of()));
        }
        parts.forEach((label, part) -> add(path + label, part, level + 1, to));
    }

    /** Returns a path without its leading dot. */
    public static String name(String path) {
        return path.startsWith(".") ? path.substring(1) : path;
    }
}
