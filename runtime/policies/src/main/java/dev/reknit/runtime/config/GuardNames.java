package dev.reknit.runtime.config;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The guards that each class has created, so that keys may name them. Thread-safe.
 *
 * @hidden Internal; not part of the API.
 */
public final class GuardNames extends ClassValue<Map<String, Set<String>>> {
    private static final GuardNames ALL = new GuardNames();

    private GuardNames() {}

    /** Records a guard, with the simple names of its annotations. */
    public static void add(Class<?> owner, String name, List<String> policies) {
        Set<String> created = ConcurrentHashMap.newKeySet();
        Set<String> known = of(owner).putIfAbsent(name, created);
        (known != null ? known : created).addAll(policies);
    }

    /** Returns the policies of each guard of a class, by the guard's name. */
    static Map<String, Set<String>> of(Class<?> owner) {
        return ALL.get(owner);
    }

    @Override
    protected Map<String, Set<String>> computeValue(Class<?> type) {
        return new ConcurrentHashMap<>();
    }
}
