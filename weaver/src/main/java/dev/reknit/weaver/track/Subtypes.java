package dev.reknit.weaver.track;

import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/** The direct subtypes of each type, as far as they have been seen. Thread-safe. */
final class Subtypes {
    private final Map<String, Set<String>> byParent = new ConcurrentHashMap<>();

    void add(String parent, String name) {
        byParent.computeIfAbsent(parent, unknown -> ConcurrentHashMap.newKeySet())
                .add(name);
    }

    /** Returns the classes that directly extend or implement a type. */
    Set<String> of(String parent) {
        return byParent.getOrDefault(parent, Set.of());
    }
}
