package dev.reknit.scenarios.durable;

import dev.reknit.Checkpointed;
import dev.reknit.Journaled;
import dev.reknit.Key;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Stores named samples of every JDK class that can be saved. */
@Checkpointed
public class Kept {
    @Key
    private final String name;

    private final Map<String, List<@Nullable Object>> samples = new LinkedHashMap<>();

    public Kept(String name) {
        this.name = name;
    }

    @Journaled
    public void add(String kind, List<@Nullable Object> some) {
        samples.put(kind, some);
    }

    /** Adds samples. The change is not journaled, so it becomes durable with the next checkpoint. */
    public void addAll(Map<String, List<@Nullable Object>> all) {
        samples.putAll(all);
    }

    public List<@Nullable Object> of(String kind) {
        return samples.getOrDefault(kind, List.of());
    }

    @Override
    public String toString() {
        return name;
    }
}
