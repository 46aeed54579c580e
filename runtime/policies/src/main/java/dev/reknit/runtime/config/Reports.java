package dev.reknit.runtime.config;

import java.util.Collection;
import java.util.Collections;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/** Remembers reported problems, so that each is reported once. Thread-safe. */
final class Reports {
    private final Map<String, Set<String>> keysByText = new ConcurrentHashMap<>();

    /** Records a report, and returns whether it is new. */
    boolean isNew(String text, Collection<String> keys) {
        return keysByText.putIfAbsent(text, Set.copyOf(keys)) == null;
    }

    /** Forgets the reports about keys whose values have changed, so that a remaining problem is reported again. */
    void forget(Set<String> keys) {
        keysByText.values().removeIf(each -> !Collections.disjoint(each, keys));
    }
}
