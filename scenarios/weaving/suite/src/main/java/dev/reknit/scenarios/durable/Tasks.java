package dev.reknit.scenarios.durable;

import dev.reknit.AfterRecovery;
import dev.reknit.Checkpointed;
import dev.reknit.Journaled;
import java.util.HashMap;
import java.util.Map;

/** Creates objects that have unsaved fields. */
@Checkpointed
public class Tasks {
    private final Map<String, Task> all = new HashMap<>();
    private transient String seen = "new";

    @Journaled
    public void add(String name) {
        all.put(name, new Task());
    }

    @Journaled
    public void finish(String name) {
        get(name).finish();
    }

    @AfterRecovery
    void recovered() {
        seen = "recovered with " + all.size();
    }

    public String seen() {
        return seen;
    }

    public Task get(String name) {
        Task task = all.get(name);
        if (task == null) {
            throw new IllegalArgumentException("There is no task " + name);
        }
        return task;
    }
}
