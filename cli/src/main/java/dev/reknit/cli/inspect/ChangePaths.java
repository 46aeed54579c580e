package dev.reknit.cli.inspect;

import dev.reknit.cli.state.State;
import dev.reknit.cli.state.StatePaths;
import dev.reknit.runtime.encoding.compare.StateChanges.Change;
import dev.reknit.runtime.encoding.compare.StateNode;
import dev.reknit.runtime.encoding.compare.StateTree;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.LongConsumer;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/**
 * Names the objects of a state by paths such as {@code orders[7].price}, and keeps the paths up to date from commit to
 * commit. An object in a list or set is named by its number, as in {@code lines[#12]}, since its index can change.
 */
final class ChangePaths {
    /** The maximum number of levels in a path. A longer path is shortened, and begins with the number of an object. */
    private static final int MAX_LEVELS = 16;

    private final StateTree tree;
    private final State state;
    private final long root;

    /** For each object number, one place that refers to the object. {@code occupants} is the inverse mapping. */
    private final Map<Long, Place> places = new HashMap<>();

    private final Map<Place, Long> occupants = new HashMap<>();
    private final Set<Long> known = new HashSet<>();
    private final Set<Long> arrays = new HashSet<>();

    /**
     * A slot in an object that refers to another object.
     *
     * @param part identifies the slot: a field name, an array index, the key of a map value, the element itself, or,
     *     for a map key, a list that contains the key
     */
    private record Place(long holder, Object part) {}

    ChangePaths(StateTree tree, long root) {
        this.tree = tree;
        this.root = root;
        this.state = new State(tree, new StateNode.Reference(root));
        discover(new Place(0, ""), state.root(), _ -> {});
    }

    /** Describes the changes that were just applied to the tree. */
    List<LogEvent.Change> describe(List<Change> changes) {
        List<String> paths = changes.stream()
                .map(each -> path(each.object()) + label(each.place()))
                .toList();
        for (Change each : changes) {
            vacate(place(each.object(), each.place(), each.before()));
        }
        List<LogEvent.Change> described = new ArrayList<>();
        for (int i = 0; i < changes.size(); i++) {
            Change change = changes.get(i);
            StateNode after = change.after();
            State value = after == null ? null : value(place(change.object(), change.place(), after), after);
            described.add(new LogEvent.Change(change.operation(), StatePaths.name(paths.get(i)), value));
        }
        described.sort(Comparator.comparing(each -> each.path().replaceFirst("(?s)[.\\[].*", "")));
        return described;
    }

    private void vacate(Place place) {
        Long left = occupants.remove(place);
        if (left != null) {
            places.remove(left);
        }
    }

    /**
     * Returns a value for display. Objects that are new or have moved to this place are shown in full, and all other
     * objects by their paths.
     */
    private State value(Place place, StateNode node) {
        Set<Long> placed = new HashSet<>();
        discover(place, node, placed::add);
        LongFunction<StateNode> objects = number -> placed.contains(number)
                ? tree.node(number)
                : new StateNode.Value(
                        "path", "→ " + (number == root ? "the object itself" : StatePaths.name(path(number))));
        return new State(objects, node instanceof StateNode.Reference it ? objects.apply(it.number()) : node);
    }

    private void discover(Place place, StateNode node, LongConsumer placed) {
        Deque<Long> open = new ArrayDeque<>();
        BiConsumer<Place, StateNode> visit = (at, part) -> {
            if (part instanceof StateNode.Reference it && places.putIfAbsent(it.number(), at) == null) {
                occupants.put(at, it.number());
                placed.accept(it.number());
                if (known.add(it.number())) {
                    open.add(it.number());
                }
            }
        };
        visit.accept(place, node);
        while (!open.isEmpty()) {
            forEachPart(open.remove(), visit);
        }
    }

    private void forEachPart(long holder, BiConsumer<Place, StateNode> to) {
        StateNode node = tree.node(holder);
        if (node instanceof StateNode.Fields object) {
            object.fields().forEach((name, value) -> to.accept(new Place(holder, name), value));
        } else if (node instanceof StateNode.Entries map) {
            map.entries().forEach((key, value) -> {
                to.accept(new Place(holder, List.of(key)), key);
                to.accept(new Place(holder, key), value);
            });
        } else if (node instanceof StateNode.Elements list) {
            if (list.type().endsWith("[]")) {
                arrays.add(holder);
            }
            for (int i = 0; i < list.elements().size(); i++) {
                StateNode element = list.elements().get(i);
                to.accept(place(holder, i, element), element);
            }
        }
    }

    private Place place(long holder, Object part, @Nullable StateNode value) {
        return new Place(holder, part instanceof Integer && value != null && !arrays.contains(holder) ? value : part);
    }

    private String path(long object) {
        StringBuilder path = new StringBuilder();
        long at = object;
        for (int level = 0; at != root; level++) {
            Place place = places.get(at);
            if (place == null || level == MAX_LEVELS) {
                return "#" + at + path;
            }
            boolean isItself = place.part instanceof List || place.part.equals(new StateNode.Reference(at));
            path.insert(0, isItself ? "[#" + at + "]" : label(place.part));
            at = place.holder;
        }
        return path.toString();
    }

    private String label(Object part) {
        if (part instanceof StateNode.Reference key && !tree.has(key.number())) {
            return "[#" + key.number() + "]"; // A removal may name a key that the collection never had.
        }
        return part instanceof StateNode key
                ? state.label(key)
                : part instanceof String ? "." + part : "[" + part + "]";
    }
}
