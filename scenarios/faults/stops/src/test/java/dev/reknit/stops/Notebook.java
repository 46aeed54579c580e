package dev.reknit.stops;

import dev.reknit.Checkpointed;
import dev.reknit.Key;
import dev.reknit.runtime.durable.Checkpoints;
import java.util.ArrayList;
import java.util.List;

/** A durable list of lines whose calls are not journaled, so that only a checkpoint saves them. */
@Checkpointed(name = "notebook")
class Notebook {
    @Key
    private final String key;

    private final List<String> lines = new ArrayList<>();

    Notebook(String key) {
        this.key = key;
    }

    static Notebook get(String key) {
        return Checkpoints.get(Notebook.class, key);
    }

    @Checkpointed
    void add(String line) {
        lines.add(line);
    }

    /** Stays in a call until the task has ended. */
    @Checkpointed
    void addAfter(Runnable task, String line) {
        task.run();
        lines.add(line);
    }

    @Checkpointed(readOnly = true)
    List<String> lines() {
        return List.copyOf(lines);
    }

    @Override
    public String toString() {
        return key;
    }
}
