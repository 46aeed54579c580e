package dev.reknit.scenarios.shape;

import dev.reknit.Checkpointed;
import dev.reknit.Retry;
import dev.reknit.scenarios.Script;
import java.util.LinkedHashMap;
import java.util.Map;

/** Compiled for Java 17, which has records and sealed types, but no sequenced collections. */
public class Java17 {
    /** An entry of the map. */
    public sealed interface Entry {}

    /** The entry of an attempt. */
    public record Attempt(int number) implements Entry {}

    private final Map<String, Entry> entries = new LinkedHashMap<>();

    public Map<String, Entry> entries() {
        return entries;
    }

    @Retry(jitter = 0)
    @Checkpointed
    public void add(String name, Script script) {
        String key = name + entries.size();
        entries.put(key, new Attempt(0));
        entries.put(key, new Attempt(script.attempt()));
    }
}
