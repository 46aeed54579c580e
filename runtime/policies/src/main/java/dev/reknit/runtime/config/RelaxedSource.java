package dev.reknit.runtime.config;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** Settings of a framework that accepts several spellings of a key. Immutable. */
final class RelaxedSource implements Source {
    private final UnaryOperator<String> canonical;
    private final Map<String, Setting> byKey = new LinkedHashMap<>();

    RelaxedSource(List<Setting> settings, UnaryOperator<String> canonical) {
        this.canonical = canonical;
        settings.forEach(each -> byKey.put(canonical.apply(each.key()), each));
    }

    @Override
    public @Nullable Setting find(String key) {
        return byKey.get(canonical.apply(key));
    }

    @Override
    public Iterable<Setting> settings() {
        return byKey.values();
    }

    @Override
    public boolean isEmpty() {
        return byKey.isEmpty();
    }

    @Override
    public boolean hasPrefix(String prefix) {
        String wanted = canonical.apply(prefix);
        return byKey.keySet().stream().anyMatch(each -> each.startsWith(wanted));
    }
}
