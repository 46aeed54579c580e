package dev.reknit.cli.state;

import dev.reknit.runtime.encoding.compare.StateNode;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Converts a state to maps and lists for {@link Json}. An object lists its class as {@code @type} before its fields. An
 * object that is referenced more than once has a number as {@code @id}, and appears as {@code {"@ref": number}} in the
 * other places. Lists and sets become arrays. A map becomes an object if all its keys are strings, numbers, booleans or
 * constants, and otherwise an array of pairs in {@code @entries}.
 */
public final class StateJson {
    private final State state;
    private final Map<Long, Integer> references;
    private final Set<Long> shown = new HashSet<>();

    private StateJson(State state) {
        this.state = state;
        this.references = state.references();
    }

    public static @Nullable Object of(State state) {
        return new StateJson(state).value(state.root());
    }

    /** Returns the children of a root that is not an application object, such as the arguments of a call. */
    public static Map<String, @Nullable Object> parts(State state) {
        StateJson json = new StateJson(state);
        Map<String, @Nullable Object> parts = new LinkedHashMap<>();
        state.parts(state.root()).forEach((label, part) -> parts.put(label.substring(1), json.value(part)));
        return parts;
    }

    private @Nullable Object value(StateNode node) {
        if (node instanceof StateNode.Value plain) {
            return plain.value() instanceof Character letter ? letter.toString() : plain.value();
        }
        if (node instanceof StateNode.Reference reference && shown.contains(reference.number())) {
            return Map.of("@ref", reference.number());
        }
        StateNode resolved = state.resolved(node);
        return resolved instanceof StateNode.Value ? value(resolved) : structure(resolved);
    }

    private Object structure(StateNode node) {
        Map<String, @Nullable Object> object = new LinkedHashMap<>();
        long number = State.number(node);
        shown.add(number);
        if (node instanceof StateNode.Fields fields) {
            object.put("@type", fields.type());
        }
        if (references.getOrDefault(number, 0) > 1) {
            object.put("@id", number);
        }
        return switch (node) {
            case StateNode.Fields fields -> {
                fields.fields().forEach((name, value) -> object.put(name, value(value)));
                yield object;
            }
            case StateNode.Entries map -> entries(map, object);
            case StateNode.Elements list -> elements(list, object);
            case StateNode.Value _, StateNode.Reference _ -> throw new AssertionError(node);
        };
    }

    private Object elements(StateNode.Elements list, Map<String, @Nullable Object> object) {
        List<@Nullable Object> elements = new ArrayList<>();
        list.elements().forEach(each -> elements.add(value(each)));
        if (object.isEmpty()) {
            return elements;
        }
        object.put("@elements", elements);
        return object;
    }

    private Object entries(StateNode.Entries map, Map<String, @Nullable Object> object) {
        boolean plain = map.entries().keySet().stream()
                .allMatch(each -> each instanceof StateNode.Value value && value.value() != null);
        if (plain && object.isEmpty()) {
            map.entries()
                    .forEach((key, value) -> object.put(String.valueOf(((StateNode.Value) key).value()), value(value)));
            return object;
        }
        List<Object> pairs = new ArrayList<>();
        map.entries().forEach((key, value) -> {
            List<@Nullable Object> pair = new ArrayList<>();
            pair.add(value(key));
            pair.add(value(value));
            pairs.add(pair);
        });
        object.put("@entries", pairs);
        return object;
    }
}
