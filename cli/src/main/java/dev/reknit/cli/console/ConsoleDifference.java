package dev.reknit.cli.console;

import dev.reknit.cli.state.State;
import dev.reknit.cli.state.StateLine;
import dev.reknit.cli.state.StatePaths;
import dev.reknit.console.Secrets;
import dev.reknit.runtime.encoding.compare.StateChanges;
import dev.reknit.runtime.encoding.compare.StateNode;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Compares two states for the console. Unlike {@code reknit diff}, it gives an added or removed subtree one line, stops
 * after a limit, and reports that a secret has changed without its values.
 */
final class ConsoleDifference {
    private static final int MAX_CHANGES = 200;

    private final State earlier;
    private final State later;
    private final Set<ConsoleJson> changes = new LinkedHashSet<>();
    private final Set<List<Long>> visited = new HashSet<>();

    /**
     * A path within the state. Its text is built only if a change is found there. A path is not extended below a
     * secret.
     */
    private record Place(@Nullable Place parent, Supplier<String> label, boolean isSecret) {
        Place child(Supplier<String> name, boolean secret) {
            return isSecret ? new Place(this, () -> "", true) : new Place(this, name, secret);
        }

        String path() {
            Deque<String> labels = new ArrayDeque<>();
            for (Place each = this; each != null; each = each.parent) {
                labels.addFirst(each.label.get());
            }
            return StatePaths.name(String.join("", labels));
        }
    }

    private ConsoleDifference(State earlier, State later) {
        this.earlier = earlier;
        this.later = later;
    }

    /** Compares two states; without an earlier one, all fields are added. */
    static ConsoleJson of(@Nullable State earlier, State later) {
        ConsoleDifference difference = new ConsoleDifference(earlier == null ? later : earlier, later);
        StateNode before =
                earlier == null ? new StateNode.Fields(0, State.type(later.root()), Map.of()) : earlier.root();
        difference.compare(new Place(null, () -> "", false), before, later.root());
        return new ConsoleJson()
                .verbatim(
                        "changes",
                        difference.changes.stream().limit(MAX_CHANGES).toList())
                .with("truncated", difference.changes.size() > MAX_CHANGES);
    }

    private void compare(Place place, @Nullable StateNode from, @Nullable StateNode to) {
        if (changes.size() > MAX_CHANGES || (from instanceof StateNode.Value && from.equals(to))) {
            return;
        }
        StateNode before = from == null ? null : earlier.resolved(from);
        StateNode after = to == null ? null : later.resolved(to);
        if (isBlob(before) && isBlob(after) && elements(before).equals(elements(after))) {
            return;
        }
        if (before == null
                || isBlob(before)
                || after == null
                || before instanceof StateNode.Value
                || !State.type(before).equals(State.type(after))) {
            if (!Objects.equals(before, after)) {
                report(place, before, after);
            }
        } else if (State.number(before) == 0 || visited.add(List.of(State.number(before), State.number(after)))) {
            compareParts(place, before, after);
        }
    }

    /**
     * Returns whether a node is a byte array. A byte array counts as one value, because its bytes would crowd out all
     * other changes.
     */
    private static boolean isBlob(@Nullable StateNode node) {
        return node instanceof StateNode.Elements array && array.type().equals("byte[]");
    }

    private static List<StateNode> elements(@Nullable StateNode node) {
        return node instanceof StateNode.Elements array ? array.elements() : List.of();
    }

    private void report(Place place, @Nullable StateNode before, @Nullable StateNode after) {
        changes.add(new ConsoleJson()
                .verbatim("path", place.path())
                .verbatim("before", text(place, earlier, before))
                .verbatim("after", text(place, later, after)));
    }

    private void compareParts(Place place, StateNode before, StateNode after) {
        if (before instanceof StateNode.Fields one && after instanceof StateNode.Fields other) {
            compareFields(place, one.fields(), other.fields());
        } else if (before instanceof StateNode.Entries one && after instanceof StateNode.Entries other) {
            compareFields(place, one.fields(), other.fields());
            compareEntries(place, one.type(), one.entries(), other.entries());
        } else if (before instanceof StateNode.Elements one && after instanceof StateNode.Elements other) {
            compareFields(place, one.fields(), other.fields());
            if (StateChanges.isSet(one.type())) {
                compareEntries(place, one.type(), byItself(one), byItself(other));
            } else {
                compareLists(place, one.elements(), other.elements());
            }
        }
    }

    private void compareFields(Place place, Map<String, StateNode> before, Map<String, StateNode> after) {
        for (String name : union(before, after)) {
            compare(place.child(() -> "." + name, Secrets.isSecret(name)), before.get(name), after.get(name));
        }
    }

    private void compareEntries(
            Place place, String type, Map<StateNode, StateNode> before, Map<StateNode, StateNode> after) {
        for (StateNode key : union(before, after)) {
            Supplier<String> label = () -> {
                State masked = ConsoleTree.masked(after.containsKey(key) ? later : earlier, key);
                return masked.label(masked.root());
            };
            compare(place.child(label, ConsoleTree.isSecret(key)), before.get(key), after.get(key));
            // Compares the key too, because it may be a mutable object.
            if (before.containsKey(key) && after.containsKey(key)) {
                compare(place.child(() -> label.get() + "(key)", false), key, key);
            }
        }
        if (type.startsWith("java.util.Linked")) {
            compareOrder(place.child(() -> "(order)", false), before.keySet(), after.keySet());
        }
    }

    /** Reports the first place at which the common keys are in another order. */
    private void compareOrder(Place place, Set<StateNode> before, Set<StateNode> after) {
        List<StateNode> from = before.stream().filter(after::contains).toList();
        List<StateNode> to = after.stream().filter(before::contains).toList();
        for (int i = 0; i < from.size(); i++) {
            if (!from.get(i).equals(to.get(i))) {
                report(place, from.get(i), to.get(i));
                return;
            }
        }
    }

    /**
     * Compares two lists. Their common suffix is aligned, so that an insertion or removal does not count as a change of
     * every later element.
     */
    private void compareLists(Place place, List<StateNode> before, List<StateNode> after) {
        int oldEnd = before.size();
        int newEnd = after.size();
        int start = 0;
        while (start < Math.min(oldEnd, newEnd) && before.get(start).equals(after.get(start))) {
            start++;
        }
        while (start < Math.min(oldEnd, newEnd) && before.get(oldEnd - 1).equals(after.get(newEnd - 1))) {
            oldEnd--;
            newEnd--;
        }
        for (int i = 0; i < Math.max(oldEnd, newEnd); i++) {
            compare(element(place, i), i < oldEnd ? before.get(i) : null, i < newEnd ? after.get(i) : null);
        }
        for (int i = newEnd; i < after.size(); i++) {
            compare(element(place, i), before.get(i - newEnd + oldEnd), after.get(i));
        }
    }

    private static Place element(Place list, int index) {
        return list.child(() -> "[" + index + "]", false);
    }

    private static Map<StateNode, StateNode> byItself(StateNode.Elements set) {
        Map<StateNode, StateNode> entries = new LinkedHashMap<>();
        set.elements().forEach(each -> entries.put(each, each));
        return entries;
    }

    private static <K> Set<K> union(Map<K, StateNode> before, Map<K, StateNode> after) {
        Set<K> keys = new LinkedHashSet<>(before.keySet());
        keys.addAll(after.keySet());
        return keys;
    }

    private static @Nullable String text(Place place, State state, @Nullable StateNode node) {
        if (node == null) {
            return place.parent != null && place.parent.isSecret ? Secrets.MASK : null;
        } else if (place.isSecret) {
            return Secrets.MASK;
        }
        State masked = ConsoleTree.masked(state, node);
        return node instanceof StateNode.Value ? masked.brief(masked.root()) : StateLine.ofValue(masked);
    }
}
